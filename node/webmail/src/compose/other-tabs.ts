// Lets the tabs of an account ask each other about their drafts. A tab states a fact by a lock, so the fact ends with the tab.
import { accountKey } from '../jmap/session';

/** Some text is not yet on the server. The other facts are the ids and Message-IDs of open drafts. */
export const UNFINISHED = 'unfinished';

const tabId = Math.random().toString(36).slice(2);
/** For each fact of this tab, the function that withdraws it. */
const stated = new Map<string, () => void>();

const prefixOf = (fact: string) => accountKey(`fact ${fact} `);

/** Replaces the facts of this tab. */
export function stateFacts(facts: string[]): void {
  for (const [fact, withdraw] of stated) {
    if (facts.includes(fact)) continue;
    withdraw();
    stated.delete(fact);
  }
  for (const fact of facts) {
    if (stated.has(fact)) continue;
    const withdrawn = new Promise<void>((resolve) => stated.set(fact, resolve));
    void navigator.locks.request(prefixOf(fact) + tabId, () => withdrawn);
  }
}

/** Whether another tab states one of these facts. */
export async function isStatedElsewhere(...facts: string[]): Promise<boolean> {
  const { held = [] } = await navigator.locks.query();
  return held.some(({ name = '' }) => !name.endsWith(tabId) && facts.some((fact) => name.startsWith(prefixOf(fact))));
}
