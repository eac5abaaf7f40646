// All that is below the header of a message: its text, its invitation, its files, and the messages that are attached.
import { ImageOff, Scissors } from 'lucide-preact';
import { useMemo, useState } from 'preact/hooks';
import { text } from '../text';
import { withoutBidiControls } from '../text/format';
import { Button } from '../ui/button';
import { ErrorState, LoadingState } from '../ui/states';
import { run } from '../ui/toast';
import { useLoad } from '../ui/use-load';
import { MessageActions } from './actions';
import { Attachments, InlineImage } from './attachments';
import { allowRemoteImages, showsRemoteImages } from './frame';
import { MessageHeader } from './header';
import { HtmlFrame } from './html-frame';
import { InvitationCard } from './invitation-card';
import { parseMessage, readWhole, type Message, type Part } from './message';
import { contentsOf } from './parts';
import { PlainText } from './plain-text';

const messages = text.message.body;
/** Each may need a frame. */
const FIRST_SECTIONS_MAX = 20;
/** What a forwarded message quotes is its point. */
const FORWARD_PREFIX = /^\s*(fwd?|wg|tr|rv|enc):/i;

export function MessageBody({ message }: { message: Message }) {
  const [whole, setWhole] = useState<Message>();
  const [opened, setOpened] = useState<Part[]>([]);
  const contents = useMemo(() => contentsOf(whole ?? message), [whole, message]);
  const sections = whole ? contents.sections : contents.sections.slice(0, FIRST_SECTIONS_MAX);
  const [isRemote, foldsQuotes] = [showsRemoteImages(message), !FORWARD_PREFIX.test(message.subject ?? '')];
  const toggle = (part: Part) => {
    const others = opened.filter(({ partId }) => partId !== part.partId);
    setOpened(others.length < opened.length ? others : [...opened, part]);
  };
  return (
    <div class="message-body">
      {contents.hasRemoteImages && !isRemote && (
        <p class="notice message-notice is-quiet">
          <ImageOff aria-hidden />
          <span>{messages.imagesBlocked}</span>
          <Button kind="quiet" onClick={() => allowRemoteImages(message)}>
            {messages.showImages}
          </Button>
        </p>
      )}
      {contents.isSimplified && <p class="notice message-notice is-quiet">{messages.isSimplified}</p>}
      {contents.invitation && <InvitationCard part={contents.invitation} />}
      {sections.map((section) =>
        section.kind === 'html' ? (
          <HtmlFrame
            key={[section.part.partId, isRemote, section.html.length].join()}
            html={section.html}
            options={{ embedded: contents.embedded, isRemote, foldsQuotes }}
          />
        ) : section.kind === 'text' ? (
          <PlainText key={section.part.partId} value={section.text} part={section.part} foldsQuotes={foldsQuotes} />
        ) : (
          <InlineImage key={section.part.partId} part={section.part} />
        ),
      )}
      {sections.length + contents.files.length === 0 && <p class="faint">{messages.empty}</p>}
      {(contents.isTruncated || sections.length < contents.sections.length) && (
        <p class="notice message-notice is-quiet">
          <Scissors aria-hidden />
          <span>{whole ? messages.isTooLong : messages.isCut}</span>
          {!whole && (
            <Button kind="quiet" onClick={() => run(readWhole(message).then(setWhole))}>
              {messages.showAll}
            </Button>
          )}
        </p>
      )}
      {contents.files.length > 0 && <Attachments files={contents.files} opened={opened} onToggle={toggle} />}
      {opened.map((part) => (
        <div key={part.partId} class="message message-attached">
          <AttachedMessage part={part} onClose={() => toggle(part)} />
        </div>
      ))}
    </div>
  );
}

function AttachedMessage({ part, onClose }: { part: Part; onClose: () => void }) {
  const { value: message, error, reload } = useLoad(() => parseMessage(part));
  if (!message) return error === undefined ? <LoadingState /> : <ErrorState error={error} onRetry={reload} />;
  return (
    <>
      <h3 class="user-text" dir="auto">
        {withoutBidiControls(message.subject ?? '').trim() || text.mail.list.noSubject}
      </h3>
      <MessageHeader message={message} onCollapse={onClose}>
        <MessageActions message={message} />
      </MessageHeader>
      <MessageBody message={message} />
    </>
  );
}
