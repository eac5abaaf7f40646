// Builds the content of a new draft, and changes its identity, with the signature, or its format.
import { SIGNATURE_SEPARATOR } from '../text/flowed';
import { distinct } from './addresses';
import { clean, htmlToText, serialize } from './clean-html';
import { NOTHING_TYPED, recipientsOf, usedAttachments, type Content } from './content';
import type { Identity } from './identities';
import { textToHtml } from './plain-text';

/** Without a signature. */
export function emptyContent(identity: Identity, isRich: boolean): Content {
  return {
    ...senderFields(identity),
    to: [],
    cc: [],
    bcc: identity.bcc ?? [],
    typed: NOTHING_TYPED,
    subject: '',
    isRich,
    body: '',
    inReplyTo: [],
    references: [],
    attachments: [],
  };
}

function senderFields({ id, name, email, replyTo }: Identity) {
  return { identityId: id, from: { name: name || null, email }, replyTo: replyTo ?? [] };
}

/** The plain text `start`, the signature and `quote`, with empty lines between them. */
export function newBody(identity: Identity, isRich: boolean, start = '', quote = ''): string {
  const rest = [signatureOf(identity, isRich), quote].filter(Boolean);
  return isRich ? [textToHtml(start), ...rest].join(textToHtml('')) : [start, ...rest].join('\n\n');
}

/** With its separator; empty if there is none. */
function signatureOf(identity: Identity | undefined, isRich: boolean): string {
  const { textSignature = '', htmlSignature = '' } = identity ?? {};
  if (!textSignature && !htmlSignature) return '';
  const plain = textSignature.replaceAll('\r', '').trimEnd() || htmlToText(htmlSignature);
  const hasSeparator = /^-- ?\n/.test(plain);
  if (!isRich) return hasSeparator || !plain ? plain : `${SIGNATURE_SEPARATOR}\n${plain}`;
  const html = htmlSignature ? serialize(clean(htmlSignature)) : textToHtml(plain);
  return `<div>${hasSeparator ? '' : textToHtml(SIGNATURE_SEPARATOR)}${html}</div>`;
}

/** A signature that the user has edited or deleted stays as it is. */
export function withIdentity(content: Content, old: Identity | undefined, identity: Identity): Partial<Content> {
  const swap = content.isRich ? swapInHtml : swapInText;
  return {
    ...senderFields(identity),
    bcc: distinct([...distinct(content.bcc, old?.bcc ?? []), ...(identity.bcc ?? [])]),
    body: swap(content, signatureOf(old, content.isRich), signatureOf(identity, content.isRich)),
  };
}

function swapInText({ body, quoteIntro }: Content, old: string, signature: string): string {
  if (old) {
    const start = `\n${body}\n`.indexOf(`\n${old}\n`);
    return start < 0 ? body : body.slice(0, start) + signature + body.slice(start + old.length);
  }
  if (!signature) return body;
  const start = quoteIntro ? body.indexOf(quoteIntro) : -1;
  return start < 0
    ? `${body.trimEnd()}\n\n${signature}`
    : `${body.slice(0, start)}${signature}\n\n${body.slice(start)}`;
}

function swapInHtml({ body, quoteIntro }: Content, old: string, signature: string): string {
  const fragment = clean(body);
  const blocks = [...fragment.children];
  if (old) {
    const found = findRun(blocks, letters(clean(old).textContent));
    found[0]?.before(clean(signature));
    for (const block of found) block.remove();
  } else if (signature) {
    const [intro] = quoteIntro ? findRun(blocks, letters(quoteIntro)) : [];
    if (intro) intro.before(clean(signature + textToHtml('')));
    else fragment.append(clean(textToHtml('') + signature));
  }
  return serialize(fragment);
}

/** The first consecutive blocks whose text is `wanted`. No marker would survive a save, or a switch of the format. */
function findRun(blocks: Element[], wanted: string): Element[] {
  const texts = blocks.map((block) => letters(block.textContent));
  for (const [start, first] of texts.entries()) {
    let [end, joined] = [start + 1, first];
    while (joined && joined !== wanted && wanted.startsWith(joined) && end < texts.length) joined += texts[end++] ?? '';
    if (joined === wanted) return blocks.slice(start, end);
  }
  return [];
}

function letters(value: string | null): string {
  return (value ?? '').replace(/[\s\u200b]/g, '');
}

export function withOtherFormat(content: Content): Partial<Content> {
  if (!content.isRich) return { isRich: true, body: textToHtml(content.body) };
  const attachments = usedAttachments(content).map((attachment) => ({ ...attachment, isInline: false }));
  return { isRich: false, body: htmlToText(content.body), attachments };
}

/** Whether plain text would lose something. */
export function hasFormatting({ isRich, body }: Content): boolean {
  return isRich && clean(body).querySelector(':not(div, br, blockquote), div[style]') !== null;
}

/** Whether it has nothing that a new draft would not have. */
export function isBlank(content: Content, identity: Identity | undefined): boolean {
  const essence = (body: string) => {
    const fragment = content.isRich ? clean(body) : undefined;
    return `${fragment?.querySelectorAll('img').length ?? 0} ${letters(fragment ? fragment.textContent : body)}`;
  };
  return (
    distinct(recipientsOf(content), identity?.bcc ?? []).length + usedAttachments(content).length === 0 &&
    content.subject.trim() === '' &&
    ['', signatureOf(identity, content.isRich)].map(essence).includes(essence(content.body))
  );
}
