// Short notices at the bottom of the window, some with an Undo button.
import { signal } from '@preact/signals';
import { X } from 'lucide-preact';
import { text } from '../text';
import { describeError, ReloadNeeded } from '../text/error';
import { Button, IconButton } from './button';
import { SignInLink } from './sign-in-link';

export interface ToastOptions {
  undo?: () => Promise<unknown>;
  /** `Infinity` keeps it until it is dismissed. */
  durationMs?: number;
  /** It replaces the toast of the same channel only, so archiving does not take away the Undo of sending. */
  channel?: string;
  /** The error that it reports. */
  error?: unknown;
}

interface Toast extends ToastOptions {
  message: string;
}

export const TOAST_DURATION_MS = 8_000;
const ERROR_CHANNEL = 'error';

const toasts = signal<Toast[]>([]);

/** Returns the function that dismisses it. */
export function showToast(message: string, options: ToastOptions = {}): () => void {
  const [toast, durationMs] = [{ ...options, message }, options.durationMs ?? TOAST_DURATION_MS];
  toasts.value = [...toasts.value.filter(({ channel }) => channel !== options.channel), toast];
  if (Number.isFinite(durationMs)) setTimeout(() => dismiss(toast), durationMs);
  return () => dismiss(toast);
}

export function showError(error: unknown): void {
  showToast(describeError(error), { channel: ERROR_CHANNEL, durationMs: 2 * TOAST_DURATION_MS, error });
}

/** Lets something that the user has started run on its own. If it fails, a toast says why. */
export function run(task: Promise<unknown>): void {
  task.catch(showError);
}

export function undoLatest(): void {
  const toast = toasts.value.findLast(({ undo }) => undo);
  if (toast) undo(toast);
}

function undo(toast: Toast): void {
  dismiss(toast);
  if (toast.undo) run(toast.undo());
}

function dismiss(toast: Toast): void {
  toasts.value = toasts.value.filter((other) => other !== toast);
}

export function Toasts() {
  return (
    <div class="toasts" aria-live="polite">
      {toasts.value.map((toast) => (
        <div key={toast.channel ?? ''} class={toast.channel === ERROR_CHANNEL ? 'toast error' : 'toast'}>
          <span class="user-text">{toast.message}</span>
          <SignInLink error={toast.error} />
          {toast.error instanceof ReloadNeeded && (
            <Button kind="quiet" onClick={() => location.reload()}>
              {text.common.reload}
            </Button>
          )}
          {toast.undo && (
            <Button kind="quiet" onClick={() => undo(toast)}>
              {text.common.undo}
            </Button>
          )}
          <IconButton icon={X} label={text.common.close} onClick={() => dismiss(toast)} />
        </div>
      ))}
    </div>
  );
}
