// The attachments of a draft, with the state of their uploads.
import { CircleAlert, Paperclip, RotateCw, X } from 'lucide-preact';
import { downloadUrl } from '../jmap/blobs';
import { text } from '../text';
import { byteSize, withoutBidiControls } from '../text/format';
import { IconButton } from '../ui/button';
import { keepFocus, removeAttachment } from './commands';
import { usedAttachments, type Attachment } from './content';
import type { Draft } from './draft';

const messages = text.compose.attachments;

export function AttachmentList({ draft }: { draft: Draft }) {
  // An inline image is listed only until the server has it.
  const shown = usedAttachments(draft.content.value).filter(({ isInline, blobId }) => !isInline || !blobId);
  if (shown.length === 0) return null;
  return (
    <ul class="composer-files" aria-label={messages.list} onClickCapture={keepFocus}>
      {shown.map((attachment) => (
        <Item key={attachment.id} draft={draft} attachment={attachment} />
      ))}
    </ul>
  );
}

function Item({ draft, attachment }: { draft: Draft; attachment: Attachment }) {
  const { id, blobId, type, size } = attachment;
  const [name, share] = [withoutBidiControls(attachment.name), draft.uploads.progress.value.get(id)];
  const hasFailed = !blobId && share === undefined;
  return (
    <li class={hasFailed ? 'failed' : undefined}>
      {hasFailed ? <CircleAlert aria-hidden /> : <Paperclip aria-hidden />}
      <div>
        <div class="truncate">
          {blobId ? (
            <a href={downloadUrl(blobId, name, type)} download={name}>
              <bdi>{name}</bdi>
            </a>
          ) : (
            <bdi>{name}</bdi>
          )}
        </div>
        {hasFailed && <p role="alert">{draft.uploads.errors.get(id) ?? messages.missing}</p>}
      </div>
      {share !== undefined && <progress value={share} aria-label={messages.uploading(name)} />}
      <span class="faint">{byteSize(size)}</span>
      {hasFailed && draft.uploads.hasFile(id) && (
        <IconButton icon={RotateCw} label={messages.retry(name)} onClick={() => draft.uploads.start(id)} />
      )}
      <IconButton
        icon={X}
        label={(share === undefined ? messages.remove : messages.cancel)(name)}
        onClick={() => removeAttachment(draft, id)}
      />
    </li>
  );
}
