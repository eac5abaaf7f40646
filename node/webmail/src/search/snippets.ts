// The part of a message that matches a search, for its row (RFC 8621 5).
import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { call } from '../jmap/request';
import type { Id } from '../jmap/types';
import type { Source } from '../mail/source';
import { coalesced } from '../store/coalesced';

export interface SnippetResponse {
  list: { emailId: Id; preview: string | null }[];
}

/** The server reads each message for its snippet. */
const REQUEST_EMAILS_MAX = 25;
const KEPT_MAX = 1_000;
/** The narrowest row shows about twice as many. */
const LEAD_CHARACTERS_MAX = 20;
const ENTITIES: Record<string, string> = { '&amp;': '&', '&lt;': '<', '&gt;': '>' };

/** The server's HTML as text that has its first match near the start. `preview` is the start of the message. */
export function snippetText(html: string, preview: string): string {
  const asText = (part: string) =>
    part.replace(/<\/?mark>/g, '').replace(/&(amp|lt|gt);/g, (entity) => ENTITIES[entity] ?? entity);
  const split = Math.max(html.indexOf('<mark>'), 0);
  const [lead, rest] = [asText(html.slice(0, split)), asText(html.slice(split))];
  const characters = Array.from(lead);
  if (characters.length > LEAD_CHARACTERS_MAX)
    return `… ${characters
      .slice(-LEAD_CHARACTERS_MAX)
      .join('')
      .replace(/^\S*\s+/, '')}${rest}`;
  return preview.startsWith(lead + rest.charAt(0)) ? lead + rest : `… ${lead}${rest}`;
}

class Snippets {
  /** `null` if only the header or the name of a file matches. */
  readonly byEmail = signal<ReadonlyMap<Id, string | null>>(new Map());
  /** The rows on the screen that still lack theirs. */
  readonly wanted = new Set<Id>();

  constructor(private readonly source: Source) {}

  /** It never fails: a row without a snippet shows its preview. */
  readonly load = coalesced(async () => {
    // Lets all rows of one rendering join the request.
    await Promise.resolve();
    while (this.wanted.size > 0) {
      const emailIds = [...this.wanted].slice(0, REQUEST_EMAILS_MAX);
      for (const id of emailIds) this.wanted.delete(id);
      const args = { accountId: this.source.accountId, filter: this.source.query.filter, emailIds };
      const response = await call<SnippetResponse>('SearchSnippet/get', args, { retry: false }).catch(() => undefined);
      const added = response?.list.map(({ emailId, preview }) => [emailId, preview] as const) ?? [];
      this.byEmail.value = new Map([...this.byEmail.peek(), ...added].slice(-KEPT_MAX));
    }
  });
}

const bySource = new WeakMap<Source, Snippets>();

/** Until the snippet is loaded, and without one, this is `preview`. */
export function useSnippet(source: Source, emailId: Id, preview: string): string {
  const snippets = bySource.get(source) ?? new Snippets(source);
  bySource.set(source, snippets);
  const html = snippets.byEmail.value.get(emailId);
  useEffect(() => {
    if (html !== undefined) return;
    snippets.wanted.add(emailId);
    void snippets.load();
    return () => {
      snippets.wanted.delete(emailId);
    };
  }, [snippets, emailId, html]);
  return html ? snippetText(html, preview) : preview;
}
