// Short notices at the bottom of the window, and the undoing of what they report.
import { signal } from '@preact/signals';
import { X } from 'lucide-preact';
import { text } from '../text';
import { describeError, ReloadNeeded } from '../text/error';
import { Button, IconButton } from './button';
import { SignInLink } from './sign-in-link';
import { canUndo, UndoHistory, type UndoStep } from './undo-history';

export interface ToastOptions {
  /** The key for undoing still reaches it when the toast is gone. A toast then says so, unless this shows one. */
  undo?: () => Promise<unknown>;
  /** When it is too late for `undo`, by `Date.now()`. */
  undoUntilMs?: number;
  /** It cannot be undone. The key for undoing says so, before it goes on to earlier steps. */
  isFinal?: boolean;
  /** What the toast reports, if that still runs. Its time starts afterwards, and a failure withdraws it. */
  task?: Promise<unknown>;
  /** `Infinity` keeps it until it is dismissed. */
  durationMs?: number;
  /** It replaces the toast of the same channel only, so archiving does not take away the Undo of sending. */
  channel?: string;
  /** The error that it reports. */
  error?: unknown;
}

interface Toast extends ToastOptions {
  message: string;
  step?: UndoStep;
  /** It reports an undo, and offers the next one. */
  isAboutUndo?: boolean;
}

const TOAST_DURATION_MS = 8_000;
const ERROR_CHANNEL = 'error';

const toasts = signal<Toast[]>([]);
const steps = new UndoHistory();
/** The steps of a channel may concern the same mail, so each undo waits for the one before. */
const undoQueues = new Map<string | undefined, Promise<unknown>>();

/** Returns the function that withdraws it, with its undo. */
export function showToast(message: string, options: ToastOptions = {}): () => void {
  return show({ ...options, message, step: addStep(message, options) });
}

/** Lets the user undo something that is too small for a toast. */
export function rememberUndo(message: string, options: Pick<ToastOptions, 'undo' | 'task'>): void {
  addStep(message, options);
}

function addStep(message: string, { undo, undoUntilMs, isFinal, channel, task }: ToastOptions): UndoStep | undefined {
  if (!undo && !isFinal) return undefined;
  const step = { message, undo, undoUntilMs, channel, doneAtMs: Date.now() };
  steps.add(step);
  task?.catch(() => steps.remove(step));
  return step;
}

function show(toast: Toast): () => void {
  const { durationMs = TOAST_DURATION_MS, task = Promise.resolve() } = toast;
  const isReplaced = (other: Toast) => other.channel === toast.channel || (other.isAboutUndo && toast.step);
  toasts.value = [...toasts.value.filter((other) => !isReplaced(other)), toast];
  task.then(
    () => Number.isFinite(durationMs) && setTimeout(() => dismiss(toast), durationMs),
    () => dismiss(toast),
  );
  return () => {
    steps.remove(toast.step);
    dismiss(toast);
  };
}

export function showError(error: unknown): void {
  showToast(describeError(error), { channel: ERROR_CHANNEL, durationMs: 2 * TOAST_DURATION_MS, error });
}

/** Lets something that the user has started run on its own. If it fails, a toast says why. */
export function run(task: Promise<unknown>): void {
  task.catch(showError);
}

export function undoLatest(): void {
  const step = steps.latest(Date.now());
  if (step) undo(step);
  else show({ message: text.organize.undo.nothing, channel: 'undo', isAboutUndo: true });
}

function undo(step: UndoStep): void {
  const { channel, message } = step;
  steps.remove(step);
  toasts.value = toasts.value.filter((toast) => toast.step !== step && !toast.isAboutUndo);
  if (!canUndo(step, Date.now())) {
    const { expired, impossible } = text.organize.undo;
    show({ message: (step.undo ? expired : impossible)(message), channel, isAboutUndo: true });
    return;
  }
  const earlier = toasts.value;
  const undoing = (undoQueues.get(channel) ?? Promise.resolve()).then(step.undo).then(() => {
    const hasNewer = toasts.value.some((it) => it.channel === channel && !it.isAboutUndo && !earlier.includes(it));
    toasts.value = toasts.value.filter((toast) => !toast.isAboutUndo);
    if (!hasNewer) show({ message: text.organize.undo.done(message), channel, isAboutUndo: true });
  });
  const ended = undoing.catch(showError).finally(() => {
    if (undoQueues.get(channel) === ended) undoQueues.delete(channel);
  });
  undoQueues.set(channel, ended);
}

function dismiss(toast: Toast): void {
  toasts.value = toasts.value.filter((other) => other !== toast);
}

/** After an undo, it leads to the step before, for those without a keyboard. */
function UndoButton({ toast }: { toast: Toast }) {
  const step = toast.isAboutUndo ? steps.latest(Date.now()) : toast.step;
  if (!step || !canUndo(step, Date.now())) return null;
  const onClick = ({ detail }: MouseEvent) => {
    if (!toast.isAboutUndo) undo(step);
    // The second half of a double click on Undo lands here.
    else if (detail !== 2) undoLatest();
  };
  return (
    <Button kind="quiet" title={toast.isAboutUndo ? step.message : undefined} onClick={onClick}>
      {toast.isAboutUndo ? text.organize.undo.more : text.common.undo}
    </Button>
  );
}

export function Toasts() {
  return (
    <div class="toasts" aria-live="polite">
      {toasts.value.map((toast) => (
        <div key={toast.channel ?? ''} class={toast.channel === ERROR_CHANNEL ? 'toast error' : 'toast'}>
          <span class="toast-text user-text">{toast.message}</span>
          <SignInLink error={toast.error} />
          <div class="toast-buttons">
            {toast.error instanceof ReloadNeeded && (
              <Button kind="quiet" onClick={() => location.reload()}>
                {text.common.reload}
              </Button>
            )}
            <UndoButton toast={toast} />
            <IconButton icon={X} label={text.common.close} onClick={() => dismiss(toast)} />
          </div>
        </div>
      ))}
    </div>
  );
}
