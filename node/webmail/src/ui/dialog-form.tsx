// A form in a dialog that saves on the server. If that fails, it says why and keeps what the user has typed.
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { text } from '../text';
import { describeError } from '../text/error';
import { Button } from './button';
import { SignInLink } from './sign-in-link';

export function DialogForm(props: {
  class?: string;
  /** The label of the button, and what it says while `onSubmit` runs. */
  action?: { idle: string; busy: string };
  /** Says what is wrong with the fields, if anything. That is shown from an attempt to save until it is corrected. */
  check?: () => string | undefined;
  onSubmit: () => Promise<void>;
  onCancel: () => void;
  children: ComponentChildren;
}) {
  const { idle, busy } = props.action ?? { idle: text.common.save, busy: text.common.saving };
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState<{ error: unknown }>();
  const [fault, setFault] = useState<string>();
  const submit = (event: Event) => {
    event.preventDefault();
    if (isBusy) return;
    const found = props.check?.();
    setFault(found);
    setProblem(undefined);
    if (found) return;
    setBusy(true);
    props
      .onSubmit()
      .catch((error: unknown) => setProblem({ error }))
      .finally(() => setBusy(false));
  };
  return (
    <form class={`dialog-form ${props.class ?? ''}`} onSubmit={submit}>
      {props.children}
      <div class="dialog-footer">
        {fault && fault === props.check?.() && (
          <p class="notice bad user-text" role="alert">
            {fault}
          </p>
        )}
        {problem && (
          <p class="notice bad user-text" role="alert">
            <span>{describeError(problem.error)}</span>
            <SignInLink error={problem.error} />
          </p>
        )}
        <div class="dialog-buttons">
          <Button onClick={props.onCancel}>{text.common.cancel}</Button>
          <Button kind="primary" type="submit" aria-disabled={isBusy}>
            {isBusy ? busy : idle}
          </Button>
        </div>
      </div>
    </form>
  );
}
