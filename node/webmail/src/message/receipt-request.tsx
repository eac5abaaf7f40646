// The notice of a message that asks for a read receipt.
//
// Invariant: only a click on its button sends a receipt.
import { MailCheck } from 'lucide-preact';
import { useRef, useState } from 'preact/hooks';
import { session } from '../jmap/session';
import { lazyModule } from '../lazy-module';
import type { MailAccount } from '../store/accounts';
import { setKeyword } from '../store/email-writes';
import type { EmailState } from '../store/emails';
import { text } from '../text';
import { withoutBidiControls } from '../text/format';
import { formatList, isolate } from '../text/locale';
import { Button } from '../ui/button';
import { run, showToast } from '../ui/toast';
import { SENDER_CHECK, type Message } from './message';
import { ANSWERED, MDN, receiptRequestOf } from './receipts';

const messages = text.message.receipt;
const sending = lazyModule(() => import('./send-receipt'));

export function ReceiptRequest(props: { account: MailAccount; email: EmailState; message: Message }) {
  const { account, email, message } = props;
  const [isSending, setSending] = useState(false);
  const ref = useRef<HTMLDivElement>(null);
  const request = receiptRequestOf(message);
  if (!request || !mayAnswer(account, email, message)) return null;
  const answer = async (send?: () => Promise<void>) => {
    // The button that was pressed disappears.
    ref.current?.closest('article')?.focus({ preventScroll: true });
    await send?.();
    await setKeyword(account, [email.id], ANSWERED, true);
  };
  const send = async () => {
    setSending(true);
    try {
      const isSent = await (await sending.load()).sendReceipt(account, email.id, message);
      showToast(isSent ? messages.sent : messages.alreadyAnswered);
    } finally {
      setSending(false);
    }
  };
  const addresses = request.addresses.map((address) => isolate(withoutBidiControls(address)));
  return (
    <div ref={ref} class={`notice message-notice has-buttons ${request.goesElsewhere ? 'warning' : 'is-quiet'}`}>
      <MailCheck aria-hidden />
      <span class="user-text">
        {messages.request(formatList(addresses))} {request.goesElsewhere && messages.goesElsewhere}
      </span>
      <div>
        <Button kind="quiet" disabled={isSending} onClick={() => run(answer(send))}>
          {messages.send}
        </Button>
        <Button kind="quiet" disabled={isSending} onClick={() => run(answer())}>
          {messages.ignore}
        </Button>
      </div>
    </div>
  );
}

/** A receipt for spam or a forgery would confirm the address. One's own mail asks others. */
function mayAnswer(account: MailAccount, email: EmailState, message: Message): boolean {
  const roles = Object.keys(email.mailboxIds).map((id) => account.mailboxes.roleOf(id));
  return (
    MDN in (session().accounts[account.id]?.accountCapabilities ?? {}) &&
    account.may('maySetKeywords', email) &&
    !email.keywords[ANSWERED] &&
    !email.keywords.$draft &&
    message[SENDER_CHECK] !== 'failed' &&
    !roles.some((role) => role === 'junk' || role === 'sent') &&
    !message.from?.some((author) => author.email.toLowerCase() === account.name)
  );
}
