// Keeps the rules in their script.
//
// Invariant: no change of the rules overwrites text that the user has edited, or ends the work of another script.
import type { Patch } from '../../jmap/types';
import { mailAccount } from '../../store/accounts';
import { text } from '../../text';
import { UserError } from '../../text/error';
import { targetsOf, withCurrentFolder } from './folders';
import type { Rule, RuleSet } from './rule';
import { changeScripts, loadScripts, loadSource, putScript, type Script, type Scripts } from './scripts';
import { includesRules, readScript, SCRIPT_NAME, writeScript } from './sieve';

const messages = text.settings.filters;

export interface Filters {
  scripts: Script[];
  /** The script with the name for the rules. */
  own?: Script;
  /** `edited`: its text differs from its rules. `foreign`: it has no rules. */
  ownState: 'generated' | 'edited' | 'foreign';
  ruleSet: RuleSet;
  /** Whether the active script is `own`, or includes it. */
  isRunning: boolean;
  /** The active script, unless `isRunning`. */
  other?: Script;
}

export async function readFilters({ list: scripts }: Scripts): Promise<Filters> {
  const own = scripts.find(({ name }) => name === SCRIPT_NAME);
  const active = scripts.find(({ isActive }) => isActive);
  const [read, isRunning] = await Promise.all([
    own && loadSource(own).then(readScript),
    active !== undefined && (active === own || loadSource(active).then(includesRules)),
  ]);
  return {
    scripts,
    own,
    ownState: own && !read ? 'foreign' : read?.isEdited ? 'edited' : 'generated',
    ruleSet: read?.ruleSet ?? { includes: [], rules: [] },
    isRunning,
    other: isRunning ? undefined : active,
  };
}

export async function rulesWithLabel(keyword: string): Promise<string[]> {
  const { ownState, ruleSet } = await readFilters(await loadScripts());
  // The rules in the comments of an edited script say nothing about what it does.
  return ownState === 'generated' ? ruleSet.rules.filter(({ label }) => label === keyword).map(({ name }) => name) : [];
}

/** The first rules are switched on. Later the user may have switched them off, which only `switchesOn` changes. */
function changeRuleSet(change: (ruleSet: RuleSet) => RuleSet, { switchesOn = false } = {}): Promise<void> {
  return changeScripts(async (scripts): Promise<Patch | undefined> => {
    const { own, ownState, ruleSet: old, isRunning, other } = await readFilters(scripts);
    if (ownState !== 'generated') throw new UserError(messages.wasEdited(SCRIPT_NAME));
    const activates = !isRunning && (switchesOn || !own);
    const { includes, rules } = change(old);
    const names = activates && other ? new Set([other.name, ...includes]) : includes;
    const source = writeScript({ includes: [...names], rules });
    if (source === writeScript(old) && !(own && activates)) return undefined;
    return {
      ...(await putScript(own, SCRIPT_NAME, source)),
      ...(activates && { onSuccessActivateScript: own?.id ?? '#new' }),
    };
  });
}

/** `change` gets the rules as they are on the server now. It must be safe to repeat. */
export function changeRules(change: (rules: Rule[]) => Rule[]): Promise<void> {
  return changeRuleSet((ruleSet) => ({ ...ruleSet, rules: change(ruleSet.rules) }));
}

export function switchRulesOn(): Promise<void> {
  return changeRuleSet((ruleSet) => ruleSet, { switchesOn: true });
}

export function excludeScript(name: string): Promise<void> {
  return changeRuleSet((ruleSet) => ({ ...ruleSet, includes: ruleSet.includes.filter((other) => other !== name) }));
}

/** Gives the rules the current paths of their folders. An edited script stays as it is. */
export function followRenamedFolders(): Promise<void> {
  return changeScripts(async (scripts) => {
    const { own, ownState, ruleSet } = await readFilters(scripts);
    const targets = targetsOf(mailAccount().mailboxes.folders.peek());
    const source = writeScript({ ...ruleSet, rules: ruleSet.rules.map((rule) => withCurrentFolder(rule, targets)) });
    return ownState === 'generated' && source !== writeScript(ruleSet)
      ? putScript(own, SCRIPT_NAME, source)
      : undefined;
  });
}

/** An unused name for the text that is in the way of the rules. */
export function copyName(scripts: Script[]): string {
  for (let number = 1; ; number++) {
    const name = messages.copyName(SCRIPT_NAME, number);
    if (scripts.every((script) => script.name !== name)) return name;
  }
}

/** Writes an edited script again from its rules. That waits until another script has its text. */
export async function restoreRules(): Promise<void> {
  const hasCopy = ({ scripts, own }: Filters) => scripts.some((it) => it !== own && it.blobId === own?.blobId);
  await changeScripts(async (scripts) => {
    const filters = await readFilters(scripts);
    if (filters.ownState !== 'edited' || hasCopy(filters)) return undefined;
    return { create: { copy: { name: copyName(scripts.list), blobId: filters.own?.blobId } } };
  });
  await changeScripts(async (scripts) => {
    const filters = await readFilters(scripts);
    if (filters.ownState !== 'edited' || !hasCopy(filters)) return undefined;
    return putScript(filters.own, SCRIPT_NAME, writeScript(filters.ruleSet));
  });
}

/** Frees the name for the rules. The script stays active if it is. */
export function renameForeignScript(): Promise<void> {
  return changeScripts(async (scripts) => {
    const { own, ownState } = await readFilters(scripts);
    return own && ownState === 'foreign' ? { update: { [own.id]: { name: copyName(scripts.list) } } } : undefined;
  });
}
