// The tab that shows how full the account is, and where its mail is.
import { FolderIcon } from '../mail/folder-icon';
import { mailAccount } from '../store/accounts';
import { mailboxName } from '../store/mailboxes';
import { useQuota } from '../store/quota';
import { text } from '../text';
import { byteSize } from '../text/format';
import { formatNumber } from '../text/locale';
import { Link } from '../ui/button';
import { ErrorState, LoadingState } from '../ui/states';

const messages = text.settings.storage;
const LARGE_QUERY = 'in:anywhere larger:2m';

export function StorageSettings() {
  const { value: quota, error, reload } = useQuota();
  if (error) return <ErrorState error={error} onRetry={reload} />;
  if (quota === undefined) return <LoadingState />;
  return (
    <>
      {quota ? (
        <>
          <p>{text.common.quota(byteSize(quota.used), byteSize(quota.hardLimit))}</p>
          <div
            class={quota.isNearlyFull ? 'settings-meter nearly-full' : 'settings-meter'}
            style={{ '--share': `${quota.share * 100}%` }}
          />
          <p class="faint">{messages.advice}</p>
        </>
      ) : (
        <p>{messages.unlimited}</p>
      )}
      <p>
        <Link to={{ view: 'search', query: LARGE_QUERY }}>{messages.findLarge}</Link>
      </p>
      <table class="settings-folders">
        <thead>
          <tr>
            <th scope="col">{messages.folder}</th>
            <th scope="col">{messages.messages}</th>
            <th scope="col">{messages.unread}</th>
          </tr>
        </thead>
        <tbody>
          {mailAccount().mailboxes.folders.value.map(({ mailbox, depth }) => (
            <tr key={mailbox.id}>
              <th scope="row" style={{ '--depth': depth }}>
                <Link to={{ view: 'mail', mailboxId: mailbox.id }}>
                  <FolderIcon mailbox={mailbox} />
                  <bdi class="truncate">{mailboxName(mailbox)}</bdi>
                </Link>
              </th>
              <td>{formatNumber(mailbox.totalEmails)}</td>
              <td class="faint">{formatNumber(mailbox.unreadEmails)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </>
  );
}
