// Takes times within the page, so that the delay of the browser's remote control is not part of them.
//
// Something counts as painted when the frame that first has it is rendered. All times are milliseconds since 1970.
import type { Page } from 'playwright-core';
import type { Client } from './clients';
import { END_MARK } from './messages';

export interface OpenedMessage {
  kind: string;
  number: number;
  /** From the key until the body is painted. */
  ms: number;
}

declare global {
  interface Window {
    rowsPaintedAt?: number;
    openedMessage?: OpenedMessage;
  }
}

/** From now on each document of `page` notes when its first rows are painted, and when it was last clicked. */
export async function watchRows(page: Page, { selectors }: Client): Promise<void> {
  await page.addInitScript((subject) => {
    if (window !== top) return;
    // The storage lasts through the navigation that the click starts.
    addEventListener('click', (event) => (sessionStorage.clickedAt = performance.timeOrigin + event.timeStamp), true);
    const observer = new MutationObserver(() => {
      if (!document.querySelector(subject)) return;
      observer.disconnect();
      requestAnimationFrame(() =>
        setTimeout(() => (window.rowsPaintedAt = performance.timeOrigin + performance.now())),
      );
    });
    observer.observe(document, { childList: true, subtree: true });
  }, selectors.subject);
}

/** How long the first rows took, since the start of the navigation or since the last click. */
export async function timeToRows(page: Page, since: 'navigation' | 'click'): Promise<number> {
  await page.waitForFunction(() => window.rowsPaintedAt, undefined, { polling: 100 });
  return page.evaluate(
    (since) =>
      (window.rowsPaintedAt ?? NaN) - (since === 'click' ? Number(sessionStorage.clickedAt) : performance.timeOrigin),
    since,
  );
}

/** Presses the key for the next message, and waits for the body of one that is older than message `current`. */
export async function openNext(page: Page, client: Client, current: number): Promise<OpenedMessage> {
  await page.evaluate(
    ({ selector, pattern, current }) => {
      const findOlder = () => {
        const pane = document.querySelector(selector);
        const frames = [...(pane?.querySelectorAll('iframe') ?? [])].filter(
          (frame) => frame.offsetHeight > 0 && getComputedStyle(frame).visibility === 'visible',
        );
        const text = [pane, ...frames.map((frame) => frame.contentDocument?.body)]
          .map((node) => node?.textContent)
          .join();
        const marks = [...text.matchAll(new RegExp(pattern, 'g'))];
        // The last message of a conversation is its newest.
        const [newest] = marks
          .map(([, kind = '', number]) => ({ kind, number: Number(number) }))
          .sort((a, b) => b.number - a.number);
        return newest && newest.number < current ? newest : undefined;
      };
      const check = (pressedAt: number) => {
        const found = findOlder();
        if (found) setTimeout(() => (window.openedMessage = { ...found, ms: performance.now() - pressedAt }));
        else requestAnimationFrame(() => check(pressedAt));
      };
      window.openedMessage = undefined;
      const onKey = ({ timeStamp }: Event) => requestAnimationFrame(() => check(timeStamp));
      addEventListener('keydown', onKey, { capture: true, once: true });
    },
    { selector: client.selectors.message, pattern: END_MARK.source, current },
  );
  await page.keyboard.press(client.nextKey);
  const opened = await page.waitForFunction(() => window.openedMessage, undefined, { polling: 100 });
  return (await opened.jsonValue()) as OpenedMessage;
}
