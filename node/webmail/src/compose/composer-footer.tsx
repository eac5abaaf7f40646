// The part of a composer that is always in sight: its notices, its attachments and its buttons.
import {
  CircleAlert,
  Ellipsis,
  FilePlus,
  LayoutTemplate,
  MailCheck,
  Paperclip,
  Send,
  Trash2,
  Type,
  X,
} from 'lucide-preact';
import { useRef } from 'preact/hooks';
import { signInUrl } from '../account';
import { connection } from '../jmap/connection';
import { isOwnDevice } from '../own-device';
import { text } from '../text';
import { Button, IconButton } from '../ui/button';
import { Menu, type MenuItems } from '../ui/menu';
import { keyName } from '../ui/shortcuts';
import { run } from '../ui/toast';
import { AttachmentList } from './attachment-list';
import { attach, discard, keepFocus, send, switchFormat } from './commands';
import type { Draft } from './draft';
import { SendLater } from './send-later';
import { editTemplate, insertTemplate, saveAsTemplate, saveTemplateChanges } from './template-commands';
import { pickTemplate } from './template-picker';

const messages = text.compose;

interface Props {
  draft: Draft;
  /** Puts a body in the draft's format at the cursor. */
  onInsert: (body: string) => void;
}

/** What the first button does. */
export function finish(draft: Draft): void {
  run(draft.content.value.templateId ? saveTemplateChanges(draft) : send(draft));
}

export function ComposerFooter({ draft, onInsert }: Props) {
  return (
    <div class="composer-footer">
      <AttachmentList draft={draft} />
      {draft.content.value.wantsReceipt && (
        <p class="composer-receipt" onClickCapture={keepFocus}>
          <MailCheck aria-hidden />
          <span>{messages.receipt.isRequested}</span>
          <IconButton icon={X} label={messages.receipt.withdraw} onClick={() => draft.edit({ wantsReceipt: false })} />
        </p>
      )}
      <Notices draft={draft} />
      <Actions draft={draft} onInsert={onInsert} />
    </div>
  );
}

function Notices({ draft }: { draft: Draft }) {
  const [notice, failure] = [draft.notice.value, draft.failure.value];
  return (
    <div class="composer-notices" role="alert" onClickCapture={keepFocus}>
      {notice && (
        <p class="notice bad">
          <CircleAlert aria-hidden />
          <span class="user-text">{notice}</span>
          <IconButton icon={X} label={text.common.close} onClick={() => (draft.notice.value = undefined)} />
        </p>
      )}
      {failure && !notice && (
        <p class="notice warning">
          <CircleAlert aria-hidden />
          <span class="user-text">{messages.saving.failed(failure)}</span>
          {connection.value === 'signedOut' ? (
            <a class="button quiet" href={signInUrl()}>
              {text.common.signIn}
            </a>
          ) : (
            <Button kind="quiet" onClick={() => void draft.advance()}>
              {text.common.retry}
            </Button>
          )}
        </p>
      )}
    </div>
  );
}

function Actions({ draft, onInsert }: Props) {
  const [picker, { isRich, wantsReceipt = false, templateId }] = [useRef<HTMLInputElement>(null), draft.content.value];
  const attachPicked = (input: HTMLInputElement) => {
    for (const file of input.files ?? []) attach(draft, file);
    input.value = '';
  };
  const chooseTemplate = async () => {
    const choice = await pickTemplate();
    if (choice?.action === 'edit') editTemplate(choice.id);
    else if (choice) await insertTemplate(draft, choice.id, onInsert);
  };
  const options: MenuItems = [
    { label: messages.templates.insert, icon: LayoutTemplate, onSelect: () => run(chooseTemplate()) },
    !templateId && { label: messages.templates.save, icon: FilePlus, onSelect: () => run(saveAsTemplate(draft)) },
    'separator',
    {
      label: messages.receipt.request,
      isChecked: wantsReceipt,
      onSelect: () => draft.edit({ wantsReceipt: !wantsReceipt }),
    },
  ];
  return (
    <div class="composer-actions">
      <Button
        kind="primary"
        icon={templateId ? undefined : Send}
        title={keyName('Ctrl+Enter')}
        onClick={() => finish(draft)}
      >
        {templateId ? messages.templates.saveChanges : messages.sending.send}
      </Button>
      {!templateId && <SendLater onChoose={(time) => send(draft, time)} />}
      <IconButton icon={Paperclip} label={messages.attachments.add} onClick={() => picker.current?.click()} />
      <input ref={picker} type="file" multiple hidden onChange={(event) => attachPicked(event.currentTarget)} />
      <IconButton
        icon={Type}
        label={messages.format.richText}
        aria-pressed={isRich}
        onClick={() => run(switchFormat(draft))}
      />
      <Menu icon={Ellipsis} label={messages.moreOptions} items={options} />
      <SaveState draft={draft} />
      <IconButton icon={Trash2} label={messages.discard} onClick={() => discard(draft)} />
    </div>
  );
}

function SaveState({ draft }: { draft: Draft }) {
  const { saving, saved, onlyHere, onlyInTab, nowhere } = messages.saving;
  const isStuck = draft.isDirty.value && (connection.value !== 'online' || draft.failure.value !== undefined);
  const warning = isStuck && (!draft.isStored.value ? nowhere : isOwnDevice.value ? onlyHere : onlyInTab);
  // A screen reader announces only the warnings. The other states change at each pause.
  return (
    <span class={warning ? 'composer-state has-warning' : 'composer-state'}>
      <span role="status">{warning}</span>
      {!warning && !draft.isUntouched && (draft.isDirty.value || draft.uploads.isBusy ? saving : saved)}
    </span>
  );
}
