// Gives the contents of a message, with the files that the client has to unpack first.
import { useEffect, useMemo, useState } from 'preact/hooks';
import { lazyModule } from '../lazy-module';
import type { Message } from './message';
import { contentsOf, hasUuencodedFile, isUuencoded, isWinmail, type Contents } from './parts';

const unpacking = lazyModule(() => import('./unpack/unpack'));

function isPacked({ sections, files }: Contents): boolean {
  return sections.some(hasUuencodedFile) || files.some((part) => isWinmail(part) || isUuencoded(part));
}

/** If unpacking fails, the packed parts stay, and can be downloaded. */
export async function unpacked(contents: Contents, signal?: AbortSignal): Promise<Contents> {
  if (!isPacked(contents)) return contents;
  try {
    return await (await unpacking.load()).unpack(contents, signal);
  } catch (error) {
    if (!signal?.aborted) console.error(error);
    return contents;
  }
}

/** While it unpacks, the contents lack what is packed. */
export function useContents(message: Message): Contents & { isUnpacking?: boolean } {
  const [packed, meanwhile] = useMemo(() => {
    const contents = contentsOf(message);
    return [contents, isPacked(contents) ? withoutPacked(contents) : undefined];
  }, [message]);
  const [result, setResult] = useState<{ packed: Contents; contents: Contents }>();
  useEffect(() => {
    if (!meanwhile) return;
    const controller = new AbortController();
    void unpacked(packed, controller.signal).then((contents) => {
      if (!controller.signal.aborted) setResult({ packed, contents });
    });
    return () => controller.abort();
  }, [packed]);
  return result?.packed === packed ? result.contents : (meanwhile ?? packed);
}

function withoutPacked(contents: Contents) {
  const sections = contents.sections.filter((section) => !hasUuencodedFile(section));
  const files = contents.files.filter((part) => !isWinmail(part) && !isUuencoded(part));
  return { ...contents, sections, files, isTruncated: false, isUnpacking: true };
}
