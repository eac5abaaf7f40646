// Generates the mail of the benchmark, the same in each run: plain text, HTML, attachments and short threads.

/** The last words of each body. They tell which message is on the screen, and that all of it is there. */
export const END_MARK = /End of (plain|HTML) message (\d+)\./g;
/** The newest messages are unread. */
export const UNREAD_MESSAGES = 60;

const FIRST_DATE_MS = Date.UTC(2016, 0, 1);
const INTERVAL_MS = 47 * 60 * 1000;
const GIVEN_NAMES = 'Ann Ben Carla David Elif Farid Grace Hiro Ines Jonas Kavya Liam Mara Noor Oskar'.split(' ');
const FAMILY_NAMES = 'Lee Novak Okafor Petrov Quinn Rossi Silva Tanaka Usman Vogel Walsh Young Zhang'.split(' ');
const WORDS = `the of and to in for with on is that we please meeting report budget draft schedule sample results review
  project seminar deadline laboratory order invoice travel request update notes figure table server backup week Monday
  Friday morning room agenda proposal comments version attached question answer thanks measurement student paper`.split(
  /\s+/,
);

/** Pseudo-random choices that depend only on the seed. */
class Choices {
  private state: number;

  constructor(seed: number) {
    this.state = Math.imul(seed, 0x9e3779b1);
  }

  below(limit: number): number {
    this.state = (Math.imul(this.state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((this.state / 2 ** 32) * limit);
  }

  oneOf(items: string[]): string {
    return items[this.below(items.length)] ?? '';
  }

  words(count: number): string {
    return Array.from({ length: count }, () => this.oneOf(WORDS)).join(' ');
  }

  paragraph(): string {
    return `${Array.from({ length: 3 + this.below(4) }, () => this.words(9)).join('\n')}.`;
  }
}

/** Of 20 messages, three form a thread. */
function firstOfThread(number: number): number {
  return number - ({ 6: 3, 12: 9 }[number % 20] ?? 0);
}

/** Message `number` of `count`, as an entry of an mbox. The first is the oldest. */
export function mboxEntry(number: number, count: number): string {
  const choices = new Choices(number);
  const [given, family] = [choices.oneOf(GIVEN_NAMES), choices.oneOf(FAMILY_NAMES)];
  const address = `${given}.${family}@example.org`.toLowerCase();
  const date = new Date(FIRST_DATE_MS + number * INTERVAL_MS).toUTCString();
  const first = firstOfThread(number);
  const isReply = first !== number;
  const hop = (host: string) => `Received: from ${host} by mx.demo.test with ESMTPS id ${number};\n\t${date}`;
  return [
    date.replace(/^(\w+), (\d+) (\w+) (\d+) (\S+) GMT$/, `From ${address} $1 $3 $2 $5 $4`),
    ...['out.example.org', 'desk.example.org'].map(hop),
    `From: ${given} ${family} <${address}>`,
    'To: user1@demo.test',
    `Subject: ${isReply ? 'Re: ' : ''}${new Choices(-first).words(5)}`,
    `Date: ${date}`,
    `Message-ID: <${number}@example.org>`,
    ...(isReply ? [`In-Reply-To: <${first}@example.org>`, `References: <${first}@example.org>`] : []),
    `Status: ${number > count - UNREAD_MESSAGES ? 'O' : 'RO'}`,
    'MIME-Version: 1.0',
    content(number, choices),
    '\n',
  ].join('\n');
}

function content(number: number, choices: Choices): string {
  const paragraphs = Array.from({ length: 3 + choices.below(8) }, () => choices.paragraph());
  const kind = number % 2 === 0 ? 'plain' : 'HTML';
  paragraphs.push(`End of ${kind} message ${number}.`);
  const plain = `Content-Type: text/plain; charset=utf-8\n\n${paragraphs.join('\n\n')}`;
  const body = kind === 'plain' ? plain : multipart('alternative', plain, htmlPart(paragraphs));
  return number % 25 === 9 ? multipart('mixed', body, attachment(choices)) : body;
}

function htmlPart(paragraphs: string[]): string {
  const cell = 'padding: 12px 24px; font: 15px/1.5 Arial, sans-serif; color: #222; border-bottom: 1px solid #ddd';
  return [
    'Content-Type: text/html; charset=utf-8\n',
    '<html><body style="background: #f4f4f4"><table width="600" align="center" bgcolor="#ffffff">',
    ...paragraphs.map(
      (text) => `<tr><td style="${cell}">\n<p>${text}</p><a href="https://example.org/">More</a></td></tr>`,
    ),
    '</table></body></html>',
  ].join('\n');
}

function attachment(choices: Choices): string {
  const bytes = Buffer.from(Array.from({ length: 20_000 }, () => choices.below(256)));
  return [
    'Content-Type: application/octet-stream',
    'Content-Disposition: attachment; filename="results.dat"',
    'Content-Transfer-Encoding: base64\n',
    bytes.toString('base64').replace(/.{76}/g, '$&\n'),
  ].join('\n');
}

function multipart(subtype: string, ...parts: string[]): string {
  const head = `Content-Type: multipart/${subtype}; boundary=${subtype}\n`;
  return [head, ...parts.map((part) => `--${subtype}\n${part}`), `--${subtype}--`].join('\n');
}
