// The toolbar of the editor for rich text. It is one stop for Tab, and the arrow keys move within it.
import {
  Bold,
  Image,
  Italic,
  Link,
  List,
  ListOrdered,
  RemoveFormatting,
  TextQuote,
  Underline,
  type LucideIcon,
} from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import { text } from '../text';
import { IconButton } from '../ui/button';
import { prompt } from '../ui/dialog';
import { arrowStep } from '../ui/direction';
import { run } from '../ui/toast';
import { isValidEmail } from './addresses';
import type { MailEditor } from './mail-editor';
import { ColorMenu, FontMenu } from './style-menus';

const messages = text.compose.format;
/** The menus follow the buttons that format characters. */
const MENUS_POSITION = 3;

type Command = 'bold' | 'italic' | 'underline' | 'makeUnorderedList' | 'makeOrderedList' | 'increaseQuoteLevel';
type Removal = 'removeBold' | 'removeItalic' | 'removeUnderline' | 'removeList' | 'decreaseQuoteLevel' | 'removeLink';

const FORMATS: [tag: string, icon: LucideIcon, label: string, add: Command | typeof addLink, remove: Removal][] = [
  ['B', Bold, messages.bold, 'bold', 'removeBold'],
  ['I', Italic, messages.italic, 'italic', 'removeItalic'],
  ['U', Underline, messages.underline, 'underline', 'removeUnderline'],
  ['UL', List, messages.bullets, 'makeUnorderedList', 'removeList'],
  ['OL', ListOrdered, messages.numbers, 'makeOrderedList', 'removeList'],
  ['BLOCKQUOTE', TextQuote, messages.quote, 'increaseQuoteLevel', 'decreaseQuoteLevel'],
  ['A', Link, messages.link, addLink, 'removeLink'],
];

async function addLink(editor: MailEditor): Promise<void> {
  const address = await prompt(messages.link, messages.linkAddress);
  if (!address) return;
  const scheme = /^(https?|mailto|tel):/i.test(address) ? '' : isValidEmail(address) ? 'mailto:' : 'https://';
  editor.makeLink(scheme + address);
}

export function FormatBar({ editor, onChoosePicture }: { editor: MailEditor; onChoosePicture: () => void }) {
  const [activeTags, setActiveTags] = useState('');
  const update = () => setActiveTags(FORMATS.flatMap(([tag]) => (editor.hasFormat(tag) ? tag : [])).join());
  useEffect(() => {
    editor.addEventListener('pathChange', update).addEventListener('select', update);
  }, [editor]);

  const moveFocus = (event: KeyboardEvent) => {
    const step = arrowStep(event.key);
    const all = [...(event.currentTarget as Element).querySelectorAll('button')];
    if (step) all.at((all.indexOf(event.target as HTMLButtonElement) + step) % all.length)?.focus();
  };
  const buttons = FORMATS.map(([tag, icon, label, add, remove], index) => (
    <IconButton
      key={tag}
      icon={icon}
      label={label}
      aria-pressed={activeTags.split(',').includes(tag)}
      tabIndex={index === 0 ? 0 : -1}
      onClick={() => {
        if (editor.hasFormat(tag)) editor[remove]();
        else if (typeof add === 'string') editor[add]();
        else run(add(editor));
        update();
      }}
    />
  ));
  return (
    <div
      class="format-bar"
      role="toolbar"
      aria-label={messages.toolbar}
      onKeyDown={moveFocus}
      // The selection stays in the editor.
      onMouseDown={(event) => event.preventDefault()}
    >
      {buttons.slice(0, MENUS_POSITION)}
      <FontMenu editor={editor} />
      <ColorMenu editor={editor} />
      {buttons.slice(MENUS_POSITION)}
      <IconButton icon={Image} label={text.editor.insertPicture} tabIndex={-1} onClick={onChoosePicture} />
      <IconButton
        icon={RemoveFormatting}
        label={messages.clear}
        tabIndex={-1}
        onClick={() => editor.removeAllFormatting()}
      />
    </div>
  );
}
