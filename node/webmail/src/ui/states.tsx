// What a view shows while it is loading, has failed, or is empty.
import { CircleAlert, CloudOff, type LucideIcon } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { isReadingCopy } from '../offline/state';
import { text } from '../text';
import { describeError, ReloadNeeded } from '../text/error';
import { Button } from './button';

export function EmptyState({
  icon: Icon,
  title,
  children,
}: {
  icon: LucideIcon;
  title: string;
  children?: ComponentChildren;
}) {
  return (
    <div class="state">
      <Icon aria-hidden />
      <p class="state-title">{title}</p>
      {children}
    </div>
  );
}

/** It fades in late, so that a quick answer shows no spinner. What the device's copy lacks waits for the server. */
export function LoadingState() {
  if (isReadingCopy.value) {
    return (
      <div class="state loading not-stored">
        <CloudOff aria-hidden />
        <p class="state-title">{text.offline.notStored}</p>
        <p>{text.offline.notStoredHint}</p>
      </div>
    );
  }
  return (
    <div class="state loading" role="status">
      <span class="spinner" />
      <span class="visually-hidden">{text.common.loading}</span>
    </div>
  );
}

export function ErrorState({ error, onRetry }: { error: unknown; onRetry?: () => void }) {
  return (
    <EmptyState icon={CircleAlert} title={text.common.loadFailed}>
      <p class="user-text" role="alert">
        {describeError(error)}
      </p>
      {error instanceof ReloadNeeded ? (
        <Button onClick={() => location.reload()}>{text.common.reload}</Button>
      ) : (
        onRetry && <Button onClick={onRetry}>{text.common.retry}</Button>
      )}
    </EmptyState>
  );
}
