// Shows a PDF file as a column of pages, and asks for its password if it has one.
import { Lock } from 'lucide-preact';
import type { PDFDocumentProxy } from 'pdfjs-dist/legacy/build/pdf.mjs';
import { useEffect, useRef, useState } from 'preact/hooks';
import { readPart } from '../message/part-url';
import { text } from '../text';
import { Button } from '../ui/button';
import { EmptyState, ErrorState, LoadingState } from '../ui/states';
import { useLoad } from '../ui/use-load';
import { useUnmountSignal } from '../ui/use-unmount-signal';
import { openPdf, type Opened } from './pdf-document';
import { PdfPage, type Size } from './pdf-page';
import { CannotShow, scrollerOf, useKeptPlace, useWindowSize, type ViewProps } from './view';

const messages = text.message.viewer;
/** Browsers limit the height of an element. */
const PAGES_MAX = 3_000;
/** Pixels for each point, if the window is wide enough. It makes 10 pt text as large as that of a message. */
const SCALE_MAX = 1.5;
/** Beside the pages, with the scrollbar. */
const MARGIN_PX = 32;
const A4: Size = { width: 595, height: 842 };

export function PdfView({ part, zoom }: ViewProps) {
  const signal = useUnmountSignal();
  const { value: file, error, reload } = useLoad(() => readPart(part, { signal }));
  if (!file) return error === undefined ? <LoadingState /> : <ErrorState error={error} onRetry={reload} />;
  return <PdfFile file={file} zoom={zoom} />;
}

function PdfFile({ file, zoom }: { file: Blob; zoom: number }) {
  const [attempt, setAttempt] = useState<{ password?: string }>({});
  const [result, setResult] = useState<Opened | { error: unknown }>();
  useEffect(() => {
    const controller = new AbortController();
    void openPdf(file, attempt.password, controller.signal)
      .catch((error: unknown) => ({ error }))
      .then((outcome) => {
        if (!controller.signal.aborted) setResult(outcome);
      });
    return () => controller.abort();
  }, [attempt]);
  if (!result) return <LoadingState />;
  if ('error' in result) return <ErrorState error={result.error} onRetry={() => setAttempt({ ...attempt })} />;
  if ('document' in result) return <Pages pdf={result.document} zoom={zoom} />;
  if (result.problem === 'isDamaged') return <CannotShow reason={messages.isDamaged} />;
  return (
    <PasswordForm isWrong={result.problem === 'wrongPassword'} onSubmit={(password) => setAttempt({ password })} />
  );
}

function PasswordForm({ isWrong, onSubmit }: { isWrong: boolean; onSubmit: (password: string) => void }) {
  const input = useRef<HTMLInputElement>(null);
  return (
    <EmptyState icon={Lock} title={messages.needsPassword}>
      <form
        class="viewer-password"
        onSubmit={(event) => {
          event.preventDefault();
          onSubmit(input.current?.value ?? '');
        }}
      >
        {/* With another value, the browser would offer the password of the account. */}
        <input ref={input} type="password" autocomplete="one-time-code" aria-label={messages.password} required />
        <Button kind="primary" type="submit">
          {messages.open}
        </Button>
      </form>
      <p role="alert">{isWrong && messages.wrongPassword}</p>
    </EmptyState>
  );
}

function Pages({ pdf, zoom }: { pdf: PDFDocumentProxy; zoom: number }) {
  const ref = useRef<HTMLDivElement>(null);
  const count = Math.min(pdf.numPages, PAGES_MAX);
  const available = useWindowSize(ref);
  // Until a page is read, it has the size of the first.
  const { value: firstSize } = useLoad(() =>
    pdf.getPage(1).then(
      (page): Size => page.getViewport({ scale: 1 }),
      () => A4,
    ),
  );
  const widthMax = Math.max((available?.width ?? 0) - MARGIN_PX, 1);
  useKeptPlace(ref, zoom * Math.min(widthMax, (firstSize ?? A4).width * SCALE_MAX));
  const goTo = (number: number) => ref.current?.children[number - 1]?.scrollIntoView({ block: 'start' });
  return (
    <>
      <div ref={ref} class="viewer-pages">
        {available &&
          firstSize &&
          Array.from({ length: count }, (_, index) => (
            <PdfPage
              key={index}
              pdf={pdf}
              number={index + 1}
              defaultSize={firstSize}
              scaleOf={({ width }) => zoom * Math.min(SCALE_MAX, widthMax / width)}
              goTo={goTo}
            />
          ))}
        {count < pdf.numPages && <p class="notice">{messages.hasMorePages}</p>}
      </div>
      {count > 1 && <PageNumber count={pdf.numPages} />}
    </>
  );
}

function PageNumber({ count }: { count: number }) {
  const [ref, [number, setNumber]] = [useRef<HTMLParagraphElement>(null), useState(1)];
  useEffect(() => {
    const scroller = scrollerOf(ref.current);
    const update = () => {
      if (!scroller) return;
      const { scrollTop, clientHeight, scrollHeight } = scroller;
      // The line that counts moves down the window, so that the first and the last page get their turn.
      const line = scrollTop + (clientHeight * scrollTop) / Math.max(scrollHeight - clientHeight, 1);
      const pages = [...scroller.querySelectorAll<HTMLElement>('.viewer-page')];
      setNumber(Math.max(pages.findLastIndex((page) => page.offsetTop <= line) + 1, 1));
    };
    scroller?.addEventListener('scroll', update);
    return () => scroller?.removeEventListener('scroll', update);
  }, []);
  return (
    <p ref={ref} class="viewer-page-number">
      {messages.page(number, count)}
    </p>
  );
}
