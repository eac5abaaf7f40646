// The panel in which one draft is written. It stays mounted while it is minimised, and so keeps its cursor and its undo.
import { ExternalLink, Maximize2, Minimize2, Minus, PictureInPicture2, X } from 'lucide-preact';
import type { RefObject } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';
import { text } from '../text';
import { IconButton } from '../ui/button';
import { isComposing } from '../ui/ime';
import { keyOf } from '../ui/keys';
import { screen } from '../ui/screen';
import { useBackToClose } from '../ui/use-back';
import { attach, close } from './commands';
import { ComposerFooter, finish } from './composer-footer';
import { recipientsOf } from './content';
import { cursorIn, setCursor } from './cursor';
import type { Draft } from './draft';
import { HeaderFields } from './header-fields';
import { choicesOf, focusRequest, minimise, moveToDock, setLarge } from './placement';
import { popOut } from './pop-out';
import { reveal } from './reveal';
import { RichEditor, type EditorHandle, type InlineImages } from './rich-editor';
import { useFiles } from './use-files';
import { useVisibleArea } from './use-visible-area';

const messages = text.compose;

const BODY = 'textarea, .rich-editor';

/** `whole` is all of a window. */
type Place = 'inline' | 'docked' | 'whole';

export function titleOf({ content }: Draft): string {
  const subject = content.value.subject.trim();
  if (content.value.templateId) return messages.templates.editTitle(subject || text.mail.list.noSubject);
  return subject || messages.newMessage;
}

export function Composer({ draft, place, isShown = true }: { draft: Draft; place: Place; isShown?: boolean }) {
  const [panel, editor, titleId] = [useRef<HTMLDivElement>(null), useRef<EditorHandle>(null), useId()];
  const { isDragOver, handlers } = useFiles(draft, editor);
  const { isRich, body } = draft.content.value;
  const fillsPhone = isShown && place === 'docked' && screen.isPhone.value;
  useBackToClose(() => close(draft), fillsPhone);
  useVisibleArea(panel, fillsPhone);
  useLayoutEffect(() => {
    const textarea = panel.current?.querySelector('textarea');
    // The answer goes above the signature and the quotation.
    textarea?.setSelectionRange(0, 0);
  }, [isRich]);
  const onFocusOut = useFocus(draft, panel, place, isShown);

  const onKeyDown = (event: KeyboardEvent) => {
    if (event.defaultPrevented || isComposing(event)) return;
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) finish(draft);
    else if (event.key === 'Escape') close(draft);
    // The browser would offer to save the page.
    else if (keyOf(event) === 'Ctrl+s') void draft.advance();
    else return;
    event.preventDefault();
  };
  const insert = (added: string) => {
    const textarea = panel.current?.querySelector('textarea');
    editor.current?.insertHtml(added);
    if (!textarea) return;
    textarea.focus();
    textarea.setRangeText(added, textarea.selectionStart, textarea.selectionEnd, 'end');
    draft.edit({ body: textarea.value });
  };
  return (
    <div
      ref={panel}
      class={`composer ${place === 'docked' && choicesOf(draft).isLarge.value ? 'docked large' : place}`}
      role={place === 'inline' ? 'region' : 'dialog'}
      aria-labelledby={titleId}
      hidden={!isShown}
      tabIndex={-1}
      data-no-shortcuts
      onKeyDown={onKeyDown}
      onFocusOut={onFocusOut}
      {...handlers}
    >
      <div class="composer-title">
        <h2 id={titleId} class={place === 'inline' ? 'visually-hidden' : 'truncate'}>
          <bdi>{titleOf(draft)}</bdi>
        </h2>
        {place !== 'whole' && <PlaceButtons draft={draft} isInline={place === 'inline'} />}
        <IconButton icon={X} label={messages.close} shortcut="Escape" onClick={() => close(draft)} />
      </div>
      <div class="composer-fields">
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
      </div>
      <ComposerFooter draft={draft} onInsert={insert} />
      {isDragOver && <div class="composer-drop">{messages.attachments.drop}</div>}
    </div>
  );
}

/** Takes the focus when that is requested. Returns the listener that notes the cursor, for the next place. */
function useFocus(draft: Draft, panel: RefObject<HTMLElement | null>, place: Place, isShown: boolean) {
  const isRequested = isShown && focusRequest.value === draft;
  const choices = choicesOf(draft);
  const hasHadFocus = useRef(false);
  useLayoutEffect(() => {
    if (!isRequested) return;
    focusRequest.value = undefined;
    const isAddressed = recipientsOf(draft.content.value).length > 0 || draft.content.value.templateId;
    const target = panel.current?.querySelector<HTMLElement>(isAddressed || choices.cursor ? BODY : '[name=to]');
    reveal(panel.current);
    target?.focus({ preventScroll: place === 'inline' });
    if (target && choices.cursor && !hasHadFocus.current) setCursor(target, choices.cursor);
    hasHadFocus.current = true;
  }, [isRequested]);
  return ({ target }: Event) => {
    if (target instanceof Element && target.matches(BODY)) choices.cursor = cursorIn(target) ?? choices.cursor;
  };
}

function PlaceButtons({ draft, isInline }: { draft: Draft; isInline: boolean }) {
  const isLarge = choicesOf(draft).isLarge.value;
  return (
    <>
      {isInline ? (
        <IconButton icon={PictureInPicture2} label={messages.dock} onClick={() => moveToDock(draft)} />
      ) : (
        <IconButton icon={Minus} label={messages.minimise} onClick={() => minimise(draft)} />
      )}
      <IconButton
        icon={isLarge ? Minimize2 : Maximize2}
        label={messages.enlarge}
        class="not-on-phone"
        aria-pressed={isLarge}
        onClick={() => setLarge(draft, !isLarge)}
      />
      <IconButton icon={ExternalLink} label={messages.popOut} class="not-on-phone" onClick={() => popOut(draft)} />
    </>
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
