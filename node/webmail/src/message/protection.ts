// Recognises signed and encrypted mail by its form (RFC 8551, RFC 3156, RFC 9580). It verifies nothing. No I/O.
import type { Message, Part } from './message';
import { isPgpVersion, type Contents } from './parts';

export type Protection =
  | 'smimeSigned'
  /** The text is inside the signature's file. */
  | 'smimeOpaque'
  | 'smimeEncrypted'
  /** Old clients do not say whether the file is signed or encrypted. */
  | 'smimeUnknown'
  | 'pgpSigned'
  | 'pgpEncrypted';

/** A file with another name is the signature of another attachment. */
const SIGNATURE_NAME = /^(smime\.p7s|(openpgp_)?signature(\.asc)?|)$/i;

export function protectionOf(
  message: Pick<Message, 'attachments' | 'header:Content-Type'>,
  { sections }: Pick<Contents, 'sections'>,
): Protection | undefined {
  const find = (type: RegExp) => message.attachments.find((part) => type.test(part.type));
  const hasLine = (line: RegExp) => sections.some((section) => section.kind === 'text' && line.test(section.text));
  const isSigned = /^\s*multipart\/signed/i.test(message['header:Content-Type'] ?? '');
  // A mailing list wraps a signed message to add its footer.
  const isSignature = (part?: Part) => part && (isSigned || SIGNATURE_NAME.test(part.name ?? ''));

  const packed = find(/^application\/(x-)?pkcs7-mime$/);
  if (packed && (sections.length === 0 || /^(smime\.p7m|)$/i.test(packed.name ?? ''))) return smimeKindOf(packed);
  if (message.attachments.some(isPgpVersion) || hasLine(/^-----BEGIN PGP MESSAGE-----/m)) return 'pgpEncrypted';
  if (isSignature(find(/^application\/(x-)?pkcs7-signature$/))) return 'smimeSigned';
  if (isSignature(find(/^application\/pgp-signature$/))) return 'pgpSigned';
  return hasLine(/^-----BEGIN PGP SIGNED MESSAGE-----/m) ? 'pgpSigned' : undefined;
}

function smimeKindOf(part: Part): Protection | undefined {
  const kind = /smime-type\s*=\s*"?([\w-]+)/i.exec(part['header:Content-Type'] ?? '')?.[1]?.toLowerCase();
  if (kind === 'certs-only' || /\.p7c$/i.test(part.name ?? '')) return undefined;
  if (kind?.endsWith('enveloped-data')) return 'smimeEncrypted';
  return kind === 'signed-data' ? 'smimeOpaque' : 'smimeUnknown';
}
