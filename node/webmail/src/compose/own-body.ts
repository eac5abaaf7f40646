// The body of a draft or a template without the signature and the quoted or forwarded message.
import { clean, htmlToText, serialize } from './clean-html';
import type { Content } from './content';
import type { Identity } from './identities';
import { ownBlocks } from './own-lines';
import { treeToText } from './plain-text';

/** In the format of `content`, without empty lines at its end. */
export function ownBody({ body, isRich, quoteIntro, references }: Content, identity: Identity | undefined): string {
  const hasSignature = identity && identity.textSignature + identity.htmlSignature !== '';
  const surroundings = {
    hasOriginal: quoteIntro !== undefined || references.length > 0,
    quoteIntro,
    signatures: hasSignature ? [identity.textSignature, htmlToText(identity.htmlSignature)] : [],
  };
  if (!isRich) {
    const lines = body.split('\n');
    const isOwn = ownBlocks(lines, surroundings);
    return lines
      .filter((_, index) => isOwn[index])
      .join('\n')
      .trimEnd();
  }
  const fragment = clean(body);
  const blocks = [...fragment.childNodes];
  const isOwn = ownBlocks(
    blocks.map((block) => treeToText({ childNodes: [block], nodeName: '', nodeValue: null })),
    surroundings,
  );
  for (const [index, block] of blocks.entries()) if (!isOwn[index]) block.remove();
  while (fragment.lastChild && isEmptyLine(fragment.lastChild)) fragment.lastChild.remove();
  return serialize(fragment);
}

function isEmptyLine(node: ChildNode): boolean {
  const isPlain = node instanceof Element ? node.matches('div, p, br') && !node.querySelector('img, table, hr') : true;
  return isPlain && !node.textContent?.trim();
}
