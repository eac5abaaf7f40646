// Tells what the user has written from the signature and the quoted or forwarded message. No I/O.
//
// No marker survives a save or a switch of the format, so it goes by the text.
import { text } from '../text';

export interface Surroundings {
  /** Whether the draft answers or forwards a message. In any other, a quotation is the user's own. */
  hasOriginal: boolean;
  /** A draft from the server lacks it. */
  quoteIntro?: string;
  /** The forms of the sender's signature, as text. If the sender has none, what follows a line `--` is the user's own. */
  signatures: string[];
}

const FORWARD_INTRO = /^-{3,} ?[^\s-].*-{3,}$/;

const letters = (value: string) => value.replace(/^\s*--/, '').replace(/\s/g, '');

/** For each block of a body, whether it is the user's own. A block is a line, or the text of an element. */
export function ownBlocks(blocks: string[], { hasOriginal, quoteIntro, signatures }: Surroundings): boolean[] {
  const wanted = signatures.map(letters).filter(Boolean);
  const isQuote = (block?: string) => hasOriginal && block?.startsWith('>');
  /** The letters of the signature so far, while it lasts. */
  let signature: string | undefined;
  let isForwarded = false;
  return blocks.map((block, index) => {
    const line = block.split('\n', 1)[0]?.trim() ?? '';
    isForwarded ||= line === text.compose.quote.forwarded || (hasOriginal && FORWARD_INTRO.test(line));
    const isIntro = quoteIntro ? line === quoteIntro : /[:：]$/.test(line) && isQuote(blocks[index + 1]);
    if (isForwarded || isIntro || isQuote(block)) {
      signature = undefined;
      return false;
    }
    if (line === '--' && signatures.length > 0) signature = letters(block);
    // Text below the complete signature is the user's again. One that was edited lasts to the quotation.
    else if (signature !== undefined)
      signature = line && wanted.includes(signature) ? undefined : signature + letters(block);
    return signature === undefined;
  });
}
