// Writes charts as SVG, and as PNG where the package that draws them is installed.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LabError, systemCode } from '../../errors.ts';
import type { Chart } from '../../report/charts/chart.ts';
import { pictureOf } from '../../report/charts/picture.ts';

export type PictureFlags = { readonly png?: string; readonly svg?: string };
export type Rasterizer = (svg: string, widthPx: number) => Uint8Array;

/** Pixels per unit of the drawing, for dense screens. */
const DENSITY = 2;
const MODULE = '@resvg/resvg-js';
const PROBE =
  '<svg xmlns="http://www.w3.org/2000/svg" width="20" height="20"><text x="2" y="16" font-size="14" ' +
  'font-family="sans-serif">M</text></svg>';

/** load: imports a module by its name. font: the only file to take letters from; absent: those of the machine. */
export async function openRasterizer(
  load: (name: string) => Promise<unknown> = (name) => import(name),
  font?: string,
): Promise<Rasterizer> {
  const { Resvg } = (await load(MODULE).catch((cause: unknown) => {
    throw new LabError(
      'machine-lacks',
      `--png needs the package ${MODULE}, which is not installed here`,
      `npm install ${MODULE}, or take --svg, which needs nothing`,
      cause,
    );
  })) as typeof import('@resvg/resvg-js');
  const rasterized = (svg: string, widthPx: number) =>
    new Resvg(svg, {
      fitTo: { mode: 'width', value: widthPx },
      font:
        font === undefined
          ? { loadSystemFonts: true, defaultFontFamily: 'DejaVu Sans' }
          : { loadSystemFonts: false, fontFiles: [font] },
    }).render();
  // Where the machine has no fonts, the module silently draws no text.
  if (rasterized(PROBE, 20).pixels.every((byte) => byte === 0))
    throw new LabError(
      'machine-lacks',
      '--png needs a font, and this machine has none',
      'apt-get install fonts-dejavu-core, or take --svg, which leaves fonts to its reader',
    );
  return (svg, widthPx) => rasterized(svg, widthPx * DENSITY).asPng();
}

/** Returns the paths in the order of the charts. A file is named after the data of its chart. */
export async function writePictures(charts: readonly Chart[], { png, svg }: PictureFlags): Promise<readonly string[]> {
  const rasterize = png === undefined ? null : await openRasterizer();
  const fileOf = fileNames();
  return charts.flatMap((chart) => {
    const { name, svg: drawing, widthPx } = pictureOf(chart, 'light');
    const file = fileOf(name);
    return [
      ...(svg === undefined ? [] : [save(svg, `${file}.svg`, pictureOf(chart, 'both').svg)]),
      ...(png === undefined || rasterize === null ? [] : [save(png, `${file}.png`, rasterize(drawing, widthPx))]),
    ];
  });
}

/** Makes names safe for files, with a number where one is taken. */
export function fileNames(): (name: string) => string {
  const taken = new Map<string, number>();
  return (name) => {
    const safe = name.replaceAll(/[^\w.@=,+-]/g, '_');
    const count = (taken.get(safe) ?? 0) + 1;
    taken.set(safe, count);
    return count > 1 ? `${safe}-${count}` : safe;
  };
}

export function save(folder: string, name: string, content: string | Uint8Array): string {
  const path = join(folder, name);
  try {
    mkdirSync(folder, { recursive: true });
    writeFileSync(path, content);
  } catch (cause) {
    throw new LabError(
      'machine-lacks',
      `${path} cannot be written (${systemCode(cause)})`,
      'free some space, or give another folder',
      cause,
    );
  }
  return path;
}
