// A conversation: its subject, its messages, and the buttons and keys that answer it.
import { ChevronsUpDown, Forward, Printer, Reply, ReplyAll } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useContext, useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { InlineComposer, reply, withoutOpenDrafts } from '../compose';
import { getAll, OR_COPY } from '../jmap/request';
import type { Id } from '../jmap/types';
import { Highlighted, scrollToHit, SearchTerms, type Hits } from '../search';
import type { MailAccount } from '../store/accounts';
import { SUMMARY_PROPERTIES, type CachedEmail } from '../store/emails';
import { text } from '../text';
import { withoutBidiControls } from '../text/format';
import { Button, IconButton } from '../ui/button';
import { useShortcuts } from '../ui/shortcuts';
import { run } from '../ui/toast';
import { EXPANDED_UNREAD_MAX, fold, initiallyExpanded, initiallyShown, isUnread } from './folding';
import { MessageCard } from './message-card';
import { useMessageKeys } from './message-keys';
import { printMessages } from './print';
import { prepareFrame } from './spare-frame';
import { loadMessage, messageCache } from './use-message';
import './message.css';

/** A click on a fold shows this many more lines. */
const UNFOLD_STEP = 50;

/** Loads what `Conversation` would show first. Called often: on hover, and for the neighbours of the cursor. */
export function prefetchConversation(account: MailAccount, emails: CachedEmail[]): void {
  messageCache(account.id).prefetch(initiallyExpanded(emails));
  prepareFrame();
}

/** `emails` is oldest first and never empty. It is mounted again for each thread. `labels` go beside the subject. */
export function Conversation(props: {
  account: MailAccount;
  emails: CachedEmail[];
  labels: ComponentChildren;
  /** In a search. */
  hits?: Hits;
  onJunk: () => Promise<void>;
}) {
  const { account } = props;
  const emails = withoutOpenDrafts(account.id, props.emails);
  const { items, isExpanded, setExpanded, show } = useFolding(emails, props.hits?.ids ?? []);
  const terms = useContext(SearchTerms);
  const listed = items.flatMap((item) => ('email' in item ? [item.email] : []));
  const collapsed = listed.filter(({ id }) => !isExpanded(id));
  useSummaries(account, listed);
  const scroller = useScrollTo(emails.find(isUnread)?.id, initiallyExpanded(emails)[0], props.hits);
  useMessageKeys(scroller, emails, { isExpanded, setExpanded });

  const received = emails.filter(({ keywords }) => !keywords.$draft);
  const answer = (kind: Parameters<typeof reply>[1], email = received.at(-1)) => {
    if (email) reply({ accountId: account.id, emailId: email.id }, kind);
  };
  const focused = () => {
    const id = document.activeElement?.closest<HTMLElement>('[data-email]')?.dataset.email;
    return received.find((email) => email.id === id);
  };
  const print = () => run(Promise.all(emails.map(({ id }) => loadMessage(account.id, id))).then(printMessages));
  useShortcuts({
    r: () => answer('reply', focused()),
    a: () => answer('replyAll', focused()),
    f: () => answer('forward', focused()),
    'Ctrl+p': print,
  });

  return (
    <div ref={scroller} class="scroller conversation">
      <div class="conversation-content">
        <div class="conversation-title">
          <div>
            <h2 class="user-text" dir="auto">
              <Highlighted value={subjectOf(emails)} terms={terms?.subject} />
            </h2>
            {props.labels}
          </div>
          {collapsed.length > 0 && (
            <IconButton
              icon={ChevronsUpDown}
              label={text.message.expandAll}
              onClick={() => setExpanded(collapsed, true)}
            />
          )}
          <IconButton icon={Printer} label={text.message.printAll} class="not-on-phone" onClick={print} />
        </div>
        {items.map((item) =>
          'email' in item ? (
            <MessageCard
              key={item.email.id}
              account={account}
              email={item.email}
              isExpanded={isExpanded(item.email.id)}
              onExpand={(isOn) => setExpanded([item.email], isOn)}
              onJunk={props.onJunk}
            />
          ) : (
            <button
              key={`fold ${item.folded[0]?.id ?? ''}`}
              type="button"
              class="conversation-fold"
              onClick={() => show(item.folded.slice(-UNFOLD_STEP))}
            >
              {text.message.moreMessages(item.folded.length)}
            </button>
          ),
        )}
        <InlineComposer accountId={account.id} emails={received} />
        {received.length > 0 && (
          <div class="conversation-answers">
            <Button icon={Reply} onClick={() => answer('reply')}>
              {text.message.reply}
            </Button>
            <Button icon={ReplyAll} onClick={() => answer('replyAll')}>
              {text.message.replyAll}
            </Button>
            <Button icon={Forward} onClick={() => answer('forward')}>
              {text.message.forward}
            </Button>
          </div>
        )}
      </div>
    </div>
  );
}

/** Until the first message's subject is known, that of a reply stands in for it. */
function subjectOf(emails: CachedEmail[]): string {
  const index = emails.findIndex(({ subject }) => subject !== undefined);
  if (index < 0) return text.common.loading;
  const subject = withoutBidiControls(emails[index]?.subject ?? '').trim();
  return (index > 0 ? subject.replace(/^re: */i, '') : subject) || text.mail.list.noSubject;
}

function useFolding(emails: CachedEmail[], hitIds: Id[]) {
  // Each message gets its state when it first appears, so marking it as read does not collapse it.
  const [{ known, knownHits, shown, expanded }] = useState(() => ({
    known: new Set<Id>(),
    knownHits: new Set<Id>(),
    shown: new Set<Id>(),
    expanded: new Set<Id>(),
  }));
  const [, setVersion] = useState(0);
  const added = emails.filter(({ id }) => !known.has(id));
  for (const { id } of added) known.add(id);
  for (const id of initiallyShown(added)) shown.add(id);
  for (const id of initiallyExpanded(added)) expanded.add(id);
  for (const id of hitIds.filter((other) => !knownHits.has(other))) {
    if (knownHits.add(id).size <= EXPANDED_UNREAD_MAX) expanded.add(id);
    shown.add(id);
  }

  const show = (chosen: CachedEmail[]) => {
    for (const { id } of chosen) shown.add(id);
    setVersion((version) => version + 1);
  };
  const setExpanded = (chosen: CachedEmail[], isOn: boolean) => {
    for (const { id } of chosen) expanded[isOn ? 'add' : 'delete'](id);
    show(chosen);
  };
  return { items: fold(emails, shown), isExpanded: (id: Id) => expanded.has(id), setExpanded, show };
}

/** The list has read the subject, the preview and the date of only one message of each thread. */
function useSummaries(account: MailAccount, emails: CachedEmail[]): void {
  const ids = emails.filter(({ receivedAt }) => receivedAt === undefined).map(({ id }) => id);
  useEffect(() => {
    if (ids.length === 0) return;
    const sentAt = performance.now();
    const reading = getAll<CachedEmail>(
      'Email',
      ids,
      { accountId: account.id, properties: SUMMARY_PROPERTIES },
      OR_COPY,
    );
    run(reading.then((summaries) => account.emails.storeResponse(sentAt, summaries, [])));
  }, [ids.join()]);
}

/** Keeps the message that `id` names at first at the top while bodies load, until the user scrolls or clicks. A hit comes first. */
function useScrollTo(id: Id | undefined, expandedId: Id | undefined, hits: Hits | undefined) {
  const ref = useRef<HTMLDivElement>(null);
  useLayoutEffect(
    () => (hits?.isComplete ? scrollToHit(ref.current, hits.ids[0] ?? id) : undefined),
    [hits?.isComplete],
  );
  useLayoutEffect(() => {
    const scroller = ref.current;
    // Without unread mail, it scrolls only if the pane is too low to show the start of the expanded message.
    const [targetId, share] = id ? [id, 1 / 3] : [expandedId, 2 / 3];
    const target = targetId && scroller?.querySelector<HTMLElement>(`[data-email="${CSS.escape(targetId)}"]`);
    if (hits || !scroller?.firstElementChild || !target) return;
    let position = 0;
    const observer = new ResizeObserver(() => {
      // A message near the top is in view, and so is the subject.
      if (scroller.scrollTop !== position || target.offsetTop < share * scroller.clientHeight) {
        observer.disconnect();
        return;
      }
      target.scrollIntoView();
      position = scroller.scrollTop;
    });
    observer.observe(scroller.firstElementChild);
    scroller.addEventListener('click', () => observer.disconnect(), { capture: true });
    return () => observer.disconnect();
  }, []);
  return ref;
}
