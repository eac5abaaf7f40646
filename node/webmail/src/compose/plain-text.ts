// Converts between plain text and the HTML of the editor. No I/O.
import { SIGNATURE_SEPARATOR } from '../text/flowed';

/** What the conversion needs of a DOM node. */
export interface TreeNode {
  nodeName: string;
  nodeValue: string | null;
  childNodes: Iterable<TreeNode>;
  getAttribute?(name: string): string | null;
}

const PARAGRAPH = /^(P|H[1-6])$/;
const BLOCK = /^(P|H[1-6]|DIV|PRE|TABLE|CAPTION|D[LTD]|LI|CENTER|ADDRESS|ARTICLE|SECTION|HEADER|FOOTER|FIGURE)$/;
/** Outlook writes each line as a paragraph without margins. */
const NO_MARGIN_BELOW = /(^|;)\s*margin(-bottom:\s*0|:\s*0|:\s*0 [^\s;]+|:\s*[^\s;]+ [^\s;]+ 0( [^\s;]+)?)\s*(;|$)/;
/** Deeper levels stay text. */
const QUOTE_PREFIX = /^(?:> ?){0,20}/;

export function quoted(value: string): string {
  const quote = (line: string) => (line === '' || line.startsWith('>') ? `>${line}` : `> ${line}`);
  return value.split('\n').map(quote).join('\n');
}

export function textToHtml(value: string): string {
  let [html, depth] = ['', 0];
  for (const line of value.split(/\r?\n/)) {
    const prefix = QUOTE_PREFIX.exec(line)?.[0] ?? '';
    const level = prefix.replaceAll(' ', '').length;
    html += level > depth ? '<blockquote>'.repeat(level - depth) : '</blockquote>'.repeat(depth - level);
    depth = level;
    const escaped = line
      .slice(prefix.length)
      .replace(/[&<>]/g, (character) => `&#${character.charCodeAt(0)};`)
      .replaceAll('\t', '    ')
      .replace(/^ | (?= |$)/g, '&nbsp;');
    html += `<div dir="auto">${escaped || '<br>'}</div>`;
  }
  return html + '</blockquote>'.repeat(depth);
}

export function treeToText(root: TreeNode): string {
  return linesOf(root, false).join('\n');
}

function linesOf(root: Pick<TreeNode, 'childNodes'>, isRootPreformatted: boolean): string[] {
  const lines: string[] = [];
  let line = '';
  const breakLine = () => {
    const plain = line.replaceAll('\u00a0', ' ').replaceAll('\u200b', '');
    lines.push(plain === SIGNATURE_SEPARATOR ? plain : plain.trimEnd());
    line = '';
  };
  const addBlock = (block: string[] = []) => {
    if (line !== '') breakLine();
    for (const added of block) lines.push(added);
  };
  const addText = (value: string, isPreformatted: boolean) => {
    if (!isPreformatted) {
      const collapsed = value.replace(/[ \t\r\n]+/g, ' ');
      line += line === '' || /[ \t]/.test(line.slice(-1)) ? collapsed.replace(/^ /, '') : collapsed;
      return;
    }
    for (const [index, piece] of value.split('\n').entries()) {
      if (index > 0) breakLine();
      line += piece;
    }
  };
  const visit = (node: TreeNode, isParentPreformatted: boolean): void => {
    const [name, attribute] = [node.nodeName, (key: string) => node.getAttribute?.(key) ?? ''];
    const isPreformatted = isParentPreformatted || name === 'PRE' || /white-space[^;]*pre/.test(attribute('style'));
    if (name === '#text') addText(node.nodeValue ?? '', isPreformatted);
    else if (name === 'BR') breakLine();
    else if (name === 'HR') addBlock(['----------']);
    else if (name === 'IMG') line += attribute('alt') && `[${attribute('alt')}]`;
    else if (name === 'BLOCKQUOTE') addBlock(quoted(linesOf(node, isPreformatted).join('\n')).split('\n'));
    else if (name === 'UL' || name === 'OL') addBlock(listLines(node));
    else if (name === 'TR') addBlock(rowLines(node, isPreformatted));
    else {
      const display = /display:\s*([\w-]+)/.exec(attribute('style'))?.[1];
      const isBlock = display ? !display.startsWith('inline') : BLOCK.test(name);
      if (isBlock) addBlock();
      const start = line.length;
      for (const child of node.childNodes) visit(child, isPreformatted);
      if (name === 'A') line += linkSuffix(attribute('href'), line.slice(start));
      if (isBlock) addBlock();
      if (isBlock && PARAGRAPH.test(name) && lines.at(-1) && !NO_MARGIN_BELOW.test(attribute('style'))) lines.push('');
    }
  };
  for (const child of root.childNodes) visit(child, isRootPreformatted);
  addBlock();
  while (lines.at(-1) === '') lines.pop();
  return lines;
}

/** Cells of one line each stand side by side. Others are a layout, and follow each other. */
function rowLines(row: TreeNode, isPreformatted: boolean): string[] {
  const cells = [...row.childNodes]
    .filter(({ nodeName, nodeValue }) => nodeName !== '#text' || nodeValue?.trim())
    .map((cell) => linesOf({ childNodes: [cell] }, isPreformatted));
  const isLayout = cells.some(({ length }) => length > 1) || cells.filter(({ length }) => length > 0).length < 2;
  return isLayout
    ? cells.flat()
    : [
        cells
          .map(([first = '']) => first)
          .join('\t')
          .trimEnd(),
      ];
}

function listLines(list: TreeNode): string[] {
  let number = Number(list.getAttribute?.('start') ?? 1) || 1;
  return [...list.childNodes].flatMap((item) => {
    // The editor puts a nested list beside the items.
    if (item.nodeName !== 'LI') return linesOf({ childNodes: [item] }, false).map((line) => `  ${line}`);
    const marker = list.nodeName === 'OL' ? `${number++}. ` : '- ';
    return linesOf(item, false).map((line, index) => (index === 0 ? marker : ' '.repeat(marker.length)) + line);
  });
}

/** The target of a link, unless its text says the same. */
function linkSuffix(href: string, label: string): string {
  const essence = (url: string) => url.trim().replace(/^(https?:\/\/|mailto:|tel:)|\/$/g, '');
  return href === '' || essence(href) === essence(label) ? '' : ` <${href.replace(/^mailto:/, '')}>`;
}
