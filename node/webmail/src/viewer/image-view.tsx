// Shows a picture. In an `<img>`, SVG runs no script and loads nothing.
import { useRef, useState } from 'preact/hooks';
import { fileName, partUrl, readPart } from '../message/part-url';
import { text } from '../text';
import { ErrorState, LoadingState } from '../ui/states';
import { useLoad } from '../ui/use-load';
import { useUnmountSignal } from '../ui/use-unmount-signal';
import { CannotShow, useKeptPlace, useWindowSize, type ViewProps } from './view';

const messages = text.message.viewer;
const DRAWING_BYTES_MAX = 10_000_000;
const MARGIN_PX = 32;
/** For a drawing without a size of its own. */
const DEFAULT_SIZE = { width: 800, height: 600 };

export function ImageView({ part, zoom }: ViewProps) {
  return <Picture url={partUrl(part)} name={fileName(part)} zoom={zoom} />;
}

export function DrawingView({ part, zoom }: ViewProps) {
  const [signal, isTooLarge] = [useUnmountSignal(), part.size > DRAWING_BYTES_MAX];
  const { value, error, reload } = useLoad(async () => (isTooLarge ? '' : svgUrl(await readPart(part, { signal }))));
  if (isTooLarge) return <CannotShow reason={messages.isTooLarge} />;
  if (value === undefined)
    return error === undefined ? <LoadingState /> : <ErrorState error={error} onRetry={reload} />;
  return <Picture url={value} name={fileName(part)} zoom={zoom} isDrawing />;
}

/** Never a `blob:` URL. Opened in a tab, that would be a document of webmail's origin. */
function svgUrl(svg: Blob): Promise<string> {
  return new Promise((resolve) => {
    const reader = new FileReader();
    reader.addEventListener('loadend', () => resolve(typeof reader.result === 'string' ? reader.result : 'data:,'));
    reader.readAsDataURL(new Blob([svg], { type: 'image/svg+xml' }));
  });
}

function Picture({ url, name, zoom, isDrawing }: { url: string; name: string; zoom: number; isDrawing?: boolean }) {
  const ref = useRef<HTMLDivElement>(null);
  const [natural, setNatural] = useState<{ width: number; height: number } | 'broken'>();
  const available = useWindowSize(ref);
  useKeptPlace(ref, zoom);
  if (natural === 'broken') return <CannotShow reason={messages.isDamaged} />;
  const fitted =
    natural &&
    available &&
    Math.min(
      natural.width,
      available.width - MARGIN_PX,
      ((available.height - MARGIN_PX) * natural.width) / natural.height,
    );
  return (
    <div ref={ref} class={isDrawing ? 'viewer-picture is-drawing' : 'viewer-picture'}>
      {!fitted && <LoadingState />}
      <img
        src={url}
        alt={name}
        hidden={!fitted}
        style={{ width: `${(fitted ?? 0) * zoom}px` }}
        onLoad={({ currentTarget: { naturalWidth: width, naturalHeight: height } }) =>
          setNatural(width > 0 && height > 0 ? { width, height } : DEFAULT_SIZE)
        }
        onError={() => setNatural('broken')}
      />
    </div>
  );
}
