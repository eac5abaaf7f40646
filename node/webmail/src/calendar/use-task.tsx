// A hook for buttons that act at once. It shows a failure in place, since a dialog would cover a toast.
import { useState } from 'preact/hooks';
import { describeError } from '../text/error';
import { SignInLink } from '../ui/sign-in-link';

/** `start` does nothing while an earlier task runs. `problem` is the element that reports a failure. */
export function useTask() {
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState<{ error: unknown }>();
  const start = (task: () => Promise<unknown>) => {
    if (isBusy) return;
    setBusy(true);
    setFailure(undefined);
    task()
      .catch((error: unknown) => setFailure({ error }))
      .finally(() => setBusy(false));
  };
  const problem = failure && (
    <p class="notice bad user-text" role="alert">
      <span>{describeError(failure.error)}</span>
      <SignInLink error={failure.error} />
    </p>
  );
  return { isBusy, start, problem };
}
