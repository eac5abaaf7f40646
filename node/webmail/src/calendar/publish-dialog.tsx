// The dialog that publishes a calendar by secret links, and revokes them. Each change takes effect at once.
import { useRef, useState } from 'preact/hooks';
import { JmapError } from '../jmap/errors';
import { text } from '../text';
import { UserError } from '../text/error';
import { fullDate, withoutBidiControls } from '../text/format';
import { isolate } from '../text/locale';
import { Button } from '../ui/button';
import { confirm, openDialog } from '../ui/dialog';
import { Select } from '../ui/select';
import { calendarKey, LINKS, type Calendar } from './event';
import { calendars } from './store';
import { useTask } from './use-task';
import { change } from './writes';

const messages = text.calendar.publish;

export function publish(calendar: Calendar): Promise<unknown> {
  const title = messages.title(isolate(withoutBidiControls(calendar.name)));
  return openDialog(title, (close) => <Publishing calendar={calendar} close={close} />);
}

function Publishing({ calendar, close }: { calendar: Calendar; close: () => void }) {
  const { accountId, id } = calendar;
  const links = calendars.value.find((other) => calendarKey(other) === calendarKey(calendar))?.[LINKS] ?? [];
  const [kind, setKind] = useState<keyof typeof messages.kinds>('busy');
  const [created, setCreated] = useState<{ linkId: string; path: string }>();
  const [{ isBusy, start, problem }, root] = [useTask(), useRef<HTMLDivElement>(null)];
  const create = async () => {
    const args = { id, showsDetails: kind === 'details' };
    try {
      // Each call makes another link.
      setCreated(await change<{ linkId: string; path: string }>('Calendar/publish', accountId, args, false));
    } catch (error) {
      const isFull = error instanceof JmapError && error.type === 'overQuota';
      throw isFull ? new UserError(text.common.errors.tooManyEntries) : error;
    }
  };
  const revoke = async (linkId: string) => {
    if (!(await confirm(messages.revoke, messages.revokeQuestion))) return;
    await change('Calendar/unpublish', accountId, { id, linkId }).catch((error: unknown) => {
      if (!(error instanceof JmapError && error.type === 'notFound')) throw error;
    });
    if (created?.linkId === linkId) setCreated(undefined);
    // The button that was pressed disappears.
    root.current?.querySelector('select')?.focus();
  };
  return (
    <div ref={root} class="dialog-form">
      <p class="faint">{messages.advice}</p>
      <label class="field">
        {messages.shows}
        <Select options={messages.kinds} value={kind} onChange={setKind} />
      </label>
      <div class="calendar-buttons">
        <Button aria-disabled={isBusy} onClick={() => start(create)}>
          {messages.create}
        </Button>
      </div>
      {created && <NewLink key={created.linkId} url={location.origin + created.path} />}
      {problem}
      <h3>{messages.links}</h3>
      {links.length === 0 && <p class="faint">{messages.none}</p>}
      {links.map(({ id: linkId, showsDetails, createdAt, usedAt }) => (
        <div key={linkId} class="calendar-line">
          <div>
            <p>{showsDetails ? messages.kinds.details : messages.kinds.busy}</p>
            <p class="faint">
              {usedAt ? messages.used(fullDate(createdAt), fullDate(usedAt)) : messages.unused(fullDate(createdAt))}
            </p>
          </div>
          <Button onClick={() => start(() => revoke(linkId))}>{messages.revoke}</Button>
        </div>
      ))}
      <div class="dialog-buttons">
        <Button kind="primary" onClick={() => close()}>
          {text.sharing.done}
        </Button>
      </div>
    </div>
  );
}

function NewLink({ url }: { url: string }) {
  const [isCopied, setCopied] = useState(false);
  const field = useRef<HTMLInputElement>(null);
  const copy = () => {
    // If the browser refuses, the user can copy the selection.
    field.current?.select();
    navigator.clipboard.writeText(url).then(() => setCopied(true), console.error);
  };
  return (
    <div>
      <div class="calendar-line">
        <input ref={field} type="url" value={url} readOnly aria-label={messages.newLink} />
        <Button onClick={copy}>{messages.copy}</Button>
      </div>
      <p role="alert">{isCopied ? messages.copied : messages.shownOnce}</p>
    </div>
  );
}
