// Decodes text in a code page of Windows. No I/O.
import { decoderFor } from '../../text/charset';

export const DEFAULT_CODE_PAGE = 1252;

const CHARSETS: Partial<Record<number, string>> = {
  866: 'ibm866',
  874: 'windows-874',
  932: 'shift_jis',
  936: 'gbk',
  949: 'euc-kr',
  950: 'big5',
  1200: 'utf-16le',
  10000: 'macintosh',
  20866: 'koi8-r',
  21866: 'koi8-u',
  50220: 'iso-2022-jp',
  50221: 'iso-2022-jp',
  50222: 'iso-2022-jp',
  51932: 'euc-jp',
  51949: 'euc-kr',
  54936: 'gb18030',
  65001: 'utf-8',
};
/** ISO 8859-1 is the one after it. */
const ISO_8859 = 28590;

/** An unknown code page counts as the Western one. */
export function decodeCodePage(bytes: Uint8Array, codePage: number): string {
  const charset = CHARSETS[codePage] ?? (codePage > ISO_8859 ? `iso-8859-${codePage - ISO_8859}` : `cp${codePage}`);
  return (decoderFor(charset) ?? new TextDecoder('windows-1252')).decode(bytes);
}
