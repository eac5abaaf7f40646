// Says in the user's language what a read receipt reports.
import { MailCheck } from 'lucide-preact';
import { downloadText } from '../jmap/blobs';
import { text } from '../text';
import { withoutBidiControls } from '../text/format';
import { isolate } from '../text/locale';
import { useLoad } from '../ui/use-load';
import type { Part } from './message';
import { readReport } from './receipts';

const messages = text.message.receipt;
const REPORT_BYTES_MAX = 20_000;

export function ReceiptCard({ part }: { part: Part }) {
  const { value: report } = useLoad(() => downloadText(part, 'utf-8', REPORT_BYTES_MAX).then(readReport));
  return (
    <div class="message-invitation">
      <p class="message-invitation-kind">
        <MailCheck aria-hidden />
        {messages.title}
      </p>
      {report && (
        <p class="user-text">{messages.outcomes[report.outcome](isolate(withoutBidiControls(report.address)))}</p>
      )}
    </div>
  );
}
