// The files of a message. They are downloads, except that raster images have a preview and messages open in place.
import { CalendarDays, Download, File, Mail } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { text } from '../text';
import { byteSize } from '../text/format';
import { openDialog } from '../ui/dialog';
import { run } from '../ui/toast';
import type { Part } from './message';
import { fileName, partUrl } from './part-url';
import { isCalendar, isMessage, isRaster } from './parts';

const messages = text.message.attachment;
/** A thumbnail is the whole file. */
const THUMBNAIL_BYTES_MAX = 5_000_000;

/** `opened` are the attached messages that are shown. */
export function Attachments(props: { files: Part[]; opened: Part[]; onToggle: (part: Part) => void }) {
  return (
    <ul class="message-files" aria-label={text.message.header.attachments}>
      {props.files.map((part) => (
        <li key={part.partId} class="message-file">
          {isMessage(part) || isRaster(part) ? (
            <>
              <button
                type="button"
                aria-expanded={isMessage(part) ? props.opened.some(({ partId }) => partId === part.partId) : undefined}
                onClick={() => (isMessage(part) ? props.onToggle(part) : run(preview(part)))}
              >
                <FileLabel part={part} />
              </button>
              <a class="icon-button" href={partUrl(part)} download aria-label={messages.download(fileName(part))}>
                <Download aria-hidden />
              </a>
            </>
          ) : (
            <a href={partUrl(part)} download>
              <FileLabel part={part} />
            </a>
          )}
        </li>
      ))}
    </ul>
  );
}

function FileLabel({ part }: { part: Part }) {
  const [isBroken, setBroken] = useState(false);
  const name = fileName(part);
  // The name is cut at its end, so the extension is repeated below it.
  const kind = /\.([a-z\d]{1,12})$/i.exec(name)?.[1]?.toUpperCase() ?? part.type;
  const Icon = isMessage(part) ? Mail : isCalendar(part) ? CalendarDays : File;
  return (
    <>
      <span class="message-file-icon">
        {isRaster(part) && part.size <= THUMBNAIL_BYTES_MAX && !isBroken ? (
          <img loading="lazy" src={partUrl(part)} alt="" onError={() => setBroken(true)} />
        ) : (
          <Icon aria-hidden />
        )}
      </span>
      <bdi class="truncate" title={name}>
        {name}
      </bdi>
      <span class="message-file-facts truncate">{`${kind} · ${byteSize(part.size)}`}</span>
    </>
  );
}

/** An image between the texts of a message. One that the browser cannot decode becomes a file. */
export function InlineImage({ part }: { part: Part }) {
  const [isBroken, setBroken] = useState(false);
  if (isBroken) return <Attachments files={[part]} opened={[]} onToggle={() => undefined} />;
  return (
    <button type="button" class="message-image" onClick={() => run(preview(part))}>
      <img loading="lazy" src={partUrl(part)} alt={messages.preview(fileName(part))} onError={() => setBroken(true)} />
    </button>
  );
}

function preview(part: Part): Promise<unknown> {
  const content = (
    <>
      <img class="message-image-preview" src={partUrl(part)} alt="" />
      <div class="dialog-buttons">
        <a class="button" href={partUrl(part)} download>
          <Download aria-hidden />
          {text.message.download}
        </a>
      </div>
    </>
  );
  return openDialog(fileName(part), () => content, { isWide: true });
}
