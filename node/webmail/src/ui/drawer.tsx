// On narrow screens the sidebar is a drawer, which each view opens with this button.
import { signal } from '@preact/signals';
import { Menu } from 'lucide-preact';
import { text } from '../text';
import { IconButton } from './button';

export const isDrawerOpen = signal(false);

export function DrawerButton() {
  return (
    <IconButton
      icon={Menu}
      label={text.common.openNavigation}
      class="drawer-button"
      aria-expanded={isDrawerOpen.value}
      onClick={() => (isDrawerOpen.value = true)}
    />
  );
}
