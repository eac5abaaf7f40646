// A push service at 127.0.0.1, and the browser's side of it. A real browser subscribes only at its maker's service.
//
// It takes the node's messages, decrypts them (RFC 8291), and delivers them to the service worker by the DevTools protocol.
import { execFileSync } from 'node:child_process';
import { createDecipheriv, createECDH, hkdfSync, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { Page, Worker } from 'playwright-core';
import { waitUntil } from './wait';

export class PushService {
  /** The messages that have arrived, with the paths of their endpoints. */
  readonly messages: { path: string; text: string }[] = [];

  private readonly directory = mkdtempSync(join(tmpdir(), 'holdfast-push-'));
  private readonly device = createECDH('prime256v1');
  private readonly authSecret = randomBytes(16);
  private server?: Server;
  private deliver?: (data: string) => Promise<unknown>;

  /** The options of `holdfast demo` with which it calls this service. */
  get demoOptions(): string[] {
    return ['--push', `--push-ca=${join(this.directory, 'ca.pem')}`];
  }

  async start(): Promise<void> {
    const certify = (name: string, options: string) => {
      const common = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=${name}`;
      const args = `${common} -keyout ${name}.key -out ${name}.pem ${options}`.trim().split(' ');
      execFileSync('openssl', args, { cwd: this.directory, stdio: 'pipe' });
    };
    certify('ca', '');
    certify('push', '-CA ca.pem -CAkey ca.key -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE');
    this.device.generateKeys();
    const [key, cert] = ['push.key', 'push.pem'].map((name) => readFileSync(join(this.directory, name)));
    this.server = createServer({ key, cert }, (request, response) => {
      void buffer(request).then(async (body) => {
        const text = this.decrypt(body);
        response.writeHead(201).end();
        await this.deliver?.(text).catch(() => undefined);
        this.messages.push({ path: request.url ?? '', text });
      });
    });
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
  }

  stop(): void {
    this.server?.close().closeAllConnections();
    rmSync(this.directory, { recursive: true });
  }

  /** Takes the place of the browser's service in `worker`. `page` is any that stays open. Each subscription has a new path. */
  async connect(page: Page, worker: Worker): Promise<void> {
    const url = `https://127.0.0.1:${(this.server?.address() as AddressInfo).port}`;
    const keys = { p256dh: this.device.getPublicKey('base64url'), auth: this.authSecret.toString('base64url') };
    await worker.evaluate(
      ({ url, keys }) => {
        let [current, count] = [null as object | null, 0];
        const subscribe = (options: object) => {
          const endpoint = `${url}/${++count}`;
          const unsubscribe = () => Promise.resolve((current = null));
          return Promise.resolve((current = { endpoint, options, unsubscribe, toJSON: () => ({ endpoint, keys }) }));
        };
        Object.assign(PushManager.prototype, { subscribe, getSubscription: () => Promise.resolve(current) });
      },
      { url, keys },
    );
    const devTools = await page.context().newCDPSession(page);
    let id: string | undefined;
    devTools.on('ServiceWorker.workerRegistrationUpdated', ({ registrations }) => {
      id ??= registrations[0]?.registrationId;
    });
    await devTools.send('ServiceWorker.enable');
    const target = {
      registrationId: await waitUntil('the worker is listed', () => id),
      origin: new URL(worker.url()).origin,
    };
    this.messages.length = 0;
    this.deliver = (data) => devTools.send('ServiceWorker.deliverPushMessage', { ...target, data });
  }

  private decrypt(body: Buffer): string {
    const [salt, sender, record] = [body.subarray(0, 16), body.subarray(21, 86), body.subarray(86)];
    const derive = (secret: Buffer, withSalt: Buffer, info: Buffer | string, bytes: number) =>
      Buffer.from(hkdfSync('sha256', secret, withSalt, info, bytes));
    const parties = Buffer.concat([Buffer.from('WebPush: info\0'), this.device.getPublicKey(), sender]);
    const secret = derive(this.device.computeSecret(sender), this.authSecret, parties, 32);
    const key = derive(secret, salt, 'Content-Encoding: aes128gcm\0', 16);
    const cipher = createDecipheriv('aes-128-gcm', key, derive(secret, salt, 'Content-Encoding: nonce\0', 12));
    cipher.setAuthTag(record.subarray(-16));
    const padded = Buffer.concat([cipher.update(record.subarray(0, -16)), cipher.final()]);
    return padded.subarray(0, padded.lastIndexOf(2)).toString();
  }
}
