// Buttons and links that look alike in all views.
import type { LucideIcon } from 'lucide-preact';
import type { ComponentChildren, ComponentProps } from 'preact';
import { navigate, pathOf, type Route } from '../router';
import { keyName } from './shortcuts';

type ButtonProps = Omit<ComponentProps<'button'>, 'icon' | 'class'> & { class?: string };

export function Button({
  icon: Icon,
  kind,
  children,
  class: extra = '',
  ...rest
}: ButtonProps & { icon?: LucideIcon; kind?: 'primary' | 'danger' | 'quiet' }) {
  return (
    <button type="button" class={`button ${kind ?? ''} ${extra}`} {...rest}>
      {Icon && <Icon aria-hidden />}
      {children}
    </button>
  );
}

/** A button that shows an icon, and at most a short text. `label` is its name and its tooltip. */
export function IconButton({
  icon: Icon,
  label,
  shortcut,
  children,
  class: extra = '',
  ...rest
}: ButtonProps & { icon: LucideIcon; label: string; shortcut?: string }) {
  const title = shortcut ? `${label} (${keyName(shortcut)})` : label;
  return (
    <button type="button" class={`icon-button ${extra}`} aria-label={label} title={title} {...rest}>
      <Icon aria-hidden />
      {children}
    </button>
  );
}

/** A link to a view of webmail. It opens without loading the page again. */
export function Link({
  to,
  isCurrent,
  ...rest
}: {
  to: Route;
  isCurrent?: boolean;
  class?: string;
  title?: string;
  tabIndex?: number;
  children: ComponentChildren;
}) {
  const follow = (event: MouseEvent) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    navigate(to);
  };
  return (
    <a href={pathOf(to)} aria-current={isCurrent ? 'page' : undefined} draggable={false} onClick={follow} {...rest} />
  );
}
