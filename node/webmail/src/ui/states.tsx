// What a view shows while it is loading, has failed, or is empty.
import { CircleAlert, type LucideIcon } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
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

/** It fades in late, so that a quick answer shows no spinner. */
export function LoadingState() {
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
