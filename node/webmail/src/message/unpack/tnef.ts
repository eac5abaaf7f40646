// Reads the files and the text in `winmail.dat` ([MS-OXTNEF]), in linear time. No I/O.
//
// npm's `node-tnef` cannot be used: it replaces `String.prototype.replaceAll`, allocates whatever length a file claims, and
// knows only the short names of files.
import { newBudget, type Budget } from './budget';
import { decodeCodePage, DEFAULT_CODE_PAGE } from './code-pages';
import { textOfCompressedRtf } from './rtf';

/** Of messages within messages. */
export const TNEF_DEPTH_MAX = 8;

const SIGNATURE = 0x223e9f78;
const UTF_16 = 1200;
/** An embedded object begins with the id of its interface. */
const GUID_BYTES = 16;

const ATTRIBUTE = {
  subject: 0x8004,
  messageClass: 0x8008,
  body: 0x800c,
  properties: 0x9003,
  codePage: 0x9007,
  fileStart: 0x9002,
  fileData: 0x800f,
  fileName: 0x8010,
  fileProperties: 0x9005,
};
const PROPERTY = {
  subject: 0x0037,
  body: 0x1000,
  rtf: 0x1009,
  html: 0x1013,
  htmlCodePage: 0x3fde,
  displayName: 0x3001,
  fileData: 0x3701,
  longName: 0x3707,
  mediaType: 0x370e,
  firstNamed: 0x8000,
};
const TYPE = { object: 0x000d, string: 0x001e, unicode: 0x001f, binary: 0x0102, multiple: 0x1000 };
/** With their padding. The other types have a length before each value. */
const FIXED_BYTES: Partial<Record<number, number>> = {
  0x02: 4,
  0x03: 4,
  0x04: 4,
  0x0a: 4,
  0x0b: 4,
  0x05: 8,
  0x06: 8,
  0x07: 8,
  0x14: 8,
  0x40: 8,
  0x48: 16,
};

export interface TnefFile {
  name: string;
  /** Empty if the sender has given none. */
  type: string;
  bytes: Uint8Array;
}

export interface Tnef {
  subject: string;
  files: TnefFile[];
  messages: Tnef[];
  /** It is decoded only when it is asked for. */
  body: () => { text: string } | { html: string };
  /** False if the stream has more than this: it is damaged, exceeds a limit, or is no mail, but for example a task. */
  isComplete: boolean;
}

interface Value {
  type: number;
  bytes: Uint8Array;
}

/** The message, or one of its attachments. */
interface Item {
  attributes: Map<number, Value>;
  properties: Map<number, Value>;
}

class Damaged extends Error {}

class Reader {
  private at = 0;

  constructor(private readonly bytes: Uint8Array) {}

  get bytesLeft(): number {
    return this.bytes.length - this.at;
  }

  take(length: number): Uint8Array {
    if (length > this.bytesLeft) throw new Damaged();
    return this.bytes.subarray(this.at, (this.at += length));
  }

  number(length: 1 | 2 | 4): number {
    return numberOf(this.take(length));
  }

  /** Bytes with their length before them, and padding after them. */
  counted(): Uint8Array {
    const bytes = this.take(this.number(4));
    this.take(Math.min(-bytes.length & 3, this.bytesLeft));
    return bytes;
  }
}

function numberOf(bytes: Uint8Array): number {
  return bytes.subarray(0, 4).reduceRight((number, byte) => number * 256 + byte, 0);
}

/** `undefined` if `bytes` are not TNEF. Of a damaged stream, it returns what comes before the damage. */
export function readTnef(bytes: Uint8Array, budget = newBudget()): Tnef | undefined {
  return readMessage(bytes, 0, budget);
}

function readMessage(bytes: Uint8Array, depth: number, budget: Budget): Tnef | undefined {
  if (numberOf(bytes) !== SIGNATURE) return undefined;
  const { message, attachments, isComplete } = readItems(bytes, budget);
  const codePage = numberOf(message.attributes.get(ATTRIBUTE.codePage)?.bytes ?? Uint8Array.of()) || DEFAULT_CODE_PAGE;
  const firstText = (...values: (Value | undefined)[]) =>
    values.map((value) => textOf(value, codePage).trim()).find(Boolean) ?? '';
  const messageClass = firstText(message.attributes.get(ATTRIBUTE.messageClass));
  const tnef: Tnef = {
    subject: firstText(message.properties.get(PROPERTY.subject), message.attributes.get(ATTRIBUTE.subject)),
    files: [],
    messages: [],
    body: () => bodyOf(message, codePage, budget),
    isComplete: isComplete && /^$|^IPM\.(Microsoft Mail\.)?Note/i.test(messageClass),
  };
  for (const { attributes, properties } of attachments) {
    const data = properties.get(PROPERTY.fileData) ?? attributes.get(ATTRIBUTE.fileData);
    const isObject = data?.type === TYPE.object;
    const content = isObject ? data.bytes.subarray(GUID_BYTES) : data?.bytes;
    const inner = isObject && content && depth < TNEF_DEPTH_MAX && readMessage(content, depth + 1, budget);
    if (inner) tnef.messages.push(inner);
    else if (content) {
      const names = [properties.get(PROPERTY.longName), attributes.get(ATTRIBUTE.fileName)];
      const name = firstText(...names, properties.get(PROPERTY.displayName));
      tnef.files.push({ name, type: firstText(properties.get(PROPERTY.mediaType)).toLowerCase(), bytes: content });
    }
    if (!content || (inner && !inner.isComplete)) tnef.isComplete = false;
  }
  return tnef;
}

/** Checksums are not compared. Some senders write wrong ones, and a changed file is still better than none. */
function readItems(bytes: Uint8Array, budget: Budget) {
  const newItem = (): Item => ({ attributes: new Map(), properties: new Map() });
  const [reader, message, attachments] = [new Reader(bytes), newItem(), [] as Item[]];
  let areListsRead = true;
  const isRead = succeeds(() => {
    // The signature, and a key.
    reader.take(6);
    // Less than the smallest attribute is padding, or the end of a line.
    while (reader.bytesLeft >= 11) {
      const [level, id] = [reader.number(1), reader.number(4) % 0x10000];
      const data = reader.take(reader.number(4));
      if (id === ATTRIBUTE.fileStart) {
        if (budget.files-- <= 0) throw new Damaged();
        attachments.push(newItem());
      }
      const item = level === 1 ? message : level === 2 ? attachments.at(-1) : undefined;
      if (!item) throw new Damaged();
      const isList = id === ATTRIBUTE.properties || id === ATTRIBUTE.fileProperties;
      if (!isList) item.attributes.set(id, { type: TYPE.string, bytes: data });
      else if (!succeeds(() => readProperties(new Reader(data), item.properties))) areListsRead = false;
      reader.take(2);
    }
  });
  return { message, attachments, isComplete: [isRead, areListsRead].every(Boolean) };
}

function succeeds(read: () => void): boolean {
  try {
    read();
    return true;
  } catch (error) {
    if (error instanceof Damaged) return false;
    throw error;
  }
}

/** Each step consumes bytes, so a wrong count ends with the data. */
function readProperties(reader: Reader, properties: Map<number, Value>): void {
  for (let left = reader.number(4); left > 0; left--) {
    const [tag, id] = [reader.number(2), reader.number(2)];
    if (id >= PROPERTY.firstNamed) {
      reader.take(GUID_BYTES);
      if (reader.number(4) === 0) reader.take(4);
      else reader.counted();
    }
    const type = tag & ~TYPE.multiple;
    const fixedBytes = FIXED_BYTES[type];
    if (!fixedBytes && ![TYPE.object, TYPE.string, TYPE.unicode, TYPE.binary].includes(type)) throw new Damaged();
    for (let values = fixedBytes && type === tag ? 1 : reader.number(4); values > 0; values--) {
      properties.set(id, { type, bytes: fixedBytes ? reader.take(fixedBytes) : reader.counted() });
    }
  }
}

function textOf(value: Value | undefined, codePage: number): string {
  return value ? decodeCodePage(value.bytes, value.type === TYPE.unicode ? UTF_16 : codePage).replaceAll('\0', '') : '';
}

function bodyOf({ attributes, properties }: Item, codePage: number, budget: Budget): ReturnType<Tnef['body']> {
  const text = textOf(properties.get(PROPERTY.body) ?? attributes.get(ATTRIBUTE.body), codePage).trim();
  if (text) return { text };
  const [html, htmlCodePage] = [properties.get(PROPERTY.html), properties.get(PROPERTY.htmlCodePage)];
  if (html) return { html: textOf(html, htmlCodePage ? numberOf(htmlCodePage.bytes) : codePage) };
  return { text: textOfCompressedRtf(properties.get(PROPERTY.rtf)?.bytes ?? Uint8Array.of(), budget) };
}
