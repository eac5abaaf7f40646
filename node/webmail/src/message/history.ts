// Recognises the earlier messages that Outlook puts below a reply, which it does not mark as a quote. No I/O.
//
// A forward has the same form, so the subject decides. In doubt, nothing is folded.
import { PREFIX_WORDS } from '../text/subject-prefixes';

/** Outlook's words in English, German, French, Spanish, Italian, Portuguese, Dutch, Polish and further languages. */
const WORDS = {
  from: 'from|von|de|da|van|od|från|fra|lähettäjä|feladó|kimden|от|від|από|差出人|送信者|发件人|寄件者|보낸 사람|من|מאת',
  sent:
    'sent|date|gesendet|datum|envoyé|enviad[oa](?: el| em)?|fecha|data|inviato|verzonden|wysłan[eo]|skickat|sendt|dato|' +
    'lähetetty|odesláno|elküldve|gönderil(?:di|en)|отправлено|дата|надіслано|στάλθηκε|送信日時|日付|发送时间|日期|寄件日期|' +
    '보낸 날짜|تم الإرسال|تاريخ الإرسال|التاريخ|נשלח',
  subject:
    'subject|betreff|objet|asunto|oggetto|assunto|onderwerp|temat|ämne|emne|aihe|předmět|tárgy|konu|тема|θέμα|件名|主题|主旨|' +
    '제목|الموضوع|נושא',
  original:
    'original|ursprünglich|origine|oorspronkelijk|oryginal|ursprunglig|oprindelig|opprinnelig|alkuperäi|původní|eredeti|' +
    'özgün|исходное|元の|原件|原始|원본|الأصلية|מקורית',
};

const fieldOf = (words: string) => new RegExp(`^\\*?(?:${words})\\s?[:：]`, 'i');
const [FROM, SENT, SUBJECT] = [fieldOf(WORDS.from), fieldOf(WORDS.sent), fieldOf(WORDS.subject)];
/** In HTML, the colon may be in another element. */
const FROM_START = new RegExp(`^(?:${WORDS.from})\\s?(?:[:：]|$)`, 'i');
const ORIGINAL = new RegExp(WORDS.original, 'i');
/** Mail filters and lists put tags before the prefix. */
const prefixOf = (words: string) => new RegExp(`^(?:\\[[^\\]]*\\]:?\\s*)*(?:${words})(?:\\[\\d+\\])?\\s?[:：]`, 'i');
const [REPLY, FORWARD] = [prefixOf(PREFIX_WORDS.reply), prefixOf(PREFIX_WORDS.forward)];

/** Long lists of recipients take several lines. */
export const HEADER_LINES_MAX = 30;
const LINE_START_CHARACTERS = 100;

/** What a forward quotes is its point. Outlook's history is folded only in what is known to be a reply. */
export function foldingOf(subject: string | null): { foldsQuotes: boolean; foldsHistory: boolean } {
  const start = startOf(subject ?? '');
  return { foldsQuotes: !FORWARD.test(start), foldsHistory: REPLY.test(start) };
}

function startOf(line: string): string {
  return line
    .trim()
    .slice(0, LINE_START_CHARACTERS)
    .replace(/\p{Cf}/gu, '');
}

export function mayStartHeader(text: string): boolean {
  return FROM_START.test(startOf(text));
}

/** Whether `lines` begin with the fields of an earlier message. */
export function isHeader(lines: string[]): boolean {
  const starts = lines.map(startOf);
  return FROM.test(starts[0] ?? '') && [SENT, SUBJECT].every((field) => starts.some((start) => field.test(start)));
}

/** What the line before a header is: a part of the history, the mark of a forwarded message, or the sender's text. */
export function lineBeforeHeader(line: string): 'separator' | 'forward' | 'text' {
  const start = startOf(line);
  if (/^[-_\s]*$/.test(start)) return 'separator';
  if (!/^-{2,}[^-].*--$/.test(start)) return 'text';
  return ORIGINAL.test(start) ? 'separator' : 'forward';
}

/** The index of the first line of the history. `undefined` if there is none, or no text before it. */
export function historyStart(lines: string[]): number | undefined {
  const header = lines.findIndex(
    (line, index) => mayStartHeader(line.replace(/^\*/, '')) && isHeader(lines.slice(index, index + HEADER_LINES_MAX)),
  );
  if (header < 0) return undefined;
  const last = lines.slice(0, header).findLastIndex((line) => lineBeforeHeader(line) !== 'separator');
  return last >= 0 && lineBeforeHeader(lines[last] ?? '') === 'text' ? last + 1 : undefined;
}
