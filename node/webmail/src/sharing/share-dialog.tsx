// The dialog that shares a folder, an address book or a calendar. Each change takes effect at once.
import { Plus, X } from 'lucide-preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Id } from '../jmap/types';
import { text } from '../text';
import { describeError } from '../text/error';
import { Avatar } from '../ui/avatar';
import { Button, IconButton } from '../ui/button';
import { confirm, openDialog } from '../ui/dialog';
import { Select } from '../ui/select';
import { ErrorState, LoadingState } from '../ui/states';
import { useLoad } from '../ui/use-load';
import { loadGrants, setGrant, type Collection, type Grant } from './grants';
import { presetsOf, type CollectionType, type Preset } from './presets';
import { detailOf, EVERYONE, findPrincipals, nameOf, type Principal } from './principals';

const messages = text.sharing;
const SEARCH_DELAY_MS = 150;

type Change = (principalId: Id, name: string, preset?: Preset) => Promise<boolean>;

function presetNames(type: CollectionType): Partial<Record<Preset, string>> {
  return Object.fromEntries(presetsOf(type).map((preset) => [preset, messages.presets[preset]] as const));
}

export function share(collection: Collection): Promise<unknown> {
  return openDialog(messages.title(collection.name), (close) => <Sharing collection={collection} close={close} />);
}

function Sharing({ collection, close }: { collection: Collection; close: () => void }) {
  const { value: grants, error, reload } = useLoad(() => loadGrants(collection), '', [collection.type]);
  const [outcome, setOutcome] = useState<{ done?: string; error?: unknown }>({});
  const root = useRef<HTMLDivElement>(null);
  const change: Change = async (principalId, name, preset) => {
    try {
      await setGrant(collection, principalId, preset);
      setOutcome({ done: preset ? messages.granted[preset](name) : messages.revoked(name) });
      // The button that was pressed disappears.
      if (!preset) root.current?.querySelector('input')?.focus();
      return true;
    } catch (error) {
      setOutcome({ error });
      return false;
    }
  };
  const excluded = [collection.accountId, ...(grants ?? []).map(({ principalId }) => principalId)];
  return (
    <div ref={root} class="sharing">
      <Finder collection={collection} excluded={excluded} change={change} />
      <h3>{messages.whoHasAccess}</h3>
      {error !== undefined ? (
        <ErrorState error={error} onRetry={reload} />
      ) : !grants ? (
        <LoadingState />
      ) : grants.length === 0 ? (
        <p class="faint">{messages.nobody}</p>
      ) : (
        <ul aria-label={messages.whoHasAccess}>
          {grants.map((grant) => (
            <GrantRow key={grant.principalId} type={collection.type} grant={grant} change={change} />
          ))}
        </ul>
      )}
      <p class="faint sharing-hint">{messages.scope[collection.type]}</p>
      <p class="visually-hidden" role="status">
        {outcome.done}
      </p>
      {outcome.error !== undefined && (
        <p class="notice bad user-text" role="alert">
          {describeError(outcome.error)}
        </p>
      )}
      <div class="dialog-buttons">
        <Button kind="primary" onClick={() => close()}>
          {messages.done}
        </Button>
      </div>
    </div>
  );
}

function Who({ principal }: { principal: Principal | undefined }) {
  const [name, detail] = [nameOf(principal), detailOf(principal)];
  return (
    <>
      <Avatar name={name} email={principal?.email ?? name} />
      <span class="sharing-who">
        <bdi class="truncate">{name}</bdi>
        {detail && <bdi class="truncate faint">{detail}</bdi>}
      </span>
    </>
  );
}

function GrantRow({ type, grant, change }: { type: CollectionType; grant: Grant; change: Change }) {
  const { principalId, principal, preset } = grant;
  const name = nameOf(principal);
  const options = preset ? presetNames(type) : { custom: messages.custom, ...presetNames(type) };
  return (
    <li>
      <Who principal={principal} />
      <Select<Preset | 'custom'>
        label={messages.accessOf(name)}
        options={options}
        value={preset ?? 'custom'}
        onChange={(chosen) => void (chosen !== 'custom' && change(principalId, name, chosen))}
      />
      <IconButton icon={X} label={messages.revoke(name)} onClick={() => void change(principalId, name)} />
    </li>
  );
}

function Finder({ collection, excluded, change }: { collection: Collection; excluded: Id[]; change: Change }) {
  const [typed, setTyped] = useState('');
  const [searched, setSearched] = useState('');
  const [preset, setPreset] = useState<Preset>('read');
  const input = useRef<HTMLInputElement>(null);
  const meanings: Partial<Record<Preset, string>> = messages.meanings[collection.type];
  useEffect(() => {
    const timer = setTimeout(() => setSearched(typed.trim()), SEARCH_DELAY_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  const { value, error } = useLoad(async () => (searched ? findPrincipals(searched, excluded) : undefined), searched);
  // What an earlier text has found must not get access.
  const found = searched === typed.trim() ? value : undefined;
  const add = async (principal: Principal) => {
    const question = (preset === 'busy' ? messages.everyoneBusyQuestion : messages.everyoneQuestion)(collection.name);
    if (principal.id === EVERYONE && !(await confirm(messages.shareWithEveryone, question))) return;
    if (await change(principal.id, nameOf(principal), preset)) setTyped('');
    input.current?.focus();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const root = event.currentTarget as HTMLElement;
    const stops = [...root.querySelectorAll<HTMLElement>('input, li button')];
    const index = stops.findIndex((stop) => stop === event.target);
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (index >= 0 && step) stops[index + step]?.focus();
    else if (index === 0 && event.key === 'Enter' && found?.length === 1 && found[0]) void add(found[0]);
    else return;
    event.preventDefault();
  };
  return (
    <div class="sharing-finder" onKeyDown={onKeyDown}>
      <div>
        <input
          ref={input}
          value={typed}
          dir="auto"
          data-unsaved
          aria-label={messages.find}
          placeholder={messages.find}
          autocomplete="off"
          autocapitalize="none"
          autofocus
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
        <Select label={messages.newAccess} options={presetNames(collection.type)} value={preset} onChange={setPreset} />
      </div>
      <p class="faint sharing-hint">{meanings[preset]}</p>
      {found && found.length > 0 && (
        <ul aria-label={messages.matches}>
          {found.map((principal) => (
            <li key={principal.id}>
              <button type="button" onClick={() => void add(principal)}>
                <span class="visually-hidden">{messages.shareWith}</span>
                <Who principal={principal} />
                <Plus aria-hidden />
              </button>
            </li>
          ))}
        </ul>
      )}
      <p class={found?.length === 0 || error ? 'user-text' : 'visually-hidden'} role="status">
        {error ? describeError(error) : found && messages.found(found.length)}
      </p>
    </div>
  );
}
