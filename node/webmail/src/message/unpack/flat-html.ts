// Reduces HTML that the node's sanitiser has not seen to paragraphs, line breaks and links, in linear time. No I/O.
//
// Invariant: the result nests no deeper than a link in a paragraph. A browser needs quadratic time for deep nesting, for
// unclosed formatting, and for a tag with many attributes.
import type { Budget } from './budget';

/** Each alternative that has begun also matches, if need be to the end, so nothing is searched twice. */
const TOKEN =
  /<!--[^]*?(?:-->|$)|<(style|script|title|xml)\b[^]*?(?:<\/\1>|$)|<(\/?[a-z!?][^\s/>]*)([^>]*)>?|<|[^<]+/gi;
const HREF = /\shref ?= ?["']?([^\s"'<]+)/i;
const BLOCK = /^\/?(p|h[1-6r]|div|pre|table|tr|[oud]l|li|d[dt]|blockquote|center)$/;
/** The browser would repeat an open link in each paragraph that follows. */
const [PARAGRAPH, LINE] = ['</a><p>', '</a><p style="margin:0">'];
const STEPS_PER_ELEMENT = 100;

export function flatHtml(html: string, budget: Budget): string {
  let flat = '';
  for (const [token, , name, attributes = ''] of html.matchAll(TOKEN)) {
    const isText = !token.startsWith('<');
    const piece = isText ? token : token === '<' ? '&lt;' : flatTag(name?.toLowerCase() ?? '', attributes);
    const steps = piece.length + (piece.startsWith('<') ? STEPS_PER_ELEMENT : 1);
    if (steps <= budget.textSteps) flat += piece;
    else if (isText) flat += piece.slice(0, Math.max(budget.textSteps, 0));
    if ((budget.textSteps -= steps) < 0) break;
  }
  return flat;
}

/** `name` begins with a slash in an end tag. */
function flatTag(name: string, attributes: string): string {
  if (name === 'br' || name === '/a') return `<${name}>`;
  if (name === 'a') return `<a href="${HREF.exec(attributes)?.[1] ?? ''}">`;
  if (/^(p|h[1-6])$/.test(name)) return PARAGRAPH;
  if (name === 'li') return `${LINE}- `;
  if (BLOCK.test(name)) return LINE;
  return /^t[dh]$/.test(name) ? ' ' : '';
}
