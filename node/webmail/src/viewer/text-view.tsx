// Shows a file as text, in the character set that it declares, that fits it, or that the user chooses.
import { useMemo, useRef, useState } from 'preact/hooks';
import { likelyType } from '../message/file-types';
import { readPart } from '../message/part-url';
import { text } from '../text';
import { charsetOf } from '../text/charset';
import { byteSize } from '../text/format';
import { Button } from '../ui/button';
import { ErrorState, LoadingState } from '../ui/states';
import { useLoad } from '../ui/use-load';
import { useUnmountSignal } from '../ui/use-unmount-signal';
import { chunksOf } from './text-chunks';
import { CannotShow, useKeptPlace, type ViewProps } from './view';

const messages = text.message.viewer;
const FIRST_BYTES_MAX = 1_000_000;
const WHOLE_BYTES_MAX = 30_000_000;
/** A file with a null character among these is no text. */
const PROBED_CHARACTERS = 1_000;
const CHARSETS = [
  ...['utf-8', 'utf-16le', 'windows-1252', 'windows-1250', 'iso-8859-2', 'windows-1251', 'koi8-r', 'windows-1253'],
  ...['windows-1254', 'windows-1255', 'windows-1256', 'macintosh', 'shift_jis', 'euc-jp', 'iso-2022-jp', 'gb18030'],
  ...['big5', 'euc-kr'],
];

export function TextView({ part, zoom }: ViewProps) {
  const [signal, ref] = [useUnmountSignal(), useRef<HTMLDivElement>(null)];
  const [bytesMax, setBytesMax] = useState(FIRST_BYTES_MAX);
  const [chosenCharset, setCharset] = useState<string>();
  const load = async () => new Uint8Array(await (await readPart(part, { bytesMax, signal })).arrayBuffer());
  const { value: bytes, error, reload } = useLoad(load);
  const likelyCharset = useMemo(() => (bytes ? charsetOf(bytes, part.charset) : 'utf-8'), [bytes]);
  const [charset, isCut] = [chosenCharset ?? likelyCharset, bytes !== undefined && bytes.length < part.size];
  const content = useMemo(
    () => bytes && render(new TextDecoder(charset).decode(bytes, { stream: isCut })),
    [bytes, charset],
  );
  useKeptPlace(ref, zoom);
  if (!bytes) return error === undefined ? <LoadingState /> : <ErrorState error={error} onRetry={reload} />;
  const showAll = () => {
    setBytesMax(WHOLE_BYTES_MAX);
    reload();
  };
  return (
    <div ref={ref} class="viewer-text">
      <div class="viewer-text-facts">
        <p>{/html/.test(likelyType(part)) && messages.isSource}</p>
        <label>
          {messages.charset}
          <select value={charset} dir="ltr" onChange={(event) => setCharset(event.currentTarget.value)}>
            {[...new Set([likelyCharset, ...CHARSETS])].map((name) => (
              <option key={name} value={name}>
                {name.toUpperCase()}
              </option>
            ))}
          </select>
        </label>
      </div>
      <div style={{ fontSize: `${zoom}em` }}>{content}</div>
      {isCut && (
        <p class="notice">
          {messages.isCut(byteSize(bytes.length))}
          {bytesMax < WHOLE_BYTES_MAX && (
            <Button kind="quiet" onClick={showAll}>
              {text.message.body.showAll}
            </Button>
          )}
        </p>
      )}
    </div>
  );
}

function render(value: string) {
  if (value === '') return <p class="faint">{messages.isEmpty}</p>;
  if (value.slice(0, PROBED_CHARACTERS).includes('\0')) return <CannotShow reason={messages.isDamaged} />;
  return (
    <pre dir="ltr">
      {chunksOf(value.replace(/\r\n?/g, '\n')).map((chunk) => (
        <span>{chunk}</span>
      ))}
    </pre>
  );
}
