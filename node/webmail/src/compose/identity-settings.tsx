// The tab of the settings with the name, the Reply-To, the Bcc and the signature of each identity.
import { Plus } from 'lucide-preact';
import { useId, useState } from 'preact/hooks';
import { checked, JmapError } from '../jmap/errors';
import { call } from '../jmap/request';
import type { Address, Patch, SetResponse } from '../jmap/types';
import { text } from '../text';
import { describeError, UserError } from '../text/error';
import { Button } from '../ui/button';
import { confirm, prompt } from '../ui/dialog';
import { ErrorState, LoadingState } from '../ui/states';
import { run, showToast } from '../ui/toast';
import { useLoad } from '../ui/use-load';
import { formatAddress, isValidEmail, parseAddresses } from './addresses';
import { clean, forMessage, htmlToText } from './clean-html';
import { identities, loadIdentities, type Identity } from './identities';
import { textToHtml } from './plain-text';
import { RichEditor } from './rich-editor';
import { fitSignature } from './signature-pictures';

const messages = text.compose.identities;
/** An identity may have 300 KiB, or 128 KiB until an upgrade from 0.26 is finished. The rest is for its other fields. */
const SIGNATURE_LENGTHS_MAX = [280_000, 110_000];

export function IdentitySettings() {
  // The forms start from the server's values, not from those that the browser has kept.
  const { value, error, reload } = useLoad(() => loadIdentities().then(() => true));
  if (error !== undefined) return <ErrorState error={error} onRetry={reload} />;
  if (!value) return <LoadingState />;
  return (
    <div class="identities">
      <p class="faint">{identities().value.length > 0 ? messages.explanation : text.compose.noIdentity}</p>
      {identities().value.map((identity) => (
        <IdentityForm key={identity.id} identity={identity} />
      ))}
      <Button icon={Plus} onClick={() => run(add())}>
        {messages.add}
      </Button>
    </div>
  );
}

/** The server lists the account's own addresses. One with a send-as right, or a `+detail`, has to be added. */
async function add(): Promise<void> {
  const email = await prompt(messages.add, messages.address);
  if (!email) return;
  if (!isValidEmail(email)) throw new UserError(text.compose.sending.badAddress(email));
  const create = { new: { email, name: identities().value[0]?.name ?? '' } };
  const response = await call<SetResponse>('Identity/set', { create }, { retry: false });
  if (response.notCreated?.new?.type === 'forbiddenFrom') throw new UserError(messages.forbidden(email));
  checked(response);
  await loadIdentities();
}

async function remove({ id, email }: Identity): Promise<void> {
  if (!(await confirm(text.common.delete, messages.deleteQuestion(email)))) return;
  checked(await call<SetResponse>('Identity/set', { destroy: [id] }, { retry: false }));
  await loadIdentities();
}

interface Changes {
  name?: string;
  replyTo?: string;
  bcc?: string;
  signature?: string;
}

/** An empty field gives `null`. */
function checkedAddresses(typed: string): Address[] | null {
  const addresses = parseAddresses(typed);
  const invalid = addresses.find(({ email }) => !isValidEmail(email));
  if (invalid) throw new UserError(text.compose.sending.badAddress(invalid.email));
  return addresses.length > 0 ? addresses : null;
}

async function save({ id }: Identity, { name, replyTo, bcc, signature }: Changes): Promise<void> {
  const patch: Patch = { name: name?.trim() };
  if (replyTo !== undefined) patch.replyTo = checkedAddresses(replyTo);
  if (bcc !== undefined) patch.bcc = checkedAddresses(bcc);
  const update = async (more: Patch) =>
    checked(await call<SetResponse>('Identity/set', { update: { [id]: { ...patch, ...more } } }));
  await (signature === undefined ? update({}) : saveSignature(signature, update));
  await loadIdentities();
}

/** Its pictures are made smaller if they do not fit. */
async function saveSignature(signature: string, update: (patch: Patch) => Promise<unknown>): Promise<void> {
  const textSignature = htmlToText(signature);
  const html = textSignature || clean(signature).querySelector('img') ? forMessage(signature) : '';
  for (const lengthMax of SIGNATURE_LENGTHS_MAX) {
    try {
      await update({ textSignature, htmlSignature: await fitSignature(html, lengthMax) });
      return;
    } catch (error) {
      if (!(error instanceof JmapError && error.type === 'tooLarge')) throw error;
    }
  }
  throw new UserError(text.editor.signatureTooLarge);
}

function IdentityForm({ identity }: { identity: Identity }) {
  const [changes, setChanges] = useState<Changes>({});
  const [problem, setProblem] = useState<string>();
  const titleId = useId();
  const change = (added: Changes) => setChanges((old) => ({ ...old, ...added }));
  const submit = (event: Event) => {
    event.preventDefault();
    setProblem(undefined);
    save(identity, changes).then(
      () => showToast(messages.saved),
      (error: unknown) => setProblem(describeError(error)),
    );
  };
  return (
    <form aria-labelledby={titleId} onSubmit={submit}>
      <h2 id={titleId} class="user-text">
        {identity.email}
      </h2>
      <label class="field">
        {messages.name}
        <input
          dir="auto"
          autocomplete="name"
          value={changes.name ?? identity.name}
          onInput={(event) => change({ name: event.currentTarget.value })}
        />
      </label>
      <label class="field">
        {messages.replyTo}
        <input
          inputMode="email"
          autocapitalize="off"
          placeholder={messages.replyToHint}
          value={changes.replyTo ?? identity.replyTo?.map(formatAddress).join(', ') ?? ''}
          onInput={(event) => change({ replyTo: event.currentTarget.value })}
        />
      </label>
      <label class="field">
        {messages.bcc}
        <input
          inputMode="email"
          autocapitalize="off"
          placeholder={messages.bccHint}
          value={changes.bcc ?? identity.bcc?.map(formatAddress).join(', ') ?? ''}
          onInput={(event) => change({ bcc: event.currentTarget.value })}
        />
      </label>
      <div class="field">
        {messages.signature}
        <div class="identity-signature">
          <RichEditor
            label={messages.signature}
            html={changes.signature ?? (identity.htmlSignature || textToHtml(identity.textSignature))}
            onChange={(signature) => change({ signature })}
          />
        </div>
      </div>
      <div>
        <div class="identity-buttons">
          <Button kind="primary" type="submit">
            {text.common.save}
          </Button>
          {identity.mayDelete && <Button onClick={() => run(remove(identity))}>{text.common.delete}</Button>}
        </div>
        <p class="compose-problem user-text" role="alert">
          {problem}
        </p>
      </div>
    </form>
  );
}
