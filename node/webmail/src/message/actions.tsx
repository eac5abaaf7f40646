// The reply button and the menu of one message.
import {
  Ban,
  Code,
  Download,
  Ellipsis,
  Forward,
  Funnel,
  Paperclip,
  Printer,
  Reply,
  ReplyAll,
  UserPlus,
} from 'lucide-preact';
import { blockSender } from '../account';
import { reply, type Original } from '../compose';
import { showOrAddContact } from '../contacts';
import { downloadText, downloadUrl } from '../jmap/blobs';
import { session } from '../jmap/session';
import { createRuleLike } from '../settings';
import { mailAccount } from '../store/accounts';
import { text } from '../text';
import { byteSize, withoutBidiControls } from '../text/format';
import { IconButton } from '../ui/button';
import { openDialog } from '../ui/dialog';
import { Menu, type MenuItems } from '../ui/menu';
import { ErrorState, LoadingState } from '../ui/states';
import { run, showToast } from '../ui/toast';
import { useLoad } from '../ui/use-load';
import { hasFixedWidth, toggleFixedWidth } from './fixed-width';
import type { Message } from './message';
import { nameFromSubject } from './part-url';
import { printMessages } from './print';

const messages = text.message;
const SOURCE_BYTES_MAX = 200_000;

/** `onJunk` moves the conversation to Junk when its sender is blocked. */
export function MessageActions({ message, onJunk }: { message: Message; onJunk?: () => Promise<void> }) {
  const { id, accountId, blobId } = message;
  const original: Original = id === null ? { accountId, blobId } : { accountId, emailId: id };
  const from = message.from?.find(({ email }) => email.includes('@'));
  const sender = from?.email.toLowerCase() === session().username ? undefined : from;
  const items: MenuItems = [
    { label: messages.reply, icon: Reply, onSelect: () => reply(original, 'reply') },
    { label: messages.replyAll, icon: ReplyAll, onSelect: () => reply(original, 'replyAll') },
    { label: messages.forward, icon: Forward, onSelect: () => reply(original, 'forward') },
    { label: messages.forwardAsAttachment, icon: Paperclip, onSelect: () => reply(original, 'forwardAsAttachment') },
    'separator',
    Object.values(message.bodyValues).some(({ isHtml }) => !isHtml) && {
      label: messages.fixedWidth,
      isChecked: hasFixedWidth(message),
      onSelect: () => toggleFixedWidth(message),
    },
    { label: messages.print, icon: Printer, onSelect: () => run(printMessages([message])) },
    { label: messages.showSource, icon: Code, onSelect: () => run(showSource(message)) },
    { label: messages.downloadMessage, icon: Download, onSelect: () => download(message) },
  ];
  if (sender) {
    items.push('separator', { label: messages.addContact, icon: UserPlus, onSelect: () => showOrAddContact(sender) });
    // As a rule, `*@example.org` would stand for the whole domain. The user's rules do not apply to a shared account.
    if (id !== null && mailAccount(accountId).isOwn && !/^[*.@]/.test(sender.email))
      items.push({ label: messages.block, icon: Ban, onSelect: () => run(block(sender.email, onJunk)) });
  }
  if (id !== null && mailAccount(accountId).isOwn)
    items.push({ label: text.organize.rules.fromMessage, icon: Funnel, onSelect: () => run(createRuleLike(id)) });
  return (
    <>
      <IconButton icon={Reply} label={messages.reply} class="not-on-phone" onClick={() => reply(original, 'reply')} />
      <Menu icon={Ellipsis} label={messages.actions} items={items} />
    </>
  );
}

async function block(address: string, onJunk?: () => Promise<void>): Promise<void> {
  // It acts on the open conversation, which may be another one after a round trip.
  if (onJunk) run(onJunk());
  const outcome = await blockSender(address);
  const [shown, channel] = [withoutBidiControls(address), 'block'];
  if (outcome === 'alreadyBlocked') {
    showToast(messages.alreadyBlocked(shown), { channel });
    return;
  }
  const { undo } = outcome;
  const confirmUndo = () => showToast(messages.unblocked(shown), { channel });
  showToast(messages.blocked(shown), { undo: () => undo().then(confirmUndo), channel });
}

function download({ accountId, blobId, subject }: Message): void {
  const name = nameFromSubject(subject) || text.common.mail;
  const href = downloadUrl(blobId, `${name}.eml`, 'message/rfc822', accountId);
  Object.assign(document.createElement('a'), { href, download: '' }).click();
}

function showSource(message: Message): Promise<unknown> {
  return openDialog(messages.source, () => <Source message={message} />, { isWide: true });
}

function Source({ message }: { message: Message }) {
  const { value, error, reload } = useLoad(() => downloadText(message, 'utf-8', SOURCE_BYTES_MAX));
  if (error !== undefined) return <ErrorState error={error} onRetry={reload} />;
  if (value === undefined) return <LoadingState />;
  return (
    <>
      {message.size > SOURCE_BYTES_MAX && <p class="notice">{messages.sourceIsCut(byteSize(SOURCE_BYTES_MAX))}</p>}
      <pre class="message-source" dir="ltr" tabIndex={0}>
        {value}
      </pre>
    </>
  );
}
