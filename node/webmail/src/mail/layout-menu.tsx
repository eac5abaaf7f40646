// The menu above the list that changes the layout.
import { PanelsTopLeft } from 'lucide-preact';
import { text } from '../text';
import { Menu, type MenuItems } from '../ui/menu';
import { screen } from '../ui/screen';
import { run } from '../ui/toast';
import { density, READING_PANES, readingPane, showsConversations } from './layout';

const messages = text.layout;

export function LayoutMenu() {
  const isCompact = density.value === 'compact';
  const items: MenuItems = [
    {
      label: messages.compact,
      isChecked: isCompact,
      onSelect: () => run(density.set(isCompact ? 'normal' : 'compact')),
    },
    {
      label: messages.conversations,
      isChecked: showsConversations.value,
      onSelect: () => run(showsConversations.set(!showsConversations.value)),
    },
  ];
  const panes = READING_PANES.map((place) => ({
    label: messages.readingPaneChoices[place],
    isChecked: readingPane.value === place,
    isOneOfMany: true,
    onSelect: () => run(readingPane.set(place)),
  }));
  if (!screen.isPhone.value) items.push('separator', ...panes);
  return <Menu icon={PanelsTopLeft} label={messages.title} items={items} />;
}
