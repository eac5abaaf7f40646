// The three levels of access that people choose from, as the rights of a folder or an address book. No I/O.

export type Preset = 'read' | 'write' | 'manage';
export type CollectionType = 'Mailbox' | 'AddressBook';
export type Rights = Partial<Record<string, boolean>>;

export const PRESETS: Preset[] = ['read', 'write', 'manage'];

/** What each level adds to the one before. */
const ADDED: Record<CollectionType, Record<Preset, string[]>> = {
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
};

export function rightsOf(type: CollectionType, preset: Preset): Rights {
  const entries = PRESETS.flatMap((level, index) =>
    ADDED[type][level].map((right): [string, boolean] => [right, index <= PRESETS.indexOf(preset)]),
  );
  return Object.fromEntries(entries);
}

/** `undefined` for rights that another client has chosen one by one. */
export function presetOf(type: CollectionType, rights: Rights): Preset | undefined {
  return PRESETS.find((preset) =>
    Object.entries(rightsOf(type, preset)).every(([right, isGiven]) => Boolean(rights[right]) === isGiven),
  );
}
