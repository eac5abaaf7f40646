// Turns the user's edits into a patch of a card. No I/O.
//
// The patch names only what the user has changed. So it keeps what the editor does not show, and what another client has
// changed while the editor was open.
import type { Id, Patch } from '../jmap/types';
import { componentText, type Card, type Component, type Composed, type Kind, type Labelled } from './card';
import { isBirthdayChanged, kindsOf, newKey, POSTAL_PARTS, type Draft, type Entry, type PostalEntry } from './draft';

type Stored = Omit<Card, 'id'>;
/** For each key of a map, the members that change, or `null` to remove the entry. */
type MapChanges = Record<Id, Patch | null>;

/** `before` is what the editor has shown at first, and `card` is what the server has now. For `{}` the patch is a new card. */
export function patchOf(card: Stored, before: Draft, after: Draft): Patch {
  const single = (map: object | undefined, field: 'nickname' | 'title' | 'note', member: string): MapChanges => {
    // If the editor has shown none, the card's first one is another client's.
    const [key, value] = [(before[field] && Object.keys(map ?? {})[0]) || newKey(), after[field].trim()];
    return before[field] === after[field] ? {} : { [key]: value ? { [member]: value } : null };
  };
  const maps = {
    nicknames: single(card.nicknames, 'nickname', 'name'),
    titles: single(card.titles, 'title', 'name'),
    notes: single(card.notes, 'note', 'note'),
    organizations: organizationChanges(card, before, after),
    anniversaries: birthdayChanges(card, before, after),
    emails: listChanges(card.emails, before.emails, after.emails, textMember('address')),
    phones: listChanges(card.phones, before.phones, after.phones, textMember('number')),
    addresses: listChanges(card.addresses, before.addresses, after.addresses, postalMembers),
  };
  const patch = namePatch(card.name, before, after);
  for (const name of Object.keys(maps) as (keyof typeof maps)[])
    Object.assign(patch, mapPatch(name, card[name], maps[name]));
  return patch;
}

/** A path may only lead through what exists (RFC 8620 5.3). */
function mapPatch(name: string, stored: object | undefined, changes: MapChanges): Patch {
  const [patch, added]: [Patch, Patch] = [{}, {}];
  for (const [key, members] of Object.entries(changes)) {
    if (stored && key in stored) Object.assign(patch, objectPatch(`${name}/${key}`, members));
    else if (members) added[key] = withoutNulls(members);
  }
  if (stored) return { ...patch, ...objectPatch(name, added) };
  return Object.keys(added).length > 0 ? { [name]: added } : {};
}

function objectPatch(path: string, members: Patch | null): Patch {
  if (!members) return { [path]: null };
  return Object.fromEntries(Object.entries(members).map(([name, value]) => [`${path}/${name}`, value]));
}

function withoutNulls(members: Patch): Patch {
  return Object.fromEntries(Object.entries(members).filter(([, value]) => value !== null));
}

/** The new value takes the place of the first component of these kinds. */
function withComponent(components: Component[], kind: string, kinds: string[], value: string): Component[] {
  const index = components.findIndex((part) => kinds.includes(part.kind));
  const others = components.filter((part) => !kinds.includes(part.kind));
  if (value.trim()) others.splice(index < 0 ? others.length : index, 0, { kind, value: value.trim() });
  return others.some((part) => part.kind !== 'separator') ? others : [];
}

function namePatch(stored: Composed | undefined, before: Draft, after: Draft): Patch {
  const changed = (['given', 'surname'] as const).filter((kind) => before[kind] !== after[kind]);
  if (changed.length === 0 && before.full === after.full) return {};
  let components = stored?.components ?? [];
  for (const kind of changed) components = withComponent(components, kind, [kind], after[kind]);
  // Without a full name the server derives one, which also has the titles and middle names.
  const staysDerived = stored !== undefined && stored.full === undefined;
  const parts = ['given', 'surname'].map((kind) => componentText({ components }, [kind]));
  const written = after.full !== '' && after.full === before.full ? stored?.full : after.full.trim();
  const full = written || (staysDerived ? '' : parts.join(' ').trim());
  if (!full && components.length === 0) return stored ? { name: null } : {};
  const members = { components: components.length > 0 ? components : null, full: full || null };
  return stored ? objectPatch('name', members) : { name: withoutNulls(members) };
}

function organizationChanges({ organizations = {} }: Stored, before: Draft, after: Draft): MapChanges {
  if (before.organization === after.organization) return {};
  const [key = newKey(), stored] = Object.entries(organizations)[0] ?? [];
  const name = after.organization.trim() || null;
  return { [key]: (name ?? stored?.units) ? { name } : null };
}

function birthdayChanges({ anniversaries = {} }: Stored, before: Draft, after: Draft): MapChanges {
  if (!isBirthdayChanged(before, after)) return {};
  const key = Object.keys(anniversaries).find((other) => anniversaries[other]?.kind === 'birth') ?? newKey();
  const parts = (['year', 'month', 'day'] as const).filter((part) => after[part] !== '');
  const date = Object.fromEntries(parts.map((part) => [part, Number(after[part])]));
  return { [key]: parts.length > 0 ? { kind: 'birth', date } : null };
}

/** `membersOf` gets no `old` for an entry that the card lacks, and returns `null` for one that is empty. */
function listChanges<E extends Entry | PostalEntry, S extends Labelled>(
  stored: Record<Id, S> | undefined,
  before: E[],
  after: E[],
  membersOf: (entry: E, old?: E, stored?: S) => Patch | null,
): MapChanges {
  const changes: MapChanges = {};
  for (const { key } of before) if (after.every((entry) => entry.key !== key)) changes[key] = null;
  for (const entry of after) {
    const [shown, current] = [before.find(({ key }) => key === entry.key), stored?.[entry.key]];
    if (JSON.stringify(shown) === JSON.stringify(entry)) continue;
    const old = current && shown;
    const members = membersOf(entry, old, current);
    changes[entry.key] = members && { ...members, ...kindMembers(old?.kind ?? '', entry.kind, current ?? {}) };
  }
  return changes;
}

function kindMembers(old: Kind, kind: Kind, stored: Labelled): Patch {
  if (old === kind) return {};
  const replaced = (set: object | undefined, known: Kind[]) => {
    const others = Object.keys(set ?? {}).filter((name) => !known.includes(name as Kind));
    const names = known.includes(kind) ? [...others, kind] : others;
    return names.length > 0 ? Object.fromEntries(names.map((name) => [name, true])) : null;
  };
  return {
    // A mobile phone may also be one of work.
    ...(kind !== 'mobile' && { contexts: replaced(stored.contexts, ['work', 'private']) }),
    ...([old, kind].includes('mobile') && { features: replaced(stored.features, ['mobile']) }),
    // A label would hide the new kind.
    ...(stored.label !== undefined && { label: null }),
  };
}

function textMember(name: string) {
  return ({ value }: Entry, old?: Entry): Patch | null => {
    if (value.trim() === '') return null;
    return value === old?.value ? {} : { [name]: value.trim() };
  };
}

function postalMembers(entry: PostalEntry, old?: PostalEntry, stored?: Labelled & Composed): Patch | null {
  if (old && POSTAL_PARTS.every((part) => entry[part] === old[part])) return {};
  let components = stored?.components ?? [];
  for (const part of POSTAL_PARTS) {
    if (!stored?.components || entry[part] !== old?.[part])
      components = withComponent(components, part, kindsOf(part), entry[part]);
  }
  // `full` is the old address as one text.
  return components.length > 0 ? { components, full: null } : null;
}
