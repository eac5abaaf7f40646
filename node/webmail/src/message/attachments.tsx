// The files of a message. They open in the viewer, in place if they are messages, and are downloads otherwise.
import { CalendarDays, Download, File, FileText, Mail } from 'lucide-preact';
import { useContext, useState } from 'preact/hooks';
import { lazyModule } from '../lazy-module';
import { Highlighted, SearchTerms } from '../search';
import { text } from '../text';
import { byteSize } from '../text/format';
import { Button } from '../ui/button';
import { run } from '../ui/toast';
import { opensAsMessage, viewKindOf } from './file-types';
import type { Part } from './message';
import { fileName, nameFromSubject, partUrl } from './part-url';
import { isCalendar } from './parts';

const messages = text.message.attachment;
/** A thumbnail is the whole file. */
const THUMBNAIL_BYTES_MAX = 5_000_000;

const viewer = lazyModule(() => import('../viewer/viewer'));
const archiving = lazyModule(() => import('./download-all'));

/** Shows `part`, from which the user can go on to the others of `files`. */
export function view(files: Part[], part: Part): void {
  run(viewer.load().then(({ openViewer }) => openViewer(files.filter(viewKindOf), part)));
}

/** `opened` are the attached messages that are shown. */
export function Attachments(props: { files: Part[]; opened: Part[]; onOpen: (part: Part) => void }) {
  return (
    <ul class="message-files" aria-label={text.message.header.attachments}>
      {props.files.map((part) => {
        const [name, isOpen] = [fileName(part), props.opened.some(({ partId }) => partId === part.partId)];
        const link = { href: partUrl(part), download: name };
        return (
          <li key={part.partId} class="message-file">
            {opensAsMessage(part) || viewKindOf(part) ? (
              <>
                <button
                  type="button"
                  aria-expanded={opensAsMessage(part) ? isOpen : undefined}
                  onClick={() => props.onOpen(part)}
                >
                  <FileLabel part={part} />
                </button>
                <a class="icon-button" {...link} title={text.message.download} aria-label={messages.download(name)}>
                  <Download aria-hidden />
                </a>
              </>
            ) : (
              <a {...link}>
                <FileLabel part={part} />
              </a>
            )}
          </li>
        );
      })}
    </ul>
  );
}

function FileLabel({ part }: { part: Part }) {
  const [isBroken, setBroken] = useState(false);
  const [name, terms] = [fileName(part), useContext(SearchTerms)];
  // The name is cut at its end, so the extension is repeated below it.
  const kind = /\.([a-z\d]{1,12})$/i.exec(name)?.[1]?.toUpperCase() ?? part.type;
  const viewKind = viewKindOf(part);
  const Icon = opensAsMessage(part)
    ? Mail
    : isCalendar(part)
      ? CalendarDays
      : viewKind === 'pdf' || viewKind === 'text'
        ? FileText
        : File;
  return (
    <>
      <span class="message-file-icon">
        {viewKind === 'image' && part.size <= THUMBNAIL_BYTES_MAX && !isBroken ? (
          <img loading="lazy" src={partUrl(part)} alt="" onError={() => setBroken(true)} />
        ) : (
          <Icon aria-hidden />
        )}
      </span>
      <bdi class="truncate" title={name}>
        <Highlighted value={name} terms={terms?.fileName} />
      </bdi>
      <span class="message-file-facts truncate">{`${kind} · ${byteSize(part.size)}`}</span>
    </>
  );
}

/** An image between the texts of a message. One that the browser cannot decode becomes a file. */
export function InlineImage({ part, onOpen }: { part: Part; onOpen: (part: Part) => void }) {
  const [isBroken, setBroken] = useState(false);
  if (isBroken) return <Attachments files={[part]} opened={[]} onOpen={onOpen} />;
  return (
    <button type="button" class="message-image" onClick={() => onOpen(part)}>
      <img loading="lazy" src={partUrl(part)} alt={messages.preview(fileName(part))} onError={() => setBroken(true)} />
    </button>
  );
}

export function DownloadAll({ files, subject }: { files: Part[]; subject: string | null }) {
  // The number of the file that is being downloaded.
  const [number, setNumber] = useState(0);
  const download = async () => {
    if (number > 0) return;
    setNumber(1);
    try {
      const name = nameFromSubject(subject) || text.message.header.attachments;
      await (await archiving.load()).downloadAll(files, name, setNumber);
    } finally {
      setNumber(0);
    }
  };
  return (
    <Button kind="quiet" icon={Download} class="message-download-all" onClick={() => run(download())}>
      {number > 0 ? messages.downloading(number, files.length) : messages.downloadAll}
    </Button>
  );
}
