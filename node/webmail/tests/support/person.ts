// Works webmail with one kind of input, so that the same steps can be done by mouse, by keyboard alone, and on a phone.
import type { Locator, Page } from 'playwright-core';
import type { text as Texts } from '../../src/text';
import { waitUntil } from './wait';

export type Input = 'mouse' | 'keyboard' | 'phone';

/** A control that needs more keys than this counts as out of reach. */
const KEYS_MAX = 40;

export class Person {
  constructor(
    readonly page: Page,
    readonly input: Input,
    readonly text: typeof Texts,
    private readonly hasTouch: boolean,
  ) {}

  button(name: string, within = 'body'): Locator {
    return this.page.locator(within).getByRole('button', { name, exact: true });
  }

  row(subject: string): Locator {
    return this.page.locator('.row', { hasText: subject });
  }

  /** By keyboard, it presses `shortcut`, or else goes to the control and presses Enter. */
  async use(control: Locator, shortcut?: string): Promise<void> {
    if (this.input !== 'keyboard') return this.hasTouch ? control.tap() : control.click();
    if (!shortcut) await this.reach(control);
    await this.page.keyboard.press(shortcut ?? 'Enter');
  }

  async write(field: Locator, value: string): Promise<void> {
    await (this.input === 'keyboard' ? this.reach(field) : this.use(field));
    await this.page.keyboard.type(value);
  }

  /** The list of a `<select>` is a window of the browser, which a test cannot click. */
  async select(field: Locator, label: string): Promise<void> {
    if (this.input === 'keyboard') await this.write(field, label.slice(0, 4));
    else await field.selectOption({ label });
  }

  /** Uses a command of the reading pane's toolbar, which may be in its menu. */
  async command(name: string, shortcut: string): Promise<void> {
    const [bar, button] = ['.thread-pane .commands', this.button(name, '.thread-pane .commands')];
    if (this.input === 'keyboard' || (await button.isVisible())) return this.use(button, shortcut);
    await this.use(this.button(this.text.common.more, bar));
    await this.use(this.page.getByRole('menuitem', { name, exact: true }));
  }

  async showList(): Promise<void> {
    const back = this.button(this.text.common.back, 'main');
    if (await back.isVisible()) await this.use(back);
  }

  async useSidebar(role: 'link' | 'button', name: string): Promise<void> {
    await this.showList();
    if (this.input === 'phone') await this.use(this.button(this.text.common.openNavigation));
    await this.use(this.page.locator('.sidebar').getByRole(role, { name }));
  }

  async open(subject: string): Promise<void> {
    await this.showList();
    await this.use(this.row(subject));
    await this.page.locator('.conversation:has(.message-body) h2', { hasText: subject }).first().waitFor();
  }

  /** Goes through the browser's own clipboard: Firefox takes no data from a `paste` event that a script has made. */
  async paste(texts: Record<string, string>): Promise<void> {
    await this.page.evaluate((given) => {
      const fill = (event: ClipboardEvent) => {
        for (const [type, value] of Object.entries(given)) event.clipboardData?.setData(type, value);
        event.preventDefault();
        event.stopPropagation();
      };
      addEventListener('copy', fill, { capture: true, once: true });
    }, texts);
    await this.page.keyboard.press('Control+c');
    await this.page.keyboard.press('Control+v');
  }

  async hasFocus(control: Locator): Promise<void> {
    await waitUntil('it has the focus', () => control.evaluate((element) => element === document.activeElement));
  }

  private async reach(control: Locator): Promise<void> {
    await control.waitFor();
    for (let count = 0; count < KEYS_MAX; count++) {
      const key = await control.evaluate(keyTowards);
      if (!key) return;
      await this.page.keyboard.press(key);
    }
    throw new Error(`the keyboard does not reach ${await control.evaluate((element) => element.outerHTML)}`);
  }
}

/** Runs in the page. Tab goes from group to group, and the arrows move within one. */
function keyTowards(control: Element): string | undefined {
  const [focused, group] = [document.activeElement, control.closest('.sidebar, .rows, [role=menu], [role=toolbar]')];
  const current = focused === group ? group?.querySelector('.cursor') : focused;
  if (current === control) return undefined;
  const isBefore = Boolean(current && current.compareDocumentPosition(control) & Node.DOCUMENT_POSITION_PRECEDING);
  if (!group?.contains(focused) || focused?.matches('[role=separator]')) return isBefore ? 'Shift+Tab' : 'Tab';
  if (group.matches('[role=toolbar]')) return 'ArrowRight';
  return isBefore ? 'ArrowUp' : 'ArrowDown';
}
