// Shows the HTML of a message in its frame, which is as high as its content.
import { useContext, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { composeMailto } from '../compose';
import { highlightIn, SearchTerms } from '../search';
import { text } from '../text';
import { Button } from '../ui/button';
import { handleShortcut } from '../ui/shortcuts';
import { openFrame } from './frame';
import { CONTENT_CSS, hasOwnColors, prepareHtml, type HtmlOptions } from './html-content';
import { addFrame } from './spare-frame';

/** Smaller text could not be read. What is still too wide scrolls. */
const SCALE_MIN = 0.5;
const THEME_COLORS = ['--text', '--link', '--faint'];

const FRAME_CSS = `${CONTENT_CSS}
html { overflow: auto hidden !important; scrollbar-width: thin; text-size-adjust: 100% }
html, body { height: auto !important; min-height: 0 !important }
body { display: flow-root !important; overflow: visible !important }
mark.holdfast-hit { all: unset !important; border-radius: 2px !important; color: #1b1f24 !important; background: #ffe27a !important }`;
const THEME_CSS = 'html { color-scheme: light dark; color: var(--text) }';

/** Its props must not change: give it a new key. */
export function HtmlFrame({ html, options }: { html: string; options: HtmlOptions }) {
  const [body, isPaper] = useMemo(() => {
    const prepared = prepareHtml(html, options);
    return [prepared, hasOwnColors(prepared)];
  }, []);
  const terms = useContext(SearchTerms);
  const [hasFailed, setFailed] = useState(false);
  const stop = useRef<() => void>(undefined);
  const box = useRef<HTMLDivElement>(null);

  // A frame loads again when it is moved within the page.
  const fill = (frame: HTMLIFrameElement) => {
    stop.current?.();
    const inner = openFrame(frame, isPaper ? FRAME_CSS : FRAME_CSS + THEME_CSS);
    setFailed(!inner && frame.contentDocument?.URL !== 'about:blank');
    if (!inner) return;
    inner.body = inner.importNode(body, true);
    highlightIn(inner.body, terms);
    inner.addEventListener('keydown', handleShortcut);
    inner.addEventListener('click', (event) => followLink(event, inner));
    const stops = [isPaper ? undefined : followTheme(frame, inner), followSize(frame, inner)];
    stop.current = () => stops.forEach((one) => one?.());
  };
  useLayoutEffect(() => {
    const frame = box.current && addFrame(box.current, options.isRemote, fill);
    return () => {
      stop.current?.();
      frame?.remove();
    };
  }, [hasFailed]);

  if (hasFailed) {
    return (
      <p class="notice bad message-notice" role="alert">
        <span>{text.message.body.frameFailed}</span>
        <Button onClick={() => setFailed(false)}>{text.common.retry}</Button>
      </p>
    );
  }
  return (
    <div class={isPaper ? 'message-html is-paper' : 'message-html'}>
      <div ref={box} />
    </div>
  );
}

function followLink(event: MouseEvent, inner: Document): void {
  const href = (event.target as Element).closest('a')?.getAttribute('href') ?? '';
  if (!/^(mailto:|#)/i.test(href)) return;
  event.preventDefault();
  if (href.startsWith('#'))
    (inner.getElementById(href.slice(1)) ?? inner.getElementsByName(href.slice(1))[0])?.scrollIntoView();
  else composeMailto(href);
}

function followTheme(frame: HTMLIFrameElement, inner: Document): () => void {
  const scheme = matchMedia('(prefers-color-scheme: dark)');
  const copy = () => {
    const outer = getComputedStyle(frame);
    for (const name of THEME_COLORS) inner.documentElement.style.setProperty(name, outer.getPropertyValue(name));
  };
  copy();
  scheme.addEventListener('change', copy);
  return () => scheme.removeEventListener('change', copy);
}

function followSize(frame: HTMLIFrameElement, inner: Document): () => void {
  const box = frame.parentElement ?? frame;
  let request = 0;
  const schedule = () => {
    cancelAnimationFrame(request);
    request = requestAnimationFrame(() => fit(frame, box, inner.documentElement));
  };
  const observer = new ResizeObserver(schedule);
  for (const element of [box, inner.body]) observer.observe(element);
  // Not every browser reports sizes in another document.
  for (const type of ['load', 'toggle']) inner.addEventListener(type, schedule, { capture: true });
  fit(frame, box, inner.documentElement);
  return () => {
    observer.disconnect();
    cancelAnimationFrame(request);
  };
}

/**
 * Always measures from the same size, so the result does not depend on the last one, and no style can cause a loop. `box` keeps
 * its height meanwhile, and so the conversation keeps its scroll position.
 */
function fit(frame: HTMLIFrameElement, box: HTMLElement, root: HTMLElement): void {
  const available = box.clientWidth;
  if (available === 0) return;
  Object.assign(frame.style, { width: `${available}px`, height: '40px' });
  const width = Math.max(Math.min(root.scrollWidth, available / SCALE_MIN), available);
  frame.style.width = `${width}px`;
  const scrollbar = frame.clientHeight - root.clientHeight;
  const content = root.scrollHeight > root.clientHeight ? root.scrollHeight : root.offsetHeight;
  const [height, scale] = [content + scrollbar + 1, available / width];
  Object.assign(frame.style, { height: `${height}px`, scale: scale < 1 ? String(scale) : '' });
  box.style.height = `${Math.ceil(height * scale)}px`;
}
