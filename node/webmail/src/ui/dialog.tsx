// Modal dialogs. `openDialog` shows one from any code, and resolves with its answer.
import { signal } from '@preact/signals';
import { X } from 'lucide-preact';
import { Fragment, type ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';
import { text } from '../text';
import { Button, IconButton } from './button';
import { isComposing } from './ime';
import { useBackToClose } from './use-back';

const dialogs = signal<{ key: number; content: ComponentChildren }[]>([]);
let nextKey = 0;

/** Resolves with what `close` is given, or with `undefined` if the user cancels. */
export function openDialog<T>(
  title: string,
  render: (close: (answer?: T) => void) => ComponentChildren,
  options: { isWide?: boolean } = {},
): Promise<T | undefined> {
  return new Promise((resolve) => {
    const key = nextKey++;
    const close = (answer?: T) => {
      dialogs.value = dialogs.value.filter((dialog) => dialog.key !== key);
      resolve(answer);
    };
    const content = (
      <Dialog title={title} isWide={options.isWide} onClose={() => close()}>
        {render(close)}
      </Dialog>
    );
    dialogs.value = [...dialogs.value, { key, content }];
  });
}

export function Dialogs() {
  return dialogs.value.map(({ key, content }) => <Fragment key={key}>{content}</Fragment>);
}

/** What the forms in a dialog hold. A control outside a form acts at once, unless it is marked with `data-unsaved`. */
function formValues(dialog: HTMLDialogElement | null): string {
  const fields = dialog?.querySelectorAll<HTMLInputElement>('form :is(input, select, textarea), [data-unsaved]') ?? [];
  return JSON.stringify(Array.from(fields, ({ value, checked }) => [value, checked]));
}

/** The element with `autofocus` gets the focus. Escape and the close button ask before they discard changes. */
export function Dialog(props: { title: string; isWide?: boolean; onClose: () => void; children: ComponentChildren }) {
  const [ref, titleId] = [useRef<HTMLDialogElement>(null), useId()];
  const initialValues = useRef('');
  useLayoutEffect(() => {
    const dialog = ref.current;
    dialog?.showModal();
    initialValues.current = formValues(dialog);
    // Closing returns the focus to where it was.
    return () => dialog?.close();
  }, []);
  const dismiss = async () => {
    const dialog = ref.current;
    if (dialog && formValues(dialog) !== initialValues.current) {
      // The browser may have closed it already, as for the back gesture of a phone.
      if (!dialog.open) dialog.showModal();
      if (!(await confirm(text.common.discardChanges, text.common.discardQuestion))) return;
    }
    props.onClose();
  };
  useBackToClose(() => void dismiss());
  // The `cancel` event would not do: a page cannot prevent it twice in a row.
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== 'Escape' || event.defaultPrevented || isComposing(event)) return;
    event.preventDefault();
    void dismiss();
  };
  return (
    <dialog
      ref={ref}
      class={props.isWide ? 'dialog wide' : 'dialog'}
      aria-labelledby={titleId}
      onKeyDown={onKeyDown}
      onClose={() => void dismiss()}
    >
      <div class="dialog-title">
        <h2 id={titleId}>{props.title}</h2>
        <IconButton icon={X} label={text.common.close} onClick={() => void dismiss()} />
      </div>
      {props.children}
    </dialog>
  );
}

/** Asks before something that cannot be undone. `action` is the title, and the label of the button. */
export async function confirm(action: string, question: string): Promise<boolean> {
  const answer = await openDialog<true>(action, (close) => (
    <>
      <p class="user-text">{question}</p>
      <div class="dialog-buttons">
        <Button autofocus onClick={() => close()}>
          {text.common.cancel}
        </Button>
        <Button kind="danger" onClick={() => close(true)}>
          {action}
        </Button>
      </div>
    </>
  ));
  return answer ?? false;
}

/** Asks for one line of text, which is not empty. */
export function prompt(title: string, label: string, initial = ''): Promise<string | undefined> {
  return openDialog<string>(title, (close) => (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        close(event.currentTarget.querySelector('input')?.value.trim() || undefined);
      }}
    >
      <label class="field">
        {label}
        <input defaultValue={initial} dir="auto" autocomplete="off" required autofocus />
      </label>
      <div class="dialog-buttons">
        <Button onClick={() => close()}>{text.common.cancel}</Button>
        <Button kind="primary" type="submit">
          {text.common.save}
        </Button>
      </div>
    </form>
  ));
}
