// The panel in which one draft is written. It stays mounted while it is minimised, and so keeps its cursor.
import { CircleAlert, Maximize2, Minimize2, Minus, Paperclip, Send, Trash2, Type, X } from 'lucide-preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { connection } from '../jmap/connection';
import { text } from '../text';
import { Button, IconButton } from '../ui/button';
import { keyName } from '../ui/shortcuts';
import { run } from '../ui/toast';
import { AttachmentList } from './attachment-list';
import { attach, close, discard, keepFocus, send, switchFormat } from './commands';
import { recipientsOf } from './content';
import { expanded } from './dock';
import type { Draft } from './draft';
import { HeaderFields } from './header-fields';
import { RichEditor, type EditorHandle, type InlineImages } from './rich-editor';
import { SendLater } from './send-later';
import { useFiles } from './use-files';

const messages = text.compose;

export function titleOf({ content }: Draft): string {
  return content.value.subject.trim() || messages.newMessage;
}

export function Composer({ draft, isShown }: { draft: Draft; isShown: boolean }) {
  const [panel, editor, titleId] = [useRef<HTMLDivElement>(null), useRef<EditorHandle>(null), useId()];
  const [isLarge, setIsLarge] = useState(false);
  const { isDragOver, handlers } = useFiles(draft, editor);
  const { isRich, body } = draft.content.value;
  useLayoutEffect(() => {
    const textarea = panel.current?.querySelector('textarea');
    // The answer goes above the signature and the quotation.
    textarea?.setSelectionRange(0, 0);
  }, [isRich]);
  useLayoutEffect(() => {
    if (!isShown) return;
    const hasRecipients = recipientsOf(draft.content.value).length > 0;
    panel.current?.querySelector<HTMLElement>(hasRecipients ? 'textarea, .rich-editor' : '[name=to]')?.focus();
  }, [isShown]);

  const onKeyDown = (event: KeyboardEvent) => {
    if (event.defaultPrevented || event.isComposing) return;
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) run(send(draft));
    else if (event.key === 'Escape') close(draft);
    else return;
    event.preventDefault();
  };
  return (
    <div
      ref={panel}
      class={isLarge ? 'composer large' : 'composer'}
      role="dialog"
      aria-labelledby={titleId}
      hidden={!isShown}
      tabIndex={-1}
      data-no-shortcuts
      onKeyDown={onKeyDown}
      {...handlers}
    >
      <div class="composer-title">
        <h2 id={titleId} class="truncate">
          <bdi>{titleOf(draft)}</bdi>
        </h2>
        <IconButton icon={Minus} label={messages.minimise} onClick={() => (expanded.value = undefined)} />
        <IconButton
          icon={isLarge ? Minimize2 : Maximize2}
          label={messages.enlarge}
          class="not-on-phone"
          aria-pressed={isLarge}
          onClick={() => setIsLarge(!isLarge)}
        />
        <IconButton icon={X} label={messages.close} shortcut="Escape" onClick={() => close(draft)} />
      </div>
      <Notices draft={draft} />
      <HeaderFields draft={draft} />
      {isRich ? (
        <RichEditor
          label={messages.body}
          html={body}
          images={imagesOf(draft)}
          handle={editor}
          onChange={(html) => draft.edit({ body: html })}
        />
      ) : (
        <textarea
          aria-label={messages.body}
          dir="auto"
          value={body}
          onInput={(event) => draft.edit({ body: event.currentTarget.value })}
        />
      )}
      <AttachmentList draft={draft} />
      <Actions draft={draft} />
      {isDragOver && <div class="composer-drop">{messages.attachments.drop}</div>}
    </div>
  );
}

function imagesOf(draft: Draft): InlineImages {
  return {
    urlOf: (source) => {
      const attachment = draft.content.value.attachments.find(({ id }) => source === `cid:${id}`);
      return attachment && draft.uploads.urlOf(attachment);
    },
    add: (file) => {
      const attachment = attach(draft, file, true);
      return attachment && `cid:${attachment.id}`;
    },
  };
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
          <Button kind="quiet" onClick={() => void draft.advance()}>
            {text.common.retry}
          </Button>
        </p>
      )}
    </div>
  );
}

function Actions({ draft }: { draft: Draft }) {
  const picker = useRef<HTMLInputElement>(null);
  const attachPicked = (input: HTMLInputElement) => {
    for (const file of input.files ?? []) attach(draft, file);
    input.value = '';
  };
  return (
    <div class="composer-actions">
      <Button kind="primary" icon={Send} title={keyName('Ctrl+Enter')} onClick={() => run(send(draft))}>
        {messages.sending.send}
      </Button>
      <SendLater onChoose={(time) => send(draft, time)} />
      <IconButton icon={Paperclip} label={messages.attachments.add} onClick={() => picker.current?.click()} />
      <input ref={picker} type="file" multiple hidden onChange={(event) => attachPicked(event.currentTarget)} />
      <IconButton
        icon={Type}
        label={messages.format.richText}
        aria-pressed={draft.content.value.isRich}
        onClick={() => run(switchFormat(draft))}
      />
      <SaveState draft={draft} />
      <IconButton icon={Trash2} label={messages.discard} onClick={() => discard(draft)} />
    </div>
  );
}

function SaveState({ draft }: { draft: Draft }) {
  const { saving, saved, onlyHere, nowhere } = messages.saving;
  const isStuck = draft.isDirty.value && (connection.value !== 'online' || draft.failure.value !== undefined);
  const warning = isStuck && (draft.isStored.value ? onlyHere : nowhere);
  // A screen reader announces only the warnings. The other states change at each pause.
  return (
    <span class="composer-state">
      <span role="status">{warning}</span>
      {!warning && !draft.isUntouched && (draft.isDirty.value || draft.uploads.isBusy ? saving : saved)}
    </span>
  );
}
