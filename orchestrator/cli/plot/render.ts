// Turns a specification of Vega-Lite into files, without a browser. The font comes with the lab: so text has the same
// place on every machine, and a PDF embeds it, as publishers ask.

import { createRequire } from 'node:module';
import { buffer } from 'node:stream/consumers';
import { crc32 } from 'node:zlib';
import PdfDocument from 'pdfkit';
import drawSvg from 'svg-to-pdfkit';
import * as vega from 'vega';
import { compile, type TopLevelSpec } from 'vega-lite';
import { html } from '../../report/html/html.ts';
import { FONT_PT, type Spec } from '../../report/plots/style.ts';
import { openRasterizer } from '../shared/pictures.ts';

const FONT = createRequire(import.meta.url).resolve('@expo-google-fonts/arimo/400Regular/Arimo_400Regular.ttf');
/** The rasterizer doubles it, which makes 432 dots per inch. */
const PIXELS_PER_POINT = 3;
/** The signature and the first chunk. */
const PNG_HEAD_BYTES = 33;

export type Picture = {
  readonly svg: string;
  readonly width: number;
  readonly height: number;
  readonly command: string;
};

// Without a canvas, Vega guesses the width of a text from its length.
const ruler = new PdfDocument({ font: FONT }).fontSize(FONT_PT);
(vega as unknown as { textMetrics: { width: unknown } }).textMetrics.width = (_item: unknown, text: unknown) =>
  ruler.widthOfString(String(text));

export async function render(spec: Spec, command: string): Promise<Picture> {
  const plain = JSON.parse(JSON.stringify(spec)) as TopLevelSpec;
  const svg = await new vega.View(vega.parse(compile(plain).spec), { renderer: 'none', logLevel: vega.Error }).toSVG();
  const [, width, height] = / width="([\d.]+)" height="([\d.]+)"/.exec(svg) ?? [];
  return { svg, width: Number(width), height: Number(height), command };
}

export const FORMATS = {
  pdf({ svg, width, height, command }: Picture): Promise<Uint8Array> {
    const document = new PdfDocument({
      size: [width, height],
      font: FONT,
      info: { Creator: 'consensus-lab', Subject: command },
    });
    drawSvg(document, svg, 0, 0, { assumePt: true, fontCallback: () => FONT });
    document.end();
    return buffer(document);
  },
  svg({ svg, width, height, command }: Picture): Promise<string> {
    const inPoints = svg.replace(`width="${width}" height="${height}"`, `width="${width}pt" height="${height}pt"`);
    return Promise.resolve(inPoints.replace('>', () => `>${html`<desc>${command}</desc>`.html}`));
  },
  async png({ svg, width, command }: Picture): Promise<Uint8Array> {
    const png = (await openRasterizer(undefined, FONT))(svg, Math.round(width) * PIXELS_PER_POINT);
    const chunk = Buffer.from(`....iTXtComment\0\0\0\0\0${command}....`);
    chunk.writeUInt32BE(chunk.length - 12, 0);
    chunk.writeUInt32BE(crc32(chunk.subarray(4, -4)), chunk.length - 4);
    return Buffer.concat([png.subarray(0, PNG_HEAD_BYTES), chunk, png.subarray(PNG_HEAD_BYTES)]);
  },
};
