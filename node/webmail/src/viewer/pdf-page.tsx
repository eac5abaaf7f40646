// One page of a PDF file: its picture, its text for selecting, and its links. It has them only while it is near the window.
import { TextLayer, type PDFDocumentProxy, type PDFPageProxy } from 'pdfjs-dist/legacy/build/pdf.mjs';
import { useEffect, useRef, useState } from 'preact/hooks';
import { text } from '../text';
import { linksOf, pageOf, type PdfLink } from './pdf-links';
import { scrollerOf } from './view';

const messages = text.message.viewer;
/** Safari on a phone draws no larger canvas. */
const CANVAS_PIXELS_MAX = 16_000_000;
const CANVAS_SIDE_MAX = 8_192;

/** In points. */
export interface Size {
  width: number;
  height: number;
}

interface Props {
  pdf: PDFDocumentProxy;
  number: number;
  defaultSize: Size;
  scaleOf: (size: Size) => number;
  goTo: (number: number) => void;
}

export function PdfPage({ pdf, number, defaultSize, scaleOf, goTo }: Props) {
  const ref = useRef<HTMLDivElement>(null);
  const [isNear, setNear] = useState(false);
  const [page, setPage] = useState<PDFPageProxy>();
  const [hasFailed, setFailed] = useState(false);
  useEffect(() => {
    const options = { root: scrollerOf(ref.current), rootMargin: '100%' };
    const observer = new IntersectionObserver((entries) => setNear(entries.at(-1)?.isIntersecting ?? false), options);
    if (ref.current) observer.observe(ref.current);
    return () => observer.disconnect();
  }, []);
  useEffect(() => {
    if (isNear && !page) pdf.getPage(number).then(setPage, () => setFailed(true));
  }, [isNear]);

  const size = page?.getViewport({ scale: 1 }) ?? defaultSize;
  const scale = scaleOf(size);
  const style = {
    width: `${size.width * scale}px`,
    height: `${size.height * scale}px`,
    '--total-scale-factor': String(scale * (page?.userUnit ?? 1)),
  };
  return (
    <div ref={ref} class="viewer-page" role="group" aria-label={messages.page(number, pdf.numPages)} style={style}>
      {hasFailed && <p>{messages.pageFailed}</p>}
      {page && isNear && !hasFailed && (
        <>
          <Drawing page={page} scale={scale} onFailure={() => setFailed(true)} />
          <SelectableText page={page} />
          <Links pdf={pdf} page={page} goTo={goTo} />
        </>
      )}
    </div>
  );
}

/** The old canvas stays, stretched, until the one for a new scale is ready. */
function Drawing({ page, scale, onFailure }: { page: PDFPageProxy; scale: number; onFailure: () => void }) {
  const ref = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const { width, height } = page.getViewport({ scale: 1 });
    const limits = [Math.sqrt(CANVAS_PIXELS_MAX / (width * height)), CANVAS_SIDE_MAX / Math.max(width, height)];
    const viewport = page.getViewport({ scale: Math.min(scale * devicePixelRatio, ...limits) });
    const pixels = { width: Math.ceil(viewport.width), height: Math.ceil(viewport.height) };
    const canvas = Object.assign(document.createElement('canvas'), pixels);
    const task = page.render({ canvas, viewport });
    let isCurrent = true;
    task.promise.then(
      () => isCurrent && ref.current?.replaceChildren(canvas),
      () => isCurrent && onFailure(),
    );
    return () => {
      isCurrent = false;
      task.cancel();
    };
  }, [scale]);
  // It releases the page's decoded images.
  useEffect(() => () => void page.cleanup(), []);
  return <div ref={ref} class="viewer-page-drawing" />;
}

/** The style sheet scales it with the page. */
function SelectableText({ page }: { page: PDFPageProxy }) {
  const ref = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (!ref.current) return;
    const viewport = page.getViewport({ scale: 1 });
    const layer = new TextLayer({ textContentSource: page.streamTextContent(), container: ref.current, viewport });
    // The page is still readable without it.
    layer.render().catch(() => undefined);
    return () => layer.cancel();
  }, []);
  return <div ref={ref} class="viewer-page-text" dir="ltr" />;
}

function Links({ pdf, page, goTo }: Pick<Props, 'pdf' | 'goTo'> & { page: PDFPageProxy }) {
  const [links, setLinks] = useState<PdfLink[]>([]);
  useEffect(() => {
    linksOf(page).then(setLinks, () => undefined);
  }, []);
  return links.map(({ box, url, destination }) =>
    url ? (
      <a style={box} href={url} title={url} target="_blank" rel="noopener noreferrer" />
    ) : (
      <button
        style={box}
        type="button"
        title={messages.goToPage}
        onClick={() => void pageOf(pdf, destination).then(goTo, () => undefined)}
      />
    ),
  );
}
