// Shows attachments, one at a time, over the whole page.
//
// Invariant: no file becomes a document. Pictures and SVG go into `<img>`, PDF onto a canvas, and all else is text.
import { ChevronLeft, ChevronRight, Download, X, ZoomIn, ZoomOut } from 'lucide-preact';
import { render } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { composeMailto } from '../compose';
import { lazyModule } from '../lazy-module';
import { viewKindOf } from '../message/file-types';
import type { Part } from '../message/message';
import { fileName, partUrl } from '../message/part-url';
import { text } from '../text';
import { byteSize } from '../text/format';
import { locale } from '../text/locale';
import { Button, IconButton } from '../ui/button';
import { arrowStep } from '../ui/direction';
import { lazyComponent } from '../ui/lazy';
import { useBackToClose } from '../ui/use-back';
import { DrawingView, ImageView } from './image-view';
import { TextView } from './text-view';
import { scrollsSideways, useSwipe } from './use-swipe';
import './viewer.css';

const messages = text.message.viewer;
/** At 1, a page or a picture fits the window. */
const ZOOMS = [0.5, 0.75, 1, 1.25, 1.5, 2, 3, 4];

const pdf = lazyModule(() => import('./pdf-view'));
const VIEWS = {
  pdf: lazyComponent(pdf, (module) => module.PdfView),
  image: ImageView,
  drawing: DrawingView,
  text: TextView,
};

let host: HTMLElement | undefined;

/** `parts` are the files that the viewer can show, and `first` is one of them. */
export function openViewer(parts: Part[], first: Part): void {
  // It has a root of its own, so that its keys and gestures do not reach the conversation.
  const root = (host ??= document.body.appendChild(document.createElement('div')));
  render(<Viewer parts={parts} start={parts.indexOf(first)} onClose={() => render(null, root)} />, root);
}

function Viewer({ parts, start, onClose }: { parts: Part[]; start: number; onClose: () => void }) {
  const [{ index, zoom }, setState] = useState({ index: start, zoom: 1 });
  const [dialog, content, titleId] = [useRef<HTMLDialogElement>(null), useRef<HTMLDivElement>(null), useId()];
  useBackToClose(onClose);
  useLayoutEffect(() => {
    const element = dialog.current;
    element?.showModal();
    // Closing returns the focus to where it was.
    return () => element?.close();
  }, []);
  useLayoutEffect(() => {
    content.current?.scrollTo(0, 0);
    // A button keeps the focus, so that it can be pressed again. Otherwise the keys scroll the file.
    if (!document.activeElement?.closest('.viewer-steps')) content.current?.focus();
  }, [index]);

  const go = (step: number) => {
    if (parts.length > 1) setState((old) => ({ index: (old.index + step + parts.length) % parts.length, zoom: 1 }));
  };
  const zoomBy = (steps: number) =>
    setState((old) => ({ ...old, zoom: steps === 0 ? 1 : (ZOOMS[ZOOMS.indexOf(old.zoom) + steps] ?? old.zoom) }));
  const onKeyDown = (event: KeyboardEvent) => {
    // The focus was on something that is gone, such as a link of a page that has left the window.
    if (event.target === document.body) content.current?.focus();
    const isTyping = (event.target as Element).matches('input, select');
    const isPlain = !isTyping && !event.ctrlKey && !event.metaKey && !event.altKey;
    const [step, zoomSteps] = [arrowStep(event.key), { '+': 1, '=': 1, '-': -1, '0': 0 }[event.key]];
    const isScrolling = document.activeElement === content.current && scrollsSideways(content.current);
    if (event.key === 'Escape') onClose();
    else if (isPlain && step && !event.shiftKey && !isScrolling) go(step);
    else if (isPlain && zoomSteps !== undefined) zoomBy(zoomSteps);
    else return;
    event.preventDefault();
  };
  useLayoutEffect(() => {
    addEventListener('keydown', onKeyDown, { capture: true });
    return () => removeEventListener('keydown', onKeyDown, { capture: true });
  }, []);
  const swipe = useSwipe(go);
  const followMailto = (event: MouseEvent) => {
    const href = (event.target as Element).closest('a')?.href;
    if (!href?.startsWith('mailto:')) return;
    event.preventDefault();
    onClose();
    composeMailto(href);
  };

  const part = parts[index];
  if (!part) return null;
  const [name, View] = [fileName(part), VIEWS[viewKindOf(part) ?? 'text']];
  return (
    <dialog ref={dialog} class="viewer" aria-labelledby={titleId} onClose={onClose}>
      <div class="viewer-bar">
        <div class="viewer-title" aria-live="polite">
          <h2 id={titleId} class="truncate" title={name}>
            <bdi>{name}</bdi>
          </h2>
          <span class="faint">{byteSize(part.size)}</span>
        </div>
        {parts.length > 1 && (
          <div class="viewer-steps">
            <IconButton icon={ChevronLeft} label={messages.previous} onClick={() => go(-1)} />
            <span>{messages.position(index + 1, parts.length)}</span>
            <IconButton icon={ChevronRight} label={messages.next} onClick={() => go(1)} />
          </div>
        )}
        <ZoomButtons zoom={zoom} zoomBy={zoomBy} />
        <div class="viewer-actions">
          <a
            class="icon-button"
            href={partUrl(part)}
            download={name}
            title={text.message.download}
            aria-label={text.message.attachment.download(name)}
          >
            <Download aria-hidden />
          </a>
          <IconButton icon={X} label={text.common.close} onClick={onClose} />
        </div>
      </div>
      <div
        ref={content}
        class="viewer-content"
        role="group"
        aria-label={messages.content}
        tabIndex={0}
        onClick={followMailto}
        {...swipe}
      >
        <View key={index} part={part} zoom={zoom} />
      </div>
    </dialog>
  );
}

function ZoomButtons({ zoom, zoomBy }: { zoom: number; zoomBy: (steps: number) => void }) {
  const percent = zoom.toLocaleString(locale, { style: 'percent' });
  return (
    <div class="viewer-zoom">
      <IconButton icon={ZoomOut} label={messages.zoomOut} shortcut="-" onClick={() => zoomBy(-1)} />
      <Button kind="quiet" aria-label={messages.resetZoom(percent)} onClick={() => zoomBy(0)}>
        {percent}
      </Button>
      <IconButton icon={ZoomIn} label={messages.zoomIn} shortcut="+" onClick={() => zoomBy(1)} />
    </div>
  );
}
