// Labels are the keywords that people choose. The server lists those in use, and a preference has their names and colours.
//
// Invariant: a label keeps its keyword when it is renamed, so that mail, filter rules and other clients need no change.
import { computed, signal, type ReadonlySignal, type Signal } from '@preact/signals';
import { delay } from '../jmap/connection';
import { JmapError } from '../jmap/errors';
import { onChange } from '../jmap/push';
import { call } from '../jmap/request';
import { accountId, accountKey, hasSession } from '../jmap/session';
import type { Id } from '../jmap/types';
import { storedSignal } from '../storage';
import { text } from '../text';
import { fold } from '../text/fold';
import { compareText } from '../text/locale';
import { accountPreference, isRecord } from './account-preferences';
import type { MailAccount } from './accounts';
import { coalesced } from './coalesced';
import type { EmailState } from './emails';
import { decodeLabel, encodeLabel, formerKeyword, isKeyword, isLabel, normalName } from './label-keywords';

const USED_LABELS_MAX = 1_000;
/** The server looks at every email of the account for the list. */
const LIST_PAUSE_MS = 2_000;

export const LABEL_HUES = { red: 0, orange: 26, yellow: 50, green: 125, teal: 178, blue: 215, purple: 270, pink: 325 };
export type LabelColor = keyof typeof LABEL_HUES;

export interface LabelSettings {
  name?: string;
  color?: LabelColor;
  /** It was created in a shared account, and is listed only where mail has it. */
  isShared?: boolean;
}

/** The tags that every Thunderbird has. */
const STANDARD_LABELS = new Map<string, LabelSettings>(
  (['red', 'orange', 'green', 'blue', 'purple'] as const).map((color, index) => {
    const keyword = `$label${index + 1}` as keyof typeof text.mail.knownLabels;
    return [keyword, { name: text.mail.knownLabels[keyword], color }];
  }),
);

interface AccountLabels {
  /** The browser keeps them for the next start. A node that cannot list keywords leaves those that the browser has seen. */
  used: Signal<string[]>;
  /** Outside Junk and Trash. `undefined` until the server has listed the keywords. */
  unread: Signal<ReadonlyMap<string, number> | undefined>;
  known: ReadonlySignal<string[]>;
  /** The known keywords by their names. */
  named: ReadonlySignal<ReadonlyMap<string, string>>;
}

const preference = accountPreference<Record<string, unknown>>('labels', {}, isRecord);
const byAccount = new Map<Id, AccountLabels>();

const settings = computed(() => {
  const valid = new Map<string, LabelSettings>();
  for (const [keyword, value] of Object.entries(preference.value)) {
    if (!isKeyword(keyword) || !isLabel(keyword) || !isRecord(value)) continue;
    valid.set(keyword, {
      name: (typeof value.name === 'string' && normalName(value.name)) || undefined,
      color: (Object.keys(LABEL_HUES) as LabelColor[]).find((color) => color === value.color),
      isShared: value.isShared === true,
    });
  }
  return valid;
});

function labelsIn(account = accountId()): AccountLabels {
  let labels = byAccount.get(account);
  if (!labels) {
    const used = storedSignal<string[]>(accountKey(account === accountId() ? 'labels' : `labels ${account}`), []);
    const known = computed(() => {
      const created = [...settings.value].flatMap(([keyword, { isShared }]) => (isShared ? [] : [keyword]));
      return byName([...used.value, ...created]);
    });
    const named = computed(() => new Map(known.value.map((keyword) => [labelName(keyword), keyword])));
    byAccount.set(account, (labels = { used, unread: signal(undefined), known, named }));
  }
  return labels;
}

function byName(keywords: string[]): string[] {
  const named = [...new Set(keywords)].map((keyword) => [keyword, labelName(keyword)] as const);
  return named.sort(([, a], [, b]) => compareText(a, b)).map(([keyword]) => keyword);
}

/** The keywords in use and those that the user has created, by name. Without `account`, in the user's own. */
export function knownLabels(account?: Id): ReadonlySignal<string[]> {
  return labelsIn(account).known;
}

export function unreadWithLabel(keyword: string): number {
  return labelsIn().unread.value?.get(keyword) ?? 0;
}

export function labelsOf(emails: EmailState[]): string[] {
  return byName(emails.flatMap((email) => Object.keys(email.keywords)).filter(isLabel));
}

export function labelName(keyword: string): string {
  return settings.value.get(keyword)?.name ?? STANDARD_LABELS.get(keyword)?.name ?? decodeLabel(keyword);
}

export function labelColor(keyword: string): LabelColor | undefined {
  return settings.value.get(keyword)?.color ?? STANDARD_LABELS.get(keyword)?.color;
}

const isSameName = (a: string, b: string) => a.toLowerCase() === b.toLowerCase();

/** The known label with this name, in any letter case. */
export function findLabel(name: string, account?: Id): string | undefined {
  const { named, known } = labelsIn(account);
  return named.value.get(name) ?? known.value.find((keyword) => isSameName(labelName(keyword), name));
}

/** Also finds a label that another client has created under this name, if its keyword does not show that name. */
function findAnyLabel(name: string, account?: Id): string | undefined {
  const isUnnamed = (keyword: string) =>
    knownLabels(account).value.includes(keyword) && !settings.value.get(keyword)?.name;
  return findLabel(name, account) ?? [encodeLabel(name), formerKeyword(name)].find(isUnnamed);
}

/** The keyword that `label:` stands for in a search. It also takes a keyword, and a name without its accents. */
export function keywordOf(typed: string, account?: Id): string {
  const [name, known] = [normalName(typed), hasSession() ? knownLabels(account).value : []];
  const literal = isKeyword(name) ? name.toLowerCase() : undefined;
  return (
    (known.length > 0 ? findAnyLabel(name, account) : undefined) ??
    known.find((keyword) => keyword === literal) ??
    known.find((keyword) => fold(labelName(keyword)) === fold(name)) ??
    literal ??
    encodeLabel(name)
  );
}

/** The search for a label of the user's own account. */
export function labelQuery(keyword: string): string {
  const name = labelName(keyword);
  if (/["“”„\\]/.test(name) || keywordOf(name) !== keyword) return `label:${keyword}`;
  return /^[\p{L}\p{M}\p{N}]+$/u.test(name) ? `label:${name}` : `label:"${name}"`;
}

/** The keyword, if the search is for one label and nothing else. */
export function labelIn(query: string, account?: Id): string | undefined {
  const [, quoted, word] = /^label:(?:"([^"]+)"|([^\s"]+))$/.exec(query) ?? [];
  const name = quoted ?? word;
  return name?.trim() ? keywordOf(name, account) : undefined;
}

/** The label with this name, or else the keyword for a new one. `name` is normal. */
export function keywordFor(name: string, account?: Id): string {
  const existing =
    findAnyLabel(name, account) ?? [...settings.value.keys()].find((other) => isSameName(labelName(other), name));
  if (existing) return existing;
  // A label that was renamed still has the keyword of its first name.
  const isFree = (keyword: string) => !settings.value.get(keyword)?.name;
  const standard = [...STANDARD_LABELS.keys()].find((other) => isFree(other) && isSameName(labelName(other), name));
  let keyword = standard ?? encodeLabel(name);
  for (let number = 1; !isFree(keyword); number++) keyword = encodeLabel(`${name} ${number}`);
  return keyword;
}

export function labelSettings(keyword: string): LabelSettings | undefined {
  return settings.value.get(keyword);
}

/** Changes only the members that `change` has. `null` removes them all. */
export function setLabelSettings(keyword: string, change: LabelSettings | null): Promise<void> {
  return preference.update(({ [keyword]: old, ...others }) =>
    change ? { ...others, [keyword]: { ...(isRecord(old) && old), ...change } } : others,
  );
}

/** Gives the result of `keywordFor` its name, unless it has one. */
export async function nameLabel(keyword: string, name: string, account = accountId()): Promise<void> {
  const [old, isOwn] = [labelSettings(keyword), account === accountId()];
  if (old?.name && !(isOwn && old.isShared)) return;
  const isShared = !isOwn && !knownLabels().value.includes(keyword);
  await setLabelSettings(keyword, { name: old?.name ?? name, isShared: isShared || undefined });
}

export function rememberLabels(labels: string[], account?: Id): void {
  const { used } = labelsIn(account);
  const old = used.peek();
  const added = [...new Set(labels)].filter((label) => !old.includes(label)).slice(0, USED_LABELS_MAX - old.length);
  if (added.length > 0) used.value = [...old, ...added];
}

export function forgetLabel(label: string, account?: Id): void {
  const { used } = labelsIn(account);
  if (used.peek().includes(label)) used.value = used.peek().filter((other) => other !== label);
}

/** A search has not found the label. That counts only at a node that cannot list keywords. */
export function noteUnusedLabel(label: string, account: Id): void {
  if (!labelsIn(account).unread.peek()) forgetLabel(label, account);
}

/** Keeps the labels of an account up to date. Returns the function that ends this. */
export function followLabels({ id, mailboxes }: MailAccount): () => void {
  const { used, unread } = labelsIn(id);
  const refresh = coalesced(async () => {
    type Response = { list: { keyword: string; unreadEmails: number }[] };
    const inMailboxOtherThan = (['junk', 'trash'] as const).flatMap((role) => mailboxes.byRole(role)?.id ?? []);
    try {
      const { list } = await call<Response>('Keyword/list', { accountId: id, inMailboxOtherThan }, { retry: false });
      const labels = list.filter(({ keyword }) => isLabel(keyword)).slice(0, USED_LABELS_MAX);
      const keywords = labels.map(({ keyword }) => keyword);
      if (keywords.join(' ') !== used.peek().join(' ')) used.value = keywords;
      unread.value = new Map(labels.map(({ keyword, unreadEmails }) => [keyword, unreadEmails]));
    } catch (error) {
      // After any other failure, the next change or the next connection tries again.
      if (error instanceof JmapError && error.type === 'unknownMethod') stop();
    }
    await delay(LIST_PAUSE_MS);
  });
  const stop = onChange(['Email'], () => void refresh(), id);
  void refresh();
  return stop;
}
