// The menus of the format bar for the font and its size, and for the colors of the text and behind it.
import { ALargeSmall, Baseline } from 'lucide-preact';
import { text } from '../text';
import { arrowStep } from '../ui/direction';
import { Menu, type MenuItem } from '../ui/menu';
import type { MailEditor, TextStyle } from './mail-editor';
import { compactCss } from './safe-style';

const { sizes, fonts, colors } = text.editor;

/** Without a value, the recipient's mail client chooses. */
type Choice = [label: string, value?: string];

const SIZES: Choice[] = [[sizes.small, '12px'], [sizes.normal], [sizes.large, '18px'], [sizes.huge, '24px']];
const FONTS: Choice[] = [
  [fonts.standard],
  [fonts.sansSerif, 'Arial,Helvetica,sans-serif'],
  [fonts.serif, 'Georgia,Times,serif'],
  [fonts.fixedWidth, 'Consolas,Menlo,monospace'],
];
/** Each has a contrast of 4.5 or more on white. */
const TEXT_COLORS: Choice[] = [
  [colors.automatic],
  [colors.gray, '#666666'],
  [colors.red, '#c5221f'],
  [colors.orange, '#b45309'],
  [colors.green, '#137333'],
  [colors.turquoise, '#0e7490'],
  [colors.blue, '#1558d6'],
  [colors.purple, '#8430ce'],
];
const HIGHLIGHTS: Choice[] = [
  [colors.none],
  [colors.gray, '#e5e7eb'],
  [colors.red, '#fecaca'],
  [colors.orange, '#fed7aa'],
  [colors.yellow, '#fef08a'],
  [colors.green, '#bbf7d0'],
  [colors.blue, '#bfdbfe'],
  [colors.purple, '#e9d5ff'],
];

/** What the text at the cursor has. */
function currentStyles(editor: MailEditor): Record<TextStyle, string> {
  const { color = '', backgroundColor = '', fontFamily = '', fontSize = '' } = editor.getFontInfo();
  return {
    color: compactCss(color),
    'background-color': compactCss(backgroundColor),
    'font-family': compactCss(fontFamily),
    'font-size': fontSize,
  };
}

function itemsOf(editor: MailEditor, style: TextStyle, choices: Choice[]): (MenuItem & { value?: string })[] {
  const current = currentStyles(editor)[style];
  return choices.map(([label, value]) => ({
    label,
    value,
    isOneOfMany: true,
    isChecked: current === (value ?? ''),
    onSelect: () => editor.setStyle(style, value),
  }));
}

export function FontMenu({ editor }: { editor: MailEditor }) {
  return (
    <Menu
      icon={ALargeSmall}
      label={text.editor.fontAndSize}
      tabIndex={-1}
      items={() => [...itemsOf(editor, 'font-size', SIZES), 'separator', ...itemsOf(editor, 'font-family', FONTS)]}
    />
  );
}

export function ColorMenu({ editor }: { editor: MailEditor }) {
  const palette = (style: TextStyle, title: string, choices: Choice[], close: () => void) => (
    <div class={`palette is-${style}`} role="group" aria-label={title}>
      <span aria-hidden>{title}</span>
      {itemsOf(editor, style, choices).map(({ label, value, isChecked, onSelect }) => (
        <button
          key={label}
          type="button"
          role="menuitemradio"
          aria-checked={isChecked}
          aria-label={label}
          title={label}
          tabIndex={-1}
          style={{ '--swatch': value }}
          onClick={() => {
            close();
            onSelect();
          }}
        />
      ))}
    </div>
  );
  return (
    <Menu icon={Baseline} label={text.editor.colorMenu} tabIndex={-1} items={[]}>
      {(close) => (
        <div onKeyDown={moveInGrid}>
          {palette('color', text.editor.textColor, TEXT_COLORS, close)}
          {palette('background-color', text.editor.highlight, HIGHLIGHTS, close)}
        </div>
      )}
    </Menu>
  );
}

function moveInGrid(event: KeyboardEvent): void {
  const step = arrowStep(event.key) ?? { ArrowDown: TEXT_COLORS.length, ArrowUp: -TEXT_COLORS.length }[event.key];
  if (!step) return;
  event.preventDefault();
  event.stopPropagation();
  const buttons = [...(event.currentTarget as Element).querySelectorAll('button')];
  buttons.at((buttons.indexOf(event.target as HTMLButtonElement) + step) % buttons.length)?.focus();
}
