// Finds the messages of a conversation that match a search, and brings the first hit into view.
import { Batch } from '../jmap/request';
import type { Id, QueryResponse } from '../jmap/types';
import type { CachedEmail } from '../store/emails';
import { MARKS } from './marks';
import type { Terms } from './query';
import type { SnippetResponse } from './snippets';

/** Each is at least a line of the conversation. */
const HITS_MAX = 50;
const MARGIN_PX = 8;

/** Those of `emails` that are worth opening, in their order. An older node refuses the request. */
export async function findHits(accountId: Id, filter: unknown, terms: Terms, emails: CachedEmail[]): Promise<Id[]> {
  const batch = new Batch(accountId);
  const query = batch.add<QueryResponse>('Email/query', {
    filter: { operator: 'AND', conditions: [{ 'holdfast.invalid:inThread': emails[0]?.threadId }, filter] },
    sort: [{ property: 'receivedAt', isAscending: true }],
    collapseThreads: false,
    limit: HITS_MAX,
  });
  const snippets =
    terms.body.length > 0 &&
    batch.add<SnippetResponse>('SearchSnippet/get', { filter, '#emailIds': query.ref('/ids') });
  await batch.send({ retry: false });
  const { ids } = query.result();
  // If all match, as by their subject, only the words in their text tell them apart.
  const inText = snippets ? snippets.result().list.flatMap(({ emailId, preview }) => (preview ? emailId : [])) : [];
  const hits = ids.length < Math.min(emails.length, HITS_MAX) ? ids : inText;
  return emails.map(({ id }) => id).filter((id) => hits.includes(id));
}

/**
 * Keeps the first highlighted word in view while bodies load, until the user scrolls or clicks. Without one, that is the
 * message `emailId`. Returns the function that ends this.
 */
export function scrollToHit(scroller: HTMLElement, emailId: Id | undefined): () => void {
  let position = 0;
  const stop = () => {
    observer.disconnect();
    scroller.style.overflowAnchor = '';
  };
  const observer = new ResizeObserver(() => {
    if (Math.abs(scroller.scrollTop - Math.min(position, scroller.scrollHeight - scroller.clientHeight)) > 1) stop();
    else {
      scroller.scrollTop = wantedPosition(scroller, emailId);
      position = scroller.scrollTop;
    }
  });
  // The browser's own corrections would look like the user's scrolling.
  scroller.style.overflowAnchor = 'none';
  if (scroller.firstElementChild) observer.observe(scroller.firstElementChild);
  for (const type of ['click', 'focusin']) scroller.addEventListener(type, stop, { capture: true, once: true });
  return stop;
}

function wantedPosition(scroller: HTMLElement, emailId: Id | undefined): number {
  const [origin, height] = [scroller.getBoundingClientRect().top - scroller.scrollTop, scroller.clientHeight];
  const mark = firstMark(scroller);
  const card = mark?.card ?? scroller.querySelector(`[data-email="${CSS.escape(emailId ?? '')}"]`);
  if (!card) return 0;
  const cardTop = card.getBoundingClientRect().top - origin;
  const markTop = mark ? mark.top - origin : cardTop + height / 3;
  // The subject, or else the sender, stays in view if there is room.
  const isInViewFrom = (position: number) => markTop - position < (height * 2) / 3;
  return [0, cardTop - MARGIN_PX].find(isInViewFrom) ?? markTop - height / 3;
}

/** `top` is relative to the window. */
function firstMark(scroller: HTMLElement): { card: Element | null; top: number } | undefined {
  const isShown = (mark: Element) => mark.getClientRects().length > 0 && !mark.closest('details:not([open])');
  for (const element of scroller.querySelectorAll(`.message :is(${MARKS}, iframe)`)) {
    const [card, box] = [element.closest('[data-email]'), element.getBoundingClientRect()];
    if (!(element instanceof HTMLIFrameElement)) {
      if (isShown(element)) return { card, top: box.top };
      continue;
    }
    const mark = [...(element.contentDocument?.querySelectorAll(MARKS) ?? [])].find(isShown);
    // A wide message is scaled down.
    if (mark) return { card, top: box.top + (mark.getBoundingClientRect().top * box.height) / element.offsetHeight };
  }
  return undefined;
}
