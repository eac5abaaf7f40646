// Derives the header of a reply or a forward from that of the original (RFC 5322 3.6.3, 3.6.4). No I/O.
import type { Address } from '../jmap/types';
import { withoutPrefixes } from '../text/subject-prefixes';
import { distinct, isSameEmail } from './addresses';

export type Header = Record<'from' | 'replyTo' | 'to' | 'cc' | 'bcc', Address[] | null> &
  Record<'messageId' | 'inReplyTo' | 'references', string[] | null> & { subject: string | null };

/** The first and the latest are enough to place a message in its thread. */
const REFERENCES_MAX = 20;

/** The first of `own` that is among `addresses`, also with a tag as in `ann+shop@`. */
export function ownAmong<T extends { email: string }>(own: T[], addresses: Address[]): T | undefined {
  const forms = addresses.flatMap(({ email }) => [email, email.replace(/^([^+@]+)\+[^@]*@/, '$1@')]);
  return forms.flatMap((email) => own.filter((other) => isSameEmail(other.email, email)))[0];
}

/** The identity that wrote the original, or else the one that it was sent to. */
export function replyIdentity<T extends { email: string }>(header: Header, own: T[]): T | undefined {
  return ownAmong(
    own,
    [header.from, header.to, header.cc, header.bcc].flatMap((list) => list ?? []),
  );
}

export function replyRecipients(
  header: Header,
  own: { email: string }[],
  toAll: boolean,
): { to: Address[]; cc: Address[] } {
  const [from, to, cc] = [header.from ?? [], header.to ?? [], header.cc ?? []];
  const authors = header.replyTo?.length ? header.replyTo : from;
  const withoutOwn = (addresses: Address[]) => distinct(addresses).filter((address) => !ownAmong(own, [address]));
  // A reply to one's own message goes where that went. A web form may send as the user, with a visitor in Reply-To.
  const isOwn = ownAmong(own, from) !== undefined && withoutOwn(to).length > 0;
  const first = isOwn ? to : authors;
  const others = withoutOwn(first);
  const main = others.length > 0 ? others : distinct(first);
  return { to: main, cc: toAll ? distinct(withoutOwn([...to, ...cc]), main) : [] };
}

export function replySubject(subject: string | null): string {
  return `Re: ${withoutPrefixes(subject, 'reply')}`;
}

export function forwardSubject(subject: string | null): string {
  return `Fwd: ${withoutPrefixes(subject, 'forward')}`;
}

export function referencesAfter({ messageId, inReplyTo, references }: Header): string[] {
  const earlier = references ?? (inReplyTo?.length === 1 ? inReplyTo : []);
  const all = usableMessageIds([...earlier, ...(messageId ?? [])]);
  return all.length > REFERENCES_MAX ? [...all.slice(0, 1), ...all.slice(1 - REFERENCES_MAX)] : all;
}

/** The server refuses a draft with an id that it cannot write. */
export function usableMessageIds(ids: string[] | null): string[] {
  return (ids ?? []).filter((id) => /^[^\s\p{C}<>()"\\]{1,240}$/u.test(id));
}
