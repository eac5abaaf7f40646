// Writes the files that tests attach: PDF, `winmail.dat` and uuencode.
import { createHash } from 'node:crypto';
import { message } from './mail';

export const PNG = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==',
  'base64',
);

export function attachment(name: string, type: string, content: string | Buffer): string {
  const fields = [
    `Content-Type: ${type}`,
    `Content-Disposition: attachment; filename*=utf-8''${encodeURIComponent(name)}`,
  ];
  const encoded = Buffer.from(content).toString('base64').replace(/.{76}/g, '$&\n');
  return `${fields.join('\n')}\nContent-Transfer-Encoding: base64\n\n${encoded}`;
}

/** Each part begins with its header fields, or with an empty line. */
export function withParts(fields: Record<string, string>, parts: string[], type = 'multipart/mixed'): string {
  const body = `${parts.map((part) => `--next\n${part}\n`).join('')}--next--`;
  return message({ ...fields, 'Content-Type': `${type}; boundary=next` }, body);
}

interface PdfOptions {
  /** Further entries of the catalog, and of the first page. */
  catalog?: string;
  firstPage?: string;
  /** They get the numbers from 1000. */
  objects?: string[];
  password?: string;
}

/** Each page has one line of text. A text in `<>` is UTF-16 in a Japanese font, which needs character maps. */
export function pdf(
  texts: string[],
  { catalog = '', firstPage = '', objects = [], password }: PdfOptions = {},
): Buffer {
  const japanese = `/Subtype /Type0 /BaseFont /HeiseiMin-W3 /Encoding /UniJIS-UCS2-H /DescendantFonts [<< /Type /Font
    /Subtype /CIDFontType0 /BaseFont /HeiseiMin-W3 /CIDSystemInfo << /Registry (Adobe) /Ordering (Japan1) /Supplement 2 >>
    /FontDescriptor << /Type /FontDescriptor /FontName /HeiseiMin-W3 /Flags 6 >> >>]`;
  const fonts = `/Latin << /Type /Font /Subtype /Type1 /BaseFont /Helvetica >> /Japanese << /Type /Font ${japanese} >>`;
  const bodies = [
    `<< /Type /Catalog /Pages 2 0 R ${catalog} >>`,
    `<< /Type /Pages /Count ${texts.length} /Kids [${texts.map((_, index) => `${3 + 2 * index} 0 R`).join(' ')}]
      /MediaBox [0 0 595 842] /Resources << /Font << ${fonts} >> /XObject << /Extra 1000 0 R >> >> >>`,
    ...texts.flatMap((text, index) => {
      const line = text.startsWith('<') ? `/Japanese 24 Tf ${text}` : `/Latin 24 Tf (${text})`;
      const content = `BT 72 740 Td ${line} Tj ET ${objects.length > 0 ? '/Extra Do' : ''}`;
      return [
        `<< /Type /Page /Parent 2 0 R /Contents ${4 + 2 * index} 0 R ${index === 0 ? firstPage : ''} >>`,
        `<< /Length ${content.length} >>\nstream\n${content}\nendstream`,
      ];
    }),
  ];
  const numbered = [...bodies.entries(), ...objects.map((body, index) => [999 + index, body] as const)];
  let [file, table] = ['%PDF-1.7\n', '0 1\n0000000000 65535 f \n'];
  for (const [index, body] of numbered) {
    table += `${index + 1} 1\n${String(file.length).padStart(10, '0')} 00000 n \n`;
    file += `${index + 1} 0 obj\n${body}\nendobj\n`;
  }
  const trailer = `<< /Root 1 0 R /Size 2000 ${password ? encryption(password) : ''} >>`;
  return Buffer.from(`${file}xref\n${table}trailer\n${trailer}\nstartxref\n${file.length}\n%%EOF\n`, 'latin1');
}

/** Revision 5 checks a hash of the password and a salt. With the filter `Identity`, the content stays as it is. */
function encryption(password: string): string {
  const zeros = (bytes: number) => '00'.repeat(bytes);
  const hash = createHash('sha256').update(password).update(Buffer.alloc(8)).digest('hex');
  return `/ID [<00> <00>] /Encrypt << /Filter /Standard /V 5 /R 5 /Length 256 /P -4 /CF << >> /StmF /Identity /StrF /Identity
    /U <${hash}${zeros(16)}> /O <${zeros(48)}> /UE <${zeros(32)}> /OE <${zeros(32)}> /Perms <${zeros(16)}> >>`;
}

export function uuencode(name: string, bytes: Buffer): string {
  const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
  const character = (bits: number) => (bits <= 0 ? '`' : String.fromCharCode(32 + bits));
  let lines = '';
  for (let start = 0; start < bytes.length; start += 45) {
    const line = bytes.subarray(start, start + 45);
    lines += `${character(line.length)}${line.toString('base64').replace(/./g, (one) => character(alphabet.indexOf(one)))}\n`;
  }
  return `begin 666 ${name}\n${lines}\`\nend\n`;
}

export function uint32(...numbers: number[]): Buffer {
  return Buffer.from(Uint32Array.from(numbers).buffer);
}

/** By their tags, which have the id in the upper half and the type in the lower. A string is written as UTF-16. */
export type Properties = Record<number, string | Buffer>;

interface Winmail {
  codePage?: number;
  messageClass?: string;
  properties?: Properties;
  files?: { shortName?: Buffer; content?: Buffer; properties?: Properties }[];
}

export function winmail({ codePage = 1252, messageClass = 'IPM.Note', properties = {}, files = [] }: Winmail): Buffer {
  const attribute = (level: number, id: number, data?: Buffer) =>
    data ? [Buffer.of(level), uint32(id, data.length), data, Buffer.alloc(2)] : [];
  const list = (all: Properties) => {
    const entries = Object.entries(all).map(([tag, value]) => {
      const bytes = typeof value === 'string' ? Buffer.from(`${value}\0`, 'utf16le') : value;
      return Buffer.concat([uint32(Number(tag), 1, bytes.length), bytes, Buffer.alloc(-bytes.length & 3)]);
    });
    // Outlook writes many properties that have a name: this one has a GUID, the name "ab", and a number.
    const named = Buffer.concat([uint32(0x8000_0003, 0, 0, 0, 0, 1, 6), Buffer.from('ab\0\0', 'utf16le'), uint32(7)]);
    return Buffer.concat([uint32(entries.length + 1), named, ...entries]);
  };
  return Buffer.concat([
    uint32(0x223e9f78),
    Buffer.alloc(2),
    ...attribute(1, 0x0006_9007, uint32(codePage, 0)),
    ...attribute(1, 0x0007_8008, Buffer.from(`${messageClass}\0`)),
    ...attribute(1, 0x0006_9003, list(properties)),
    ...files.flatMap((file) => [
      ...attribute(2, 0x0006_9002, Buffer.alloc(14)),
      ...attribute(2, 0x0001_8010, file.shortName),
      ...attribute(2, 0x0006_800f, file.content),
      ...attribute(2, 0x0006_9005, list(file.properties ?? {})),
    ]),
  ]);
}

export const TAG = {
  subject: 0x0037_001f,
  body: 0x1000_001f,
  rtf: 0x1009_0102,
  html: 0x1013_0102,
  object: 0x3701_000d,
  longName: 0x3707_001f,
};
