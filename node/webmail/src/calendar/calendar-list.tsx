// The list of calendars, which shows and hides each, and has their commands.
import { Download, Ellipsis, Globe, Pencil, Plus, Rss, Settings, Share2, Trash2, Upload } from 'lucide-preact';
import { downloadUrl } from '../jmap/blobs';
import { call } from '../jmap/request';
import { accountId, CALENDARS, session } from '../jmap/session';
import type { Id } from '../jmap/types';
import { nameFromSubject } from '../message/part-url';
import { share } from '../sharing';
import { text } from '../text';
import { withoutBidiControls } from '../text/format';
import { isolate } from '../text/locale';
import { IconButton } from '../ui/button';
import { confirm } from '../ui/dialog';
import { Menu, type MenuItems } from '../ui/menu';
import { run, showToast } from '../ui/toast';
import { addCalendar, editCalendar } from './calendar-dialog';
import { calendarKey, FETCH, SOURCE_URL, type Calendar } from './event';
import { importFile } from './import-dialog';
import { publish } from './publish-dialog';
import { addressOfAccount } from './reads';
import { showSettings } from './settings-dialog';
import { calendars, colorOf, isShown, setShown, writableCalendars } from './store';
import { destroyCalendar } from './writes';

const messages = text.calendar.list;

export function CalendarList() {
  const accounts = [...new Set([accountId(), ...calendars.value.map((calendar) => calendar.accountId)])];
  return (
    <>
      {accounts.map((account) => (
        <div key={account}>
          {account === accountId() ? (
            <div class="calendar-line">
              <h2 class="truncate">{messages.title}</h2>
              <Menu icon={Plus} label={messages.add} items={additions} />
              <IconButton icon={Settings} label={text.calendar.settings.title} onClick={() => run(showSettings())} />
            </div>
          ) : (
            <h3 class="truncate faint" title={addressOfAccount(account)}>
              {addressOfAccount(account)}
            </h3>
          )}
          {calendars.value
            .filter((calendar) => calendar.accountId === account)
            .map((calendar) => (
              <Row key={calendarKey(calendar)} calendar={calendar} />
            ))}
        </div>
      ))}
    </>
  );
}

function additions(): MenuItems {
  const abilities = session().accounts[accountId()]?.accountCapabilities[CALENDARS];
  const [target] = writableCalendars();
  return [
    { label: messages.create, icon: Plus, onSelect: () => run(addCalendar(false)) },
    abilities?.['holdfast.invalid:maySubscribe'] === true && {
      label: messages.subscribe,
      icon: Rss,
      onSelect: () => run(addCalendar(true)),
    },
    target !== undefined && {
      label: text.calendar.import.title,
      icon: Upload,
      onSelect: () => run(importFile(writableCalendars(), target)),
    },
  ];
}

function Row({ calendar }: { calendar: Calendar }) {
  const [name, failure] = [withoutBidiControls(calendar.name), calendar[FETCH]?.error];
  return (
    <>
      <div class="calendar-line">
        <label class="check" title={name}>
          <input
            type="checkbox"
            style={{ accentColor: colorOf(calendar) }}
            checked={isShown(calendar)}
            onChange={(event) => run(setShown(calendar, event.currentTarget.checked))}
          />
          <bdi class="truncate">{name}</bdi>
        </label>
        <Menu icon={Ellipsis} label={messages.actionsOf(name)} items={() => commandsOf(calendar, name)} />
      </div>
      {failure && <p class="user-text calendar-bad">{messages.fetchFailed(failure)}</p>}
    </>
  );
}

function commandsOf(calendar: Calendar, name: string): MenuItems {
  const { id, myRights } = calendar;
  const isSubscription = calendar[SOURCE_URL] !== null;
  const [removal, question] = isSubscription
    ? [messages.unsubscribe, messages.unsubscribeQuestion]
    : [messages.delete, messages.deleteQuestion];
  const remove = async () => {
    if (await confirm(removal, question(isolate(name)))) await destroyCalendar(calendar);
  };
  return [
    { label: text.calendar.edit, icon: Pencil, onSelect: () => run(editCalendar(calendar)) },
    myRights.mayShare && {
      label: text.sharing.share,
      icon: Share2,
      onSelect: () => run(share({ type: 'Calendar', accountId: calendar.accountId, id, name })),
    },
    myRights.mayShare && { label: text.calendar.publish.action, icon: Globe, onSelect: () => run(publish(calendar)) },
    myRights.mayWriteAll && {
      label: text.calendar.import.title,
      icon: Upload,
      onSelect: () => run(importFile(writableCalendars(), calendar)),
    },
    { label: messages.export, icon: Download, onSelect: () => run(exportCalendar(calendar)) },
    myRights.mayDelete && 'separator',
    myRights.mayDelete && { label: removal, icon: Trash2, onSelect: () => run(remove()) },
  ];
}

async function exportCalendar(calendar: Calendar): Promise<void> {
  const args = { accountId: calendar.accountId, calendarId: calendar.id };
  const { blobId, count } = await call<{ blobId: Id; count: number }>('CalendarEvent/export', args);
  // The file is an upload of the user's own account.
  const href = downloadUrl(blobId, `${nameFromSubject(calendar.name) || text.calendar.title}.ics`, 'text/calendar');
  if (count === 0) showToast(messages.nothingToExport);
  else Object.assign(document.createElement('a'), { href, download: '' }).click();
}
