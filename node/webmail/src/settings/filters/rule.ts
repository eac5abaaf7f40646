// A filter rule: its shape, which is stored as JSON, and the checks of what the user has typed. No I/O.
import type { Id } from '../../jmap/types';
import { text } from '../../text';

export const OPERATORS = {
  from: ['contains', 'is', 'lacks'],
  to: ['contains', 'is', 'lacks'],
  subject: ['contains', 'is', 'lacks'],
  list: ['contains', 'is', 'lacks'],
  header: ['contains', 'is', 'lacks'],
  body: ['contains', 'lacks'],
  size: ['over', 'under'],
} as const;

export type Field = keyof typeof OPERATORS;
export type Operator = (typeof OPERATORS)[Field][number];

export interface Condition {
  field: Field;
  /** The name, for the field `header`. */
  header?: string;
  operator: Operator;
  /** A size is in kilobytes. */
  value: string;
}

/** Sieve names a folder by its path. The id finds it again after it was renamed. */
export interface FolderReference {
  id: Id;
  path: string;
}

export interface Rule {
  id: string;
  name: string;
  isOn: boolean;
  match: 'all' | 'any';
  /** Without any, the rule applies to every message. */
  conditions: Condition[];
  includesJunk?: boolean;
  moveTo?: FolderReference | 'trash';
  marksRead?: boolean;
  flags?: boolean;
  /** A keyword. */
  label?: string;
  forwardTo?: string;
  stops?: boolean;
}

export interface RuleSet {
  /** The names of other scripts, which run before the rules. */
  includes: string[];
  rules: Rule[];
}

export function newCondition(): Condition {
  return { field: 'from', operator: 'contains', value: '' };
}

export function newRule(): Rule {
  return { id: crypto.randomUUID().slice(0, 8), name: '', isOn: true, match: 'all', conditions: [newCondition()] };
}

/** Why the rule cannot be saved. */
export function problemOf(rule: Rule): string | undefined {
  const messages = text.settings.filters;
  for (const { field, header = '', value } of rule.conditions) {
    if (field === 'header' && !/^[!-9;-~]+$/.test(header)) return messages.badHeader(header);
    if (field === 'size' && !/^\d{1,9}$/.test(value)) return messages.badSize(value);
    if (value === '') return messages.noValue;
  }
  if (rule.forwardTo && !/^[^\s@<>,]+@[^\s@<>,]+$/.test(rule.forwardTo)) return messages.badAddress(rule.forwardTo);
  const actions = [rule.moveTo, rule.marksRead, rule.flags, rule.label, rule.forwardTo, rule.stops];
  return actions.some(Boolean) ? undefined : messages.noAction;
}

type Unknown<T> = Partial<Record<keyof T, unknown>>;

const isText = (value: unknown) => typeof value === 'string';
const isTextIfAny = (value: unknown) => value === undefined || isText(value);

/** Anybody with a ManageSieve client can edit the JSON in a script. */
export function isRule(value: unknown): value is Rule {
  const rule = (value ?? {}) as Unknown<Rule>;
  const folder = (rule.moveTo ?? {}) as Unknown<FolderReference>;
  return (
    [rule.id, rule.name].every(isText) &&
    [rule.label, rule.forwardTo].every(isTextIfAny) &&
    (rule.match === 'all' || rule.match === 'any') &&
    (rule.moveTo === undefined || rule.moveTo === 'trash' || [folder.id, folder.path].every(isText)) &&
    Array.isArray(rule.conditions) &&
    rule.conditions.every(isCondition)
  );
}

function isCondition(value: unknown): boolean {
  const condition = (value ?? {}) as Unknown<Condition>;
  const operators: readonly unknown[] =
    Object.entries(OPERATORS).find(([field]) => field === condition.field)?.[1] ?? [];
  return operators.includes(condition.operator) && isText(condition.value) && isTextIfAny(condition.header);
}
