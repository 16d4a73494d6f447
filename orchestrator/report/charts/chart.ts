// The frame that all charts share: plot, axes, fault bands, read-out and data. The drawing is stretched to the width of
// the screen without changing its strokes, while all text is HTML around it and keeps its size, so that one drawing
// serves every screen.
//
// The data of a chart is the CSV in its download link. The page's script reads it from there for the read-out and the
// data table.

import { csvLine } from '../../format/csv.ts';
import { faultInWords } from '../../format/fault-words.ts';
import { html, trusted, type Html } from '../html/html.ts';
import type { FaultSpan } from '../record/run-record.ts';
import { type Scale, formatNumber } from './scale.ts';

/** Width and height of every drawing, in its own units. */
export const SIDE = 1_000;

/**
 * Width of a character in the name of a fault, as a share of the narrowest chart. Names that do not fit are shortened.
 */
const LABEL_CHARACTER = 7 / 300;

export type Cell = string | number | null;
/** Plain words, or the name of a series with its sign and colour. */
export type TitlePart = string | { readonly name: string; readonly hue: number; readonly sign: string };
/**
 * A text over the drawing. at: its place from the left and from the bottom, from 0 to 1. lost: stands at the top.
 * inside: stands on a coloured area. row: the label of a row, which begins at its left edge.
 */
export type Mark = {
  readonly style: 'lost' | 'on-line' | 'state' | 'inside' | 'row';
  readonly at: readonly [x: number, y: number];
  readonly text: string;
  readonly hue?: number;
};
export type Frame = {
  readonly title: readonly TitlePart[];
  /** Describes the chart to readers who cannot see it. */
  readonly description: string;
  readonly x: Scale;
  readonly y: Scale;
  /** Units of the x axis and of the y axis. */
  readonly units: readonly [string, string];
  readonly heightPx: number;
  readonly drawing: string;
  readonly marks?: readonly Mark[];
  readonly faults?: readonly FaultSpan[];
  readonly data: {
    readonly file: string;
    readonly head: readonly string[];
    readonly rows: readonly (readonly Cell[])[];
  };
  /** The axis that the first column of the data lies on, for the read-out. */
  readonly along: 'x' | 'y';
  /** Place of each row on that axis, from 0 to 1. */
  readonly places: readonly number[];
};

/** The HTML goes on a page; the frame is what a picture is made from. */
export type Chart = Html & { readonly frame: Frame };

/** Number of signs and of colours; further series begin again with the first. */
export const HUES = 8;
const SIGNS = ['●', '■', '▲', '◆', '▼', '★', '✚', '○'];

export function signOf(hue: number): string {
  return SIGNS[hue % SIGNS.length] as string;
}

/** The name of a series, in a title or a table, with its sign. */
export function nameOf({
  name,
  hue,
  sign = signOf(hue),
}: {
  readonly name: string;
  readonly hue: number;
  readonly sign?: string;
}): Html {
  return html`<span class="name c${hue % HUES}"><span class="marker" aria-hidden="true">${sign}</span> ${name}</span>`;
}

export function titled({ name, hue }: { readonly name: string; readonly hue: number }): TitlePart {
  return { name, hue, sign: signOf(hue) };
}

export function unit(share: number): string {
  return String(Math.round(share * SIDE * 10) / 10);
}

function percent(share: number): string {
  return `${Math.round(share * 10_000) / 100}%`;
}

export function chart(frame: Frame): Chart {
  return { ...drawn(frame), frame };
}

function drawn(frame: Frame): Html {
  const { title, description, x, y, heightPx, drawing, along, places, faults = [], marks = [] } = frame;
  const roundedPlaces = places.map((place) => Math.round(place * 1e4) / 1e4).join(' ');
  return html`<figure class="chart" data-along="${along}" data-places="${roundedPlaces}">
<figcaption>${title.map((part) => html`${typeof part === 'string' ? part : nameOf(part)} `)}</figcaption>
<div class="plot" style="--height:${heightPx}px">
${yAxis(frame)}
<div class="area" tabindex="0" role="img" aria-label="${description}">
${faults.map((fault, index) => band(fault, x, faults[index + 1]?.fromMs ?? Infinity))}
<svg viewBox="0 0 ${SIDE} ${SIDE}" preserveAspectRatio="none" aria-hidden="true">
<path class="grid" d="${gridOf(x, y)}"/>
${trusted(drawing)}</svg>
${marks.map(marked)}<div class="cursor" hidden></div></div>
${xAxis(frame)}
</div>
${dataOf(frame)}
</figure>`;
}

function yAxis({ y, units }: Frame): Html {
  const ticks = y.ticks.map(
    ({ value, label, minor }) => html`<span${minorClass(minor)} style="bottom:${percent(y.at(value))}">${label}</span>`,
  );
  return html`<div class="y-axis" aria-hidden="true"><i>${units[1]}</i>${ticks}</div>`;
}

/** The last label has the unit. */
function xAxis({ x, units }: Frame): Html {
  const last = x.ticks.findLast((tick) => !tick.minor);
  const ticks = x.ticks.map((tick) => {
    const label = `${tick.label}${tick === last ? ` ${units[0]}` : ''}`;
    return html`<span${minorClass(tick.minor)} style="left:${percent(x.at(tick.value))}">${label}</span>`;
  });
  return html`<div class="x-axis" aria-hidden="true">${ticks}</div>`;
}

function gridOf(x: Scale, y: Scale): string {
  return [
    ...y.ticks.map(({ value }) => `M0 ${unit(1 - y.at(value))}H${SIDE}`),
    ...x.ticks.map(({ value }) => `M${unit(x.at(value))} 0V${SIDE}`),
  ].join('');
}

function marked({ style, at: [x, y], text, hue }: Mark): Html {
  const classes = `${style}${hue === undefined ? '' : ` c${hue % HUES}`}`;
  const place = `left:${percent(x)}${style === 'lost' ? '' : `;bottom:${percent(y)}`}`;
  return html`<span class="${classes}" style="${place}">${text}</span>`;
}

function minorClass(minor: boolean): Html {
  return trusted(minor ? ' class="minor"' : '');
}

/** As much of a fault's name as fits before the next fault. */
export function faultText(fault: FaultSpan, x: Scale, nextMs: number): string {
  const { name, index, fromMs } = fault;
  const room = x.at(nextMs / 1000) - x.at(fromMs / 1000);
  return [faultInWords(fault), name, String(index + 1)].find(({ length }) => length * LABEL_CHARACTER <= room) ?? '';
}

function band(fault: FaultSpan, x: Scale, nextMs: number): Html {
  const { fromMs, toMs } = fault;
  const left = x.at(fromMs / 1000);
  const place = `left:${percent(left)};width:${percent(x.at(toMs / 1000) - left)}`;
  const label = html`<b>${faultText(fault, x, nextMs)}</b>`;
  return html`<div class="fault" title="${faultInWords(fault)}" style="${place}">${label}</div>`;
}

/**
 * The read-out, which is empty until a reader points at the chart; the download; and the table, which the script fills
 * when it is opened.
 */
function dataOf({ data: { file, head, rows } }: Frame): Html {
  const lines = [head, ...rows].map((row) => csvLine(row.map(csvValue))).join('\r\n');
  const address = `data:text/csv;charset=utf-8,${encodeURI(lines).replaceAll('#', '%23')}`;
  const download = html`<a download="${file}" href="${address}">Download ${file}</a>`;
  const data = html`<p>${download} (${formatNumber(rows.length)} rows)</p><div class="scroll"></div>`;
  const details = html`<details class="data"><summary>Data</summary>${data}</details>`;
  return html`<div class="foot">${details}<div class="read-out"></div></div>`;
}

function csvValue(cell: Cell): string | number {
  return typeof cell === 'number' ? Number(cell.toPrecision(6)) : (cell ?? '');
}
