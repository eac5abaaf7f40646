// The button that leaves a mailing list.
import { useState } from 'preact/hooks';
import { parseMailto, sendMailto } from '../compose';
import { text } from '../text';
import { confirm } from '../ui/dialog';
import { run, showToast } from '../ui/toast';
import type { Message } from './message';
import { unsubscriptionOf } from './unsubscription';

export function Unsubscribe({ message }: { message: Message }) {
  const [isSent, setSent] = useState(false);
  const unsubscription = unsubscriptionOf(message, location.hostname);
  if (!unsubscription) return null;
  const { kind, url, target } = unsubscription;
  const control = { class: 'message-unsubscribe', title: text.message.unsubscribeAt(target) };
  const newTab = { target: '_blank', rel: 'noopener noreferrer' };
  const send = async () => {
    // The sender has chosen the address and the text, and the message goes out in the user's name (RFC 2369 5).
    const { subject, body } = parseMailto(url);
    const question = text.message.unsubscribeQuestion(target, `${subject} ${body}`.trim());
    if (!(await confirm(text.message.unsubscribe, question))) return;
    setSent(true);
    await sendMailto(url, [...(message.to ?? []), ...(message.cc ?? [])]).catch((error: unknown) => {
      setSent(false);
      throw error;
    });
    showToast(text.message.unsubscribed(target));
  };
  switch (kind) {
    case 'post':
      // A script may not connect to another site, and could not read its answer. A new tab shows it.
      return (
        <form method="post" action={url} {...newTab}>
          <button {...control} name="List-Unsubscribe" value="One-Click">
            {text.message.unsubscribe}
          </button>
        </form>
      );
    case 'mail':
      return (
        <button type="button" {...control} disabled={isSent} onClick={() => run(send())}>
          {text.message.unsubscribe}
        </button>
      );
    case 'link':
      return (
        <a {...control} href={url} {...newTab}>
          {text.message.unsubscribe}
        </a>
      );
  }
}
