// Draws the PNG icons of the installed app from `src/icon.svg`, which has a rounded square and a stroke of straight lines.
import { Buffer } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { crc32, deflateSync } from 'node:zlib';

/** A system cuts a maskable icon to any shape, and keeps only a circle of this share of its width. */
const MASKABLE_SCALE = 0.8;
const PNG_SIGNATURE = Buffer.from('89504e470d0a1a0a', 'hex');

/** The files by the names that the node's manifest has. */
export function icons() {
  const drawing = parse(readFileSync('src/icon.svg', 'utf8'));
  return {
    'icon-192.png': png(192, paint(drawing, 192)),
    'icon-512.png': png(512, paint(drawing, 512)),
    'icon-maskable-512.png': png(512, paint({ ...drawing, radius: 0 }, 512, MASKABLE_SCALE)),
  };
}

function parse(svg) {
  const attribute = (element, name) => {
    const value = new RegExp(`<${element}[^>]* ${name}="([^"]*)"`).exec(svg)?.[1];
    if (value === undefined) throw new Error(`src/icon.svg has no ${element} with ${name}`);
    return value;
  };
  const color = (hex) => [...Buffer.from(hex.length === 4 ? hex.replace(/#?(\w)/g, '$1$1') : hex.slice(1), 'hex')];
  return {
    width: Number(attribute('rect', 'width')),
    radius: Number(attribute('rect', 'rx')),
    fill: color(attribute('rect', 'fill')),
    stroke: color(attribute('path', 'stroke')),
    strokeWidth: Number(attribute('path', 'stroke-width')),
    lines: linesOf(attribute('path', 'd')),
  };
}

function linesOf(path) {
  const lines = [];
  let start = [0, 0];
  let point = start;
  const lineTo = (next) => lines.push([point, (point = next)]);
  for (const [, command, rest] of path.matchAll(/([a-z])([^a-z]*)/gi)) {
    const numbers = rest.match(/-?[\d.]+/g)?.map(Number) ?? [];
    if (command === 'M') start = point = numbers;
    else if (command === 'H') lineTo([numbers[0], point[1]]);
    else if (command === 'h') lineTo([point[0] + numbers[0], point[1]]);
    else if (command === 'v') lineTo([point[0], point[1] + numbers[0]]);
    else if (command === 'z') lineTo(start);
    else if (command !== 'l') throw new Error(`src/icon.svg has the unknown path command ${command}`);
    else while (numbers.length > 0) lineTo([point[0] + numbers.shift(), point[1] + numbers.shift()]);
  }
  return lines.map(([from, to]) => ({ x: from[0], y: from[1], dx: to[0] - from[0], dy: to[1] - from[1] }));
}

const clamp = (value) => Math.min(Math.max(value, 0), 1);
const length = (x, y) => Math.sqrt(x * x + y * y);

function distanceTo({ x, y, dx, dy }, pointX, pointY) {
  const along = clamp(((pointX - x) * dx + (pointY - y) * dy) / (dx * dx + dy * dy));
  return length(pointX - x - along * dx, pointY - y - along * dy);
}

/** Rows of RGBA, each after its filter byte. An edge covers a pixel by its distance from it. `scale` shrinks the stroke. */
function paint({ width, radius, fill, stroke, strokeWidth, lines }, size, scale = 1) {
  const [rows, pixelsPerUnit, middle] = [Buffer.alloc(size * (1 + 4 * size)), size / width, width / 2];
  const fromMiddle = (pixel) => (pixel + 0.5) / pixelsPerUnit - middle;
  const beyondCorner = (offset) => Math.max(Math.abs(offset) - middle + radius, 0);
  for (let row = 0, index = 1; row < size; row++, index++) {
    for (let column = 0; column < size; column++) {
      const x = fromMiddle(column);
      const y = fromMiddle(row);
      let distance = Infinity;
      for (const line of lines) distance = Math.min(distance, distanceTo(line, middle + x / scale, middle + y / scale));
      const ink = clamp(0.5 + (strokeWidth / 2 - distance) * scale * pixelsPerUnit);
      for (let part = 0; part < 3; part++) rows[index++] = Math.round(fill[part] + (stroke[part] - fill[part]) * ink);
      const outside = length(beyondCorner(x), beyondCorner(y)) - radius;
      rows[index++] = radius > 0 ? Math.round(255 * clamp(0.5 - outside * pixelsPerUnit)) : 255;
    }
  }
  return rows;
}

function png(size, rows) {
  const number = (value) => Buffer.from([value >>> 24, value >>> 16, value >>> 8, value]);
  const chunk = (type, data) => {
    const content = Buffer.concat([Buffer.from(type), data]);
    return Buffer.concat([number(data.length), content, number(crc32(content))]);
  };
  // Eight bits for each of red, green, blue and alpha.
  const header = Buffer.concat([number(size), number(size), Buffer.from([8, 6, 0, 0, 0])]);
  const chunks = [chunk('IHDR', header), chunk('IDAT', deflateSync(rows)), chunk('IEND', Buffer.alloc(0))];
  return Buffer.concat([PNG_SIGNATURE, ...chunks]);
}
