// The JMAP objects and responses that several parts of the client share (RFC 8620, RFC 8621).

export type Id = string;
export type IdSet = Record<string, true>;
/** A PatchObject: paths, each with its new value or null. */
export type Patch = Record<string, unknown>;

export interface Session {
  username: string;
  state: string;
  apiUrl: string;
  downloadUrl: string;
  uploadUrl: string;
  eventSourceUrl: string;
  capabilities: Record<string, Record<string, unknown>>;
  accounts: Record<
    Id,
    {
      name: string;
      isPersonal: boolean;
      isReadOnly: boolean;
      accountCapabilities: Record<string, Record<string, unknown>>;
    }
  >;
  primaryAccounts: Record<string, Id>;
}

export interface GetResponse<T> {
  state: string;
  list: T[];
  notFound: Id[];
}

export interface QueryResponse {
  queryState: string;
  position: number;
  ids: Id[];
  total?: number;
  /** The number of damaged emails that a search could not read. */
  'holdfast.invalid:unreadable'?: number;
}

export interface SetError {
  type: string;
  description?: string;
  properties?: string[];
  /** With `alreadyExists`. */
  existingId?: Id;
}

export interface SetResponse<T = { id: Id }> {
  newState: string;
  created?: Record<string, T> | null;
  updated?: Record<Id, Partial<T> | null> | null;
  destroyed?: Id[] | null;
  notCreated?: Record<string, SetError> | null;
  notUpdated?: Record<Id, SetError> | null;
  notDestroyed?: Record<Id, SetError> | null;
}

export type Role = 'inbox' | 'snoozed' | 'drafts' | 'sent' | 'archive' | 'junk' | 'trash';

export type MailboxRight =
  | 'mayReadItems'
  | 'mayAddItems'
  | 'mayRemoveItems'
  | 'maySetSeen'
  | 'maySetKeywords'
  | 'mayCreateChild'
  | 'mayRename'
  | 'mayDelete';

export interface Mailbox {
  id: Id;
  /** The store adds it. */
  accountId: Id;
  name: string;
  parentId: Id | null;
  role: string | null;
  sortOrder: number;
  totalEmails: number;
  unreadEmails: number;
  /** A cluster without sharing sends neither `mayShare` nor `shareWith`. */
  myRights: Record<MailboxRight, boolean> & { mayShare?: boolean };
  shareWith?: Record<Id, unknown> | null;
}

export interface Address {
  name: string | null;
  email: string;
}
