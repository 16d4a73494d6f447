// `lab plot`: the pictures of an experiment, beside each one its specification, and one table of all figures.

import { join } from 'node:path';
import { EXIT } from '../../errors.ts';
import { shellCommand } from '../../format/shell.ts';
import { plotsFor, usualPlots } from '../../report/plots/plots.ts';
import type { PlotRequest } from '../../report/plots/request.ts';
import { tidyCsv } from '../../report/plots/tidy-csv.ts';
import { loadPlugins } from '../../runners/plugins/with-sinks.ts';
import type { Picture } from '../json-documents.ts';
import { readExperiment } from '../run/read-experiment.ts';
import type { Stop } from '../shared/flags.ts';
import { printJson } from '../shared/output.ts';
import { fileNames, save } from '../shared/pictures.ts';
import { toStderr, toStdout } from '../shared/terminal.ts';
import { FORMATS, render } from './render.ts';
import { type FoundRun, plottedOf, readLatest } from './runs.ts';

type Format = keyof typeof FORMATS;
export type PlotFlags = { readonly [format in Format]?: string } & {
  readonly plots?: string;
  readonly json: boolean;
  readonly plugin: readonly string[];
};

/** Returns the exit code. */
export async function plotFolders(
  folders: readonly string[],
  { json, ...flags }: PlotFlags,
  stop: Stop,
): Promise<number> {
  const given = Object.entries(flags).flatMap(([flag, values]) =>
    [values].flat().map((value) => [flag, value] as const),
  );
  const command = shellCommand(['lab', 'plot', ...folders, ...given.flatMap(([flag, value]) => [`--${flag}`, value])]);
  const asked = given.filter((each): each is readonly [Format, string] => each[0] in FORMATS);
  const outputs = asked.length > 0 ? asked : [['pdf', join(folders.at(-1) ?? '', 'plots')] as const];
  const found = await readLatest(folders);
  const runs = plottedOf(found);
  const fileOf = fileNames();
  const say = json ? toStderr : toStdout;
  const pictures: Picture[] = [];
  for (const request of await requestsFor(found, flags)) {
    let isDrawn = false;
    for await (const { name, spec } of plotsFor(request, runs, command)) {
      if (stop.requested) return EXIT.interrupted;
      const [file, picture] = [fileOf(name), await render(spec, command)];
      for (const [format, out] of outputs) {
        const specification = save(out, `${file}.vl.json`, `${JSON.stringify(spec, null, 2)}\n`);
        const path = save(out, `${file}.${format}`, await FORMATS[format](picture));
        pictures.push({ name, path, specification });
        say(`picture: ${path}\n`);
      }
      isDrawn = true;
    }
    if (!isDrawn)
      toStderr(`no picture ${request.name ?? request.kind}: no run that counts has ${JSON.stringify(request.where)}\n`);
  }
  const csv = tidyCsv(
    found.map(({ summary }) => summary),
    command,
  );
  const figures = [...new Set(outputs.map(([, out]) => out))].map((out) => save(out, 'figures.csv', csv));
  for (const path of figures) say(`figures: ${path}\n`);
  if (json) printJson<'plot'>({ pictures, figures });
  return EXIT.ok;
}

async function requestsFor(
  found: readonly FoundRun[],
  { plots, plugin }: Omit<PlotFlags, 'json'>,
): Promise<readonly PlotRequest[]> {
  const { plan } = (found[0] as FoundRun).summary;
  if (plots === undefined) return plan.plots ?? usualPlots(plan);
  const { variants } = readExperiment([plots], { set: [], fault: [] }, (await loadPlugins(plugin)).registry);
  return variants[0]?.settings.plots ?? usualPlots(plan);
}
