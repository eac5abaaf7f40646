// Reads a mailto: URL (RFC 6068). Somebody else has written it, so only harmless fields count. No I/O.
import type { Address } from '../jmap/types';
import { distinct, parseAddresses } from './addresses';
import type { Field } from './content';
import { usableMessageIds } from './reply-fields';

export interface Mailto extends Record<Field, Address[]> {
  subject: string;
  body: string;
  inReplyTo: string[];
}

export function parseMailto(url: string): Mailto {
  const [, path = '', query = ''] = /^\s*mailto:([^?#]*)\??([^#]*)/i.exec(url) ?? [];
  // Unlike in a form, a plus is no space.
  const fields = [...new URLSearchParams(`to=${path.replaceAll('&', '%26')}&${query}`.replaceAll('+', '%2B'))];
  const all = (name: string) => fields.filter(([other]) => other.toLowerCase() === name).map(([, value]) => value);
  const addresses = (name: Field) => distinct(all(name).flatMap(parseAddresses));
  return {
    to: addresses('to'),
    cc: addresses('cc'),
    bcc: addresses('bcc'),
    subject: (all('subject')[0] ?? '').replace(/\p{Cc}+/gu, ' '),
    body: (all('body')[0] ?? '').replace(/\r\n?/g, '\n'),
    inReplyTo: usableMessageIds(all('in-reply-to')[0]?.match(/[^\s<>]+/g) ?? []),
  };
}
