// A button that opens a menu, with the keys that WAI-ARIA describes for one. On a phone it is a sheet at the bottom.
import { Check, type LucideIcon } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { IconButton } from './button';
import { inlineSign } from './direction';
import { screen } from './screen';
import { useBackToClose } from './use-back';

export interface MenuItem {
  label: string;
  icon?: LucideIcon;
  /** Makes it an option that is on or off. */
  isChecked?: boolean;
  /** Makes the option one of several, of which exactly one is on. */
  isOneOfMany?: boolean;
  onSelect: () => void;
}

/** An item that is `false` is left out. */
export type MenuItems = (MenuItem | 'separator' | false)[];

const MARGIN_PX = 8;

interface Props {
  icon: LucideIcon;
  label: string;
  /** A function is called when the menu opens. */
  items: MenuItems | (() => MenuItems);
  class?: string;
  tabIndex?: number;
  /** Buttons of another shape, below the items. */
  children?: (close: () => void) => ComponentChildren;
}

export function Menu(props: Props) {
  const [anchor, setAnchor] = useState<HTMLElement>();
  const close = () => {
    anchor?.focus();
    setAnchor(undefined);
  };
  return (
    <>
      <IconButton
        icon={props.icon}
        label={props.label}
        class={props.class}
        tabIndex={props.tabIndex}
        aria-haspopup="menu"
        aria-expanded={Boolean(anchor)}
        onClick={(event) => {
          event.stopPropagation();
          setAnchor(anchor ? undefined : event.currentTarget);
        }}
      />
      {anchor && (
        <Popup
          anchor={anchor}
          label={props.label}
          items={typeof props.items === 'function' ? props.items() : props.items}
          close={close}
        >
          {props.children?.(close)}
        </Popup>
      )}
    </>
  );
}

function Popup({
  anchor,
  label,
  items,
  close,
  children,
}: {
  anchor: HTMLElement;
  label: string;
  items: MenuItems;
  close: () => void;
  children: ComponentChildren;
}) {
  const ref = useRef<HTMLDivElement>(null);
  const [isSheet] = useState(screen.isPhone.peek());
  useBackToClose(close, isSheet);
  useLayoutEffect(() => {
    const menu = ref.current;
    if (!menu) return;
    menu.showPopover();
    if (!isSheet) place(menu, anchor.getBoundingClientRect());
    menu.querySelector('button')?.focus();
    const closeIfOutside = ({ target }: Event) => {
      if (!(target instanceof Node && (menu.contains(target) || anchor.contains(target)))) close();
    };
    addEventListener('pointerdown', closeIfOutside);
    // A click into the frame of a message shows only as this.
    addEventListener('blur', closeIfOutside);
    return () => {
      removeEventListener('pointerdown', closeIfOutside);
      removeEventListener('blur', closeIfOutside);
    };
  }, [anchor]);

  const onKeyDown = (event: KeyboardEvent) => {
    event.stopPropagation();
    const buttons = [...(ref.current?.querySelectorAll('button') ?? [])];
    const index = buttons.findIndex((button) => button === document.activeElement);
    const target = { ArrowDown: (index + 1) % buttons.length, ArrowUp: index - 1, Home: 0, End: -1 }[event.key];
    if (target !== undefined) buttons.at(target)?.focus();
    else if (event.key === 'Escape' || event.key === 'Tab') close();
    else return;
    event.preventDefault();
  };
  return (
    <div
      ref={ref}
      class={isSheet ? 'menu sheet' : 'menu'}
      popover="manual"
      role="menu"
      aria-label={label}
      onKeyDown={onKeyDown}
    >
      {isSheet && <div class="menu-scrim" onClick={close} />}
      {items.map((item) => item && (item === 'separator' ? <hr /> : <Item item={item} close={close} />))}
      {children}
    </div>
  );
}

function Item({ item, close }: { item: MenuItem; close: () => void }) {
  const Icon = item.isChecked ? Check : item.icon;
  const select = (event: MouseEvent) => {
    event.stopPropagation();
    close();
    item.onSelect();
  };
  const role = item.isChecked === undefined ? 'menuitem' : item.isOneOfMany ? 'menuitemradio' : 'menuitemcheckbox';
  return (
    <button type="button" role={role} aria-checked={item.isChecked} tabIndex={-1} onClick={select}>
      {Icon ? <Icon aria-hidden /> : <span class="lucide" />}
      {item.label}
    </button>
  );
}

/** Below the button if there is room, and always within the window. */
function place(menu: HTMLElement, button: DOMRect): void {
  const { offsetWidth: width, offsetHeight: height } = menu;
  const fitsRight = button.left + width + MARGIN_PX <= innerWidth;
  const prefersLeft = inlineSign() < 0 && button.right - width >= MARGIN_PX;
  const left = fitsRight && !prefersLeft ? button.left : button.right - width;
  const top = button.bottom + height + MARGIN_PX <= innerHeight ? button.bottom : button.top - height;
  menu.style.left = `${Math.max(left, MARGIN_PX)}px`;
  menu.style.top = `${Math.max(top, MARGIN_PX)}px`;
}
