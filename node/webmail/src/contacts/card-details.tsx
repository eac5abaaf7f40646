// Shows what a card says.
import { MailSearch } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { compose } from '../compose';
import { downloadUrl } from '../jmap/blobs';
import type { Id } from '../jmap/types';
import { navigate } from '../router';
import { text } from '../text';
import { fullDate, withoutBidiControls } from '../text/format';
import { formatList } from '../text/locale';
import { IconButton, Link } from '../ui/button';
import {
  addressesOf,
  byPreference,
  dateText,
  kindOf,
  postalText,
  titleOf,
  valuesOf,
  type Card,
  type Labelled,
} from './card';
import { CardAvatar, CardSummary } from './card-list';
import { isGroup } from './group';
import { referenceTo } from './store';

const { fields, ...messages } = text.contacts;

/** `groups` are those that have the card as a member. */
export function CardDetails(props: { account: Id; card: Card; members: Card[]; groups: Card[] }) {
  const { account, card, members, groups } = props;
  const title = titleOf(card);
  const roles = [
    ...valuesOf(card.titles).map(({ name }) => name),
    ...valuesOf(card.organizations).flatMap(({ name, units = [] }) => [name, ...units.map((unit) => unit.name)]),
  ].filter((role) => role && role !== title);
  const birthdays = valuesOf(card.anniversaries).filter(({ kind }) => kind === 'birth');
  const written = (value: string) => <bdi>{value}</bdi>;
  const linkTo = ({ id }: Card) => ({ view: 'contacts', cardId: referenceTo(account, id) }) as const;
  return (
    <div class="scroller contacts-card" tabIndex={0}>
      <header>
        <Photo account={account} card={card} />
        <div class="user-text">
          <h2>{written(title || messages.unnamed)}</h2>
          <p class="faint">{written(isGroup(card) ? messages.group : roles.join(' · '))}</p>
        </div>
      </header>
      <dl>
        <Field name={fields.emails} values={emailValues(card)} />
        <Field name={fields.phones} values={byPreference(card.phones).map(phoneValue)} />
        <Field
          name={fields.addresses}
          values={byPreference(card.addresses).map(
            (address) => postalText(address) && [written(postalText(address)), kindChip(address)],
          )}
        />
        <Field name={fields.nickname} values={valuesOf(card.nicknames).map(({ name }) => written(name))} />
        <Field name={fields.birthday} values={birthdays.map(({ date }) => dateText(date))} />
        <Field name={fields.links} values={valuesOf(card.links).map(({ uri }) => linkValue(uri))} />
        <Field name={fields.note} values={valuesOf(card.notes).map(({ note }) => written(note))} />
        <Field
          name={fields.keywords}
          values={[card.keywords && written(formatList(Object.keys(card.keywords), 'plain'))]}
        />
        <Field
          name={messages.groups.title}
          values={groups.map((group) => (
            <Link to={linkTo(group)}>{written(titleOf(group) || messages.unnamed)}</Link>
          ))}
        />
        <Field
          name={messages.members}
          values={members.map((member) => (
            <Link to={linkTo(member)} class="contacts-member">
              <CardSummary card={member} />
            </Link>
          ))}
        />
      </dl>
      {isGroup(card) && members.length === 0 && <p class="faint">{messages.groups.empty}</p>}
      {card['holdfast.invalid:origins']?.map(({ source, file, importedAt }) => (
        <p class="contacts-origin faint user-text">
          {messages.origin(withoutBidiControls(source), withoutBidiControls(file), fullDate(importedAt))}
        </p>
      ))}
    </div>
  );
}

/** Only a photo within the card is shown. One at a web address would tell that server who looks at the card. */
function Photo({ account, card }: { account: Id; card: Card }) {
  const [brokenId, setBrokenId] = useState<Id>();
  const { blobId, mediaType } = valuesOf(card.media).find((media) => media.kind === 'photo' && media.blobId) ?? {};
  if (!blobId || blobId === brokenId) return <CardAvatar card={card} />;
  const url = downloadUrl(blobId, 'photo', mediaType ?? 'image/jpeg', account);
  return <img class="contacts-photo" src={url} alt="" onError={() => setBrokenId(blobId)} />;
}

function Field({ name, values }: { name: string; values: ComponentChildren[] }) {
  if (!values.some(Boolean)) return null;
  return (
    <div>
      <dt>{name}</dt>
      {values.map((value) => value && <dd>{value}</dd>)}
    </div>
  );
}

function kindChip(entry: Labelled) {
  const label = entry.label ?? (kindOf(entry) && messages.kinds[kindOf(entry)]);
  return label && <bdi class="chip plain truncate">{label}</bdi>;
}

function emailValues(card: Card): ComponentChildren[] {
  const entries = byPreference(card.emails);
  return addressesOf(card).map((address, index) => (
    <>
      <button type="button" class="contacts-link" onClick={() => compose({ to: [address] })}>
        <bdi>{withoutBidiControls(address.email)}</bdi>
      </button>
      {kindChip(entries[index] ?? {})}
      <IconButton
        icon={MailSearch}
        label={messages.mailFrom(address.email)}
        onClick={() => navigate({ view: 'search', query: `from:"${address.email.replaceAll('"', '')}"` })}
      />
    </>
  ));
}

function phoneValue(phone: Labelled & { number: string }): ComponentChildren {
  const number = phone.number.replace(/^tel:/i, '');
  // In "+49 (0) 30 1234", the zero is not dialled.
  const dialled = number.replace(/^(\+\d+\s*)\(0\)/, '$1').replace(/[\s()./-]/g, '');
  const shown = <bdi dir="ltr">{number}</bdi>;
  return [/^\+?\d+$/.test(dialled) ? <a href={`tel:${dialled}`}>{shown}</a> : shown, kindChip(phone)];
}

function linkValue(uri: string): ComponentChildren {
  const shown = <bdi>{withoutBidiControls(uri)}</bdi>;
  if (!/^https?:\/\//i.test(uri)) return shown;
  return (
    <a href={uri} target="_blank" rel="noopener noreferrer">
      {shown}
    </a>
  );
}
