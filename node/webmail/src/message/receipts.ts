// Reads requests for read receipts, and the reports in receipts (RFC 8098). No I/O.
import type { Message } from './message';
import { isReceipt } from './parts';

export const MDN = 'urn:ietf:params:jmap:mdn';
/** The request is answered, also if the answer was to send nothing (RFC 3503). */
export const ANSWERED = '$mdnsent';

/** The node sends to no more. */
const ADDRESSES_MAX = 8;
const OUTCOMES = ['displayed', 'deleted', 'dispatched', 'processed', 'denied', 'failed'] as const;

export interface ReceiptRequest {
  addresses: string[];
  /** Whether a receipt would go to anybody but the envelope sender (2.1). */
  goesElsewhere: boolean;
}

type Fields = Pick<
  Message,
  'from' | 'attachments' | Extract<keyof Message, `header:${'Disposition' | 'Return'}${string}`>
>;

/** `undefined` if the message asks for no receipt, or must not get one. */
export function receiptRequestOf(message: Fields): ReceiptRequest | undefined {
  const wanted = message['header:Disposition-Notification-To:asAddresses'] ?? [];
  const addresses = [...new Set(wanted.map(({ email }) => email.toLowerCase()))].filter((one) => one.includes('@'));
  if (addresses.length === 0 || addresses.length > ADDRESSES_MAX) return undefined;
  // No option is supported (2.2), and a receipt never gets a receipt.
  const hasOption = /=\s*required\b/i.test(message['header:Disposition-Notification-Options'] ?? '');
  if (hasOption || message.attachments.some(isReceipt)) return undefined;
  // The node has added the first of these fields. Imported mail may have none.
  const sender = message['header:Return-Path:all'][0]?.replace(/[<>\s]/g, '') ?? message.from?.[0]?.email ?? '';
  return { addresses, goesElsewhere: addresses.some((address) => address !== sender.toLowerCase()) };
}

/** `undefined` if the report lacks a field that it must have. */
export function readReport(report: string): { address: string; outcome: (typeof OUTCOMES)[number] } | undefined {
  const lines = report.replace(/\r?\n[ \t]/g, ' ').split(/\r?\n/);
  // Both fields have their value after a semicolon.
  const field = (name: string) => lines.find((line) => line.toLowerCase().startsWith(`${name}:`))?.split(';')[1] ?? '';
  const address = (field('original-recipient') || field('final-recipient')).replace(/[<>]/g, '').trim();
  const outcome = OUTCOMES.find((one) => field('disposition').trim().toLowerCase().startsWith(one));
  return address && outcome ? { address, outcome } : undefined;
}
