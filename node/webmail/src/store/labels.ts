// Labels are the keywords that people choose. JMAP cannot list them, so the browser remembers those that it has seen.
import type { Signal } from '@preact/signals';
import { accountId, accountKey } from '../jmap/session';
import type { Id } from '../jmap/types';
import { storedSignal } from '../storage';
import { text } from '../text';
import type { EmailState } from './emails';

const KNOWN_LABELS_MAX = 200;
/** Keywords that mail clients set for themselves, without the `$` that says so. */
const CLIENT_KEYWORDS = /^(junk|nonjunk|notjunk|junkrecorded|forwarded|redirected|old)$/;

const known = new Map<Id, Signal<string[]>>();

/** Without `account`, those of the user's own. */
export function knownLabels(account = accountId()): Signal<string[]> {
  const name = account === accountId() ? 'labels' : `labels ${account}`;
  const labels = known.get(account) ?? storedSignal<string[]>(accountKey(name), []);
  known.set(account, labels);
  return labels;
}

export function labelsOf(emails: EmailState[]): string[] {
  const keywords = new Set(emails.flatMap((email) => Object.keys(email.keywords)));
  return [...keywords]
    .filter((keyword) => /^([^$]|\$label[1-5]$)/.test(keyword) && !CLIENT_KEYWORDS.test(keyword))
    .sort();
}

export function rememberLabels(labels: string[], account?: Id): void {
  const old = knownLabels(account).peek();
  const added = [...new Set(labels)].filter((label) => !old.includes(label)).slice(0, KNOWN_LABELS_MAX - old.length);
  if (added.length > 0) knownLabels(account).value = [...old, ...added].sort();
}

export function forgetLabel(label: string, account?: Id): void {
  if (knownLabels(account).peek().includes(label))
    knownLabels(account).value = knownLabels(account).value.filter((other) => other !== label);
}

export function labelName(keyword: string): string {
  const known = Object.entries(text.mail.knownLabels).find(([other]) => other === keyword);
  return known?.[1] ?? keyword.replaceAll('_', ' ');
}

/** `undefined` if IMAP does not allow the name (RFC 8621 4.1.1). */
export function keywordOf(name: string): string | undefined {
  const keyword = name.trim().toLowerCase().replace(/\s+/g, '_');
  return /^[!-~]{1,128}$/.test(keyword) && !/[(){\]%*"\\]/.test(keyword) ? keyword : undefined;
}
