// Prints messages with their headers, from one hidden frame that has the same sandbox and policy as those on the screen.
import { Fragment, render } from 'preact';
import { loadInvitation, type Invitation } from '../calendar/invitation';
import { delay } from '../jmap/connection';
import { ConnectionError } from '../jmap/errors';
import type { Address } from '../jmap/types';
import { text } from '../text';
import { byteSize, displayName, fullDate, withoutBidiControls } from '../text/format';
import { formatList, isolate } from '../text/locale';
import { hasFixedWidth } from './fixed-width';
import { frameSource, openFrame, SANDBOX } from './frame';
import { Field } from './header';
import { CONTENT_CSS, prepareHtml, type HtmlOptions } from './html-content';
import { ADDRESS_FIELDS, readWhole, SENDER_CHECK, type Message } from './message';
import { fileName, partUrl } from './part-url';
import { contentsOf, type Contents } from './parts';
import { PlainText } from './plain-text';
import { protectionOf } from './protection';
import { showsRemoteImages } from './remote-images';
import { unpacked } from './use-contents';

const IMAGES_TIMEOUT_MS = 10_000;

const PRINT_CSS = `
body { margin: 0; font: 10.5pt/1.45 system-ui, sans-serif; overflow-wrap: anywhere }
h1 { margin: 0; font-size: 14pt }
h2 { font-size: inherit }
dl { display: grid; grid-template-columns: auto 1fr; gap: 0 1em; margin: 1.2em 0; padding-top: .8em; border-top: 1px solid #999; break-inside: avoid; break-after: avoid }
dt { color: #555; white-space: nowrap }
dd { margin: 0 }
p { margin: .6em 0; white-space: pre-wrap; unicode-bidi: plaintext }
blockquote { margin: 0; padding-inline-start: .75em; border-inline-start: 2px solid #bbb }
img { max-width: 100% }
.fixed-width .message-text { font: 9.5pt/1.4 ui-monospace, monospace }
.html { contain: layout; overflow-y: clip; overflow-wrap: break-word }`;

/** A message with all that has to be loaded for it. */
interface Printed {
  message: Message;
  contents: Contents;
  invitation?: Invitation;
}

/** It stays until the next one, since some browsers return from `print()` before they have printed. */
let lastFrame: HTMLIFrameElement | undefined;

export async function printMessages(truncated: Message[]): Promise<void> {
  const printed: Printed[] = [];
  for (const message of truncated) printed.push(await load(await readWhole(message)));
  const messages = printed.map(({ message }) => message);
  // The policy is one for all messages, so the user must have asked for the images of each.
  const withHtml = messages.filter(({ bodyValues }) => Object.values(bodyValues).some(({ isHtml }) => isHtml));
  const isRemote = withHtml.length > 0 && withHtml.every(showsRemoteImages);

  lastFrame?.remove();
  const frame = (lastFrame = document.createElement('iframe'));
  // `print()` counts as a modal dialog.
  frame.setAttribute('sandbox', `${SANDBOX} allow-modals`);
  Object.assign(frame, { className: 'message-print', title: text.message.print, tabIndex: -1, ariaHidden: 'true' });
  Object.assign(frame, frameSource(isRemote));
  await new Promise((resolve) => document.body.appendChild(frame).addEventListener('load', resolve));
  const inner = openFrame(frame, PRINT_CSS);
  if (!inner) throw new ConnectionError();

  Object.assign(inner.documentElement, { lang: document.documentElement.lang, dir: document.dir });
  inner.title = withoutBidiControls(messages[0]?.subject ?? '') || text.mail.list.noSubject;
  render(
    <>
      <h1 dir="auto">{inner.title}</h1>
      {printed.map((one) => (
        <PrintedMessage key={one.message.blobId} {...one} isRemote={isRemote} />
      ))}
    </>,
    inner.body,
  );
  const roots = [inner, ...[...inner.querySelectorAll('.html > div')].flatMap((host) => host.shadowRoot ?? [])];
  const images = roots.flatMap((root: ParentNode) => [...root.querySelectorAll('img')]);
  await Promise.race([Promise.allSettled(images.map((image) => image.decode())), delay(IMAGES_TIMEOUT_MS)]);
  frame.contentWindow?.print();
}

async function load(message: Message): Promise<Printed> {
  const contents = await unpacked(contentsOf(message));
  // An invitation that cannot be read is still among the attachments.
  const invitation = contents.invitation && (await loadInvitation(contents.invitation).catch(() => undefined));
  return { message, contents, invitation };
}

function PrintedMessage({ message, contents, invitation, isRemote }: Printed & { isRemote: boolean }) {
  const { sections, files, embedded, isTruncated } = contents;
  const [{ header }, protection] = [text.message, protectionOf(message, contents)];
  return (
    <article class={hasFixedWidth(message) ? 'fixed-width' : undefined}>
      <dl>
        {ADDRESS_FIELDS.map((field) => (
          <Field key={field} name={header.fields[field]}>
            {message[field]?.map(addressLine).join(', ')}
          </Field>
        ))}
        <Field name={header.date}>{fullDate(message.sentAt ?? message.receivedAt ?? '')}</Field>
        <Field name={header.attachments}>
          {formatList(
            files.map((part) => `${fileName(part)} (${byteSize(part.size)})`),
            'plain',
          )}
        </Field>
      </dl>
      {message[SENDER_CHECK] === 'failed' && <h2>{text.message.sender.failed}</h2>}
      {protection && <p>{text.message.protection[protection]}</p>}
      {invitation && <PrintedInvitation invitation={invitation} />}
      {sections.map((section) => (
        <Fragment key={section.part.partId}>
          {section.kind === 'text' && <PlainText value={section.text} part={section.part} />}
          {section.kind === 'image' && <img src={partUrl(section.part)} alt={fileName(section.part)} />}
          {section.kind === 'html' && (
            <PrintedHtml html={section.html} options={{ embedded, isRemote, foldsQuotes: false }} />
          )}
        </Fragment>
      ))}
      {isTruncated && <h2>{text.message.body.isTooLong}</h2>}
    </article>
  );
}

function PrintedInvitation({ invitation }: { invitation: Invitation }) {
  const { kind, title, when, repeats, place, organizer, attendees, description } = invitation;
  const messages = text.message.invitation;
  return (
    <>
      <dl>
        <Field name={messages.kinds[kind]}>{title}</Field>
        <Field name={messages.when}>{when}</Field>
        <Field name={messages.repeats}>{repeats}</Field>
        <Field name={messages.where}>{place}</Field>
        <Field name={messages.organizer}>{organizer && addressLine(organizer)}</Field>
        <Field name={messages.attendees}>{formatList(attendees.map(addressLine), 'plain')}</Field>
      </dl>
      {description && <PlainText value={description} />}
    </>
  );
}

function addressLine(address: Address): string {
  const [name, email] = [displayName(address), withoutBidiControls(address.email)];
  return name === email ? email : `${isolate(name)} <${email}>`;
}

/** A frame would be cut at the end of a page. A shadow root is not, and it also keeps the message's styles to itself. */
function PrintedHtml({ html, options }: { html: string; options: HtmlOptions }) {
  const fill = (host: HTMLDivElement | null) => {
    if (!host || host.shadowRoot) return;
    const style = Object.assign(host.ownerDocument.createElement('style'), { textContent: CONTENT_CSS });
    host.attachShadow({ mode: 'open' }).append(style, host.ownerDocument.importNode(prepareHtml(html, options), true));
  };
  return (
    <div class="html" dir="ltr">
      <div ref={fill} />
    </div>
  );
}
