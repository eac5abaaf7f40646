// The levels of access that people choose from, as the rights of a folder, an address book or a calendar. No I/O.

export type Preset = 'busy' | 'read' | 'write' | 'manage';
export type CollectionType = 'Mailbox' | 'AddressBook' | 'Calendar';
export type Rights = Partial<Record<string, boolean>>;

/** What each level adds to the one before. */
const ADDED: Record<CollectionType, Partial<Record<Preset, string[]>>> = {
  Mailbox: {
    read: ['mayReadItems'],
    write: [
      'mayAddItems',
      'mayRemoveItems',
      'maySetSeen',
      'maySetKeywords',
      'mayCreateChild',
      'mayRename',
      'mayDelete',
    ],
    manage: ['mayShare'],
  },
  AddressBook: { read: ['mayRead'], write: ['mayWrite', 'mayDelete'], manage: ['mayShare'] },
  Calendar: {
    busy: ['mayReadFreeBusy'],
    read: ['mayReadItems'],
    write: ['mayWriteAll', 'mayDelete'],
    manage: ['mayShare'],
  },
};

/** From the lowest to the highest. */
export function presetsOf(type: CollectionType): Preset[] {
  return Object.keys(ADDED[type]) as Preset[];
}

export function rightsOf(type: CollectionType, preset: Preset): Rights {
  const presets = presetsOf(type);
  const entries = presets.flatMap((level, index) =>
    (ADDED[type][level] ?? []).map((right): [string, boolean] => [right, index <= presets.indexOf(preset)]),
  );
  return Object.fromEntries(entries);
}

/** `undefined` for rights that another client has chosen one by one. */
export function presetOf(type: CollectionType, rights: Rights): Preset | undefined {
  return presetsOf(type).find((preset) =>
    Object.entries(rightsOf(type, preset)).every(([right, isGiven]) => Boolean(rights[right]) === isGiven),
  );
}
