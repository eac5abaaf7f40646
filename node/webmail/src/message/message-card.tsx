// One message of a conversation: a line, or a card that marks it as read.
import { Paperclip, Pencil } from 'lucide-preact';
import { useEffect, useRef } from 'preact/hooks';
import { editTemplate, openDraft, ScheduledMark, ScheduledNotice, takeDraft, writeFromTemplate } from '../compose';
import { route } from '../router';
import type { MailAccount } from '../store/accounts';
import { setKeyword } from '../store/email-writes';
import type { CachedEmail } from '../store/emails';
import { isTemplates, mailboxName } from '../store/mailboxes';
import { text } from '../text';
import { displayName, fullDate, shortDate } from '../text/format';
import { Avatar } from '../ui/avatar';
import { Button, IconButton } from '../ui/button';
import { ErrorState, LoadingState } from '../ui/states';
import { run } from '../ui/toast';
import { MessageActions } from './actions';
import { MessageBody } from './body';
import { isUnread } from './folding';
import { MessageHeader } from './header';
import { ReceiptRequest } from './receipt-request';
import { Unsubscribe } from './unsubscribe';
import { useMessage } from './use-message';

interface Props {
  account: MailAccount;
  email: CachedEmail;
  isExpanded: boolean;
  onExpand: (isOn: boolean) => void;
  onJunk: () => Promise<void>;
}

export function MessageCard(props: Props) {
  const { account, email, isExpanded } = props;
  const ref = useRef<HTMLElement>(null);
  // The button that was pressed disappears.
  const toggle = () => {
    ref.current?.focus({ preventScroll: true });
    props.onExpand(!isExpanded);
  };
  const hasBeenShown = useRef(false);
  const markShown = () => {
    if (!hasBeenShown.current && !email.keywords.$draft && account.may('maySetSeen', email))
      run(setKeyword(account, [email.id], '$seen', true));
    hasBeenShown.current = true;
  };
  return (
    <article ref={ref} class="message" data-email={email.id} aria-label={senderOf(email)} tabIndex={-1}>
      {isExpanded ? (
        <ExpandedMessage
          account={account}
          email={email}
          onCollapse={toggle}
          onShown={markShown}
          onJunk={props.onJunk}
        />
      ) : (
        <MessageLine account={account} email={email} onExpand={toggle} />
      )}
    </article>
  );
}

function senderOf({ from }: CachedEmail): string {
  return (from?.[0] && displayName(from[0])) || text.mail.list.noSender;
}

function MessageLine({ account, email, onExpand }: { account: MailAccount; email: CachedEmail; onExpand: () => void }) {
  const { from, preview, receivedAt } = email;
  const classes = isUnread(email) ? 'message-line is-unread' : 'message-line';
  return (
    <button type="button" class={classes} aria-expanded={false} onClick={onExpand}>
      <Avatar name={senderOf(email)} email={from?.[0]?.email ?? ''} />
      {isUnread(email) && <span class="visually-hidden">{text.mail.list.unread}</span>}
      <bdi class="message-name truncate">{senderOf(email)}</bdi>
      <Place account={account} email={email} />
      <ScheduledMark account={account} emails={[email]} />
      <bdi class="message-preview truncate">{preview}</bdi>
      {email.hasAttachment && <Paperclip role="img" aria-label={text.mail.list.hasAttachment} aria-hidden={false} />}
      {receivedAt && (
        <time class="message-date" dateTime={receivedAt} title={fullDate(receivedAt)}>
          {shortDate(receivedAt)}
        </time>
      )}
    </button>
  );
}

/** Says that a message is a draft, or names its folder if that is not the one of the list. */
function Place({ account: { mailboxes }, email }: { account: MailAccount; email: CachedEmail }) {
  if (email.keywords.$draft) return <span class="message-draft">{text.mail.list.draft}</span>;
  const listedId = route.value.view === 'mail' ? (route.value.mailboxId ?? mailboxes.defaultId) : undefined;
  const mailbox = mailboxes.get(Object.keys(email.mailboxIds)[0]);
  if (!mailbox || (listedId && email.mailboxIds[listedId])) return null;
  return <bdi class="chip plain truncate">{mailboxName(mailbox)}</bdi>;
}

function ExpandedMessage(props: {
  account: MailAccount;
  email: CachedEmail;
  onCollapse: () => void;
  onShown: () => void;
  onJunk: () => Promise<void>;
}) {
  const { account, email } = props;
  const { value: message, error, reload } = useMessage(account.id, email.id);
  // Nobody reads a message that arrives while the tab is in the background.
  useEffect(() => {
    const report = () => {
      if (message && !document.hidden) props.onShown();
    };
    report();
    document.addEventListener('visibilitychange', report);
    return () => document.removeEventListener('visibilitychange', report);
  }, [message]);

  if (!message) return error === undefined ? <LoadingState /> : <ErrorState error={error} onRetry={reload} />;
  const isDraft = Boolean(email.keywords.$draft);
  const isTemplate =
    account.isOwn &&
    route.value.view === 'mail' &&
    isTemplates(account.mailboxes.get(route.value.mailboxId)) &&
    email.mailboxIds[route.value.mailboxId ?? ''];
  const isJunk = Object.keys(email.mailboxIds).some((id) => account.mailboxes.roleOf(id) === 'junk');
  return (
    <>
      <MessageHeader
        message={message}
        place={<Place account={account} email={email} />}
        extra={!isDraft && !isJunk && account.maySend && <Unsubscribe message={message} />}
        onCollapse={props.onCollapse}
      >
        {isTemplate ? (
          <>
            <IconButton icon={Pencil} label={text.compose.templates.edit} onClick={() => editTemplate(email.id)} />
            <Button onClick={() => writeFromTemplate(email.id)}>{text.compose.templates.use}</Button>
          </>
        ) : isDraft ? (
          <Button icon={Pencil} onClick={() => (account.isOwn ? openDraft(email.id) : run(takeDraft(account, email)))}>
            {account.isOwn ? text.message.editDraft : text.sharing.takeDraft}
          </Button>
        ) : (
          <MessageActions message={message} onJunk={isJunk ? undefined : props.onJunk} />
        )}
      </MessageHeader>
      <ScheduledNotice account={account} emails={[email]} />
      <ReceiptRequest account={account} email={email} message={message} />
      <MessageBody message={message} />
    </>
  );
}
