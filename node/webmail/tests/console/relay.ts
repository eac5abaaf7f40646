// The SMTP server that gets a demo's mail for other sites.
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { waitUntil } from '../support/wait';

export class Relay {
  /** While set, it accepts nothing, so that mail stays in the queue. */
  isDeferring = false;

  private readonly messages: string[] = [];
  private readonly server = createServer((socket) => this.serve(socket)).unref();

  static async start(): Promise<Relay> {
    const relay = new Relay();
    await once(relay.server.listen(0, '127.0.0.1'), 'listening');
    return relay;
  }

  get demoOption(): string {
    return `--relay=127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** Waits for a message that matches, and returns the first group of the match. */
  find(pattern: RegExp): Promise<string> {
    const search = () => this.messages.map((text) => pattern.exec(text)?.[1]).find(Boolean);
    return waitUntil(`a message has ${pattern.source}`, search);
  }

  private serve(socket: Socket): void {
    socket.on('error', () => undefined).unref();
    if (this.isDeferring) {
      socket.end('421 Try again later\r\n');
      return;
    }
    let data: string[] | undefined;
    const answer = (line: string): string | undefined => {
      if (!data) {
        if (line === 'DATA') data = [];
        return { DATA: '354 Go on', QUIT: '221 Bye' }[line] ?? '250 OK';
      }
      if (line !== '.') {
        data.push(line);
        return undefined;
      }
      this.messages.push(data.join('\n'));
      data = undefined;
      return '250 Accepted';
    };
    socket.write('220 relay.example.net\r\n');
    const lines = createInterface({ input: socket, crlfDelay: Infinity }).on('error', () => undefined);
    lines.on('line', (line) => {
      const reply = answer(line);
      if (reply) socket.write(`${reply}\r\n`);
    });
  }
}
