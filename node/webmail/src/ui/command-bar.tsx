// A line of buttons that fills its room: with labels where they fit, and with a menu for what does not.
import { Ellipsis, type LucideIcon } from 'lucide-preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { text } from '../text';
import { IconButton } from './button';
import { Menu, type MenuItem } from './menu';
import { screen } from './screen';
import { fitToolbar } from './toolbar-fit';

export interface Command {
  label: string;
  /** What the button shows, if not `label`. */
  shortLabel?: string;
  /** The other short label of a toggle. The button has room for both, so that its neighbours do not move. */
  oppositeLabel?: string;
  icon: LucideIcon;
  shortcut: string;
  onSelect: () => void;
}

/** The gap after a label. Must match `.command-label` in `controls.css`. */
const LABEL_MARGIN_REM = 0.625;

let canvas: CanvasRenderingContext2D | null | undefined;

/** Unlike an element, a canvas measures without a new layout of the page. */
function textWidth(font: string, label: string): number {
  canvas ??= document.createElement('canvas').getContext('2d');
  if (!canvas) return Infinity;
  if (canvas.font !== font) canvas.font = font;
  return Math.ceil(canvas.measureText(label).width);
}

/** `commands` has the most used first. `extra` is always in the menu. */
export function CommandBar({
  label,
  commands,
  extra = [],
}: {
  label: string;
  commands: Command[];
  extra?: MenuItem[];
}) {
  const [ref, room] = useRoom();
  const widths = commands.map((command) =>
    Math.max(
      textWidth(room.font, command.shortLabel ?? command.label),
      textWidth(room.font, command.oppositeLabel ?? ''),
    ),
  );
  const labelWidths = widths.map((width) => (screen.isPhone.value ? Infinity : width + room.margin));
  const { buttons, labels } = fitToolbar(room.width, room.button, labelWidths, extra.length > 0);
  const rest = [...commands.slice(buttons), ...extra];
  return (
    <div ref={ref} class="commands" role="group" aria-label={label}>
      {commands.slice(0, buttons).map((command, index) => (
        <IconButton
          key={command.shortcut || command.label}
          icon={command.icon}
          label={command.label}
          shortcut={command.shortcut}
          onClick={command.onSelect}
        >
          {index < labels && (
            <span class="command-label" style={{ width: `${widths[index] ?? 0}px` }}>
              {command.shortLabel ?? command.label}
            </span>
          )}
        </IconButton>
      ))}
      {rest.length > 0 && <Menu icon={Ellipsis} label={text.common.more} items={rest} />}
    </div>
  );
}

/** The measures of the bar, in pixels. Its height is that of a button, and so the width of one. */
function useRoom() {
  const ref = useRef<HTMLDivElement>(null);
  const [room, setRoom] = useState({ width: 0, button: 1, margin: 0, font: '' });
  useLayoutEffect(() => {
    const bar = ref.current;
    if (!bar) return;
    const measure = () => {
      const { fontSize, fontFamily } = getComputedStyle(bar);
      const margin = LABEL_MARGIN_REM * parseFloat(getComputedStyle(document.documentElement).fontSize);
      setRoom({ width: bar.clientWidth, button: bar.clientHeight || 1, margin, font: `${fontSize} ${fontFamily}` });
    };
    const observer = new ResizeObserver(measure);
    observer.observe(bar);
    measure();
    return () => observer.disconnect();
  }, []);
  return [ref, room] as const;
}
