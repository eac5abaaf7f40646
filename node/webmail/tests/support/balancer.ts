// A TCP load balancer, which stands for the DNS or the floating address of a real site. It can add a round trip time.
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

export class Balancer {
  roundTripMs = 0;
  /** While set, nothing passes from the servers to the browser. */
  dropsResponses = false;
  /** While set, connections are refused. */
  isDown = false;
  /** Bytes that the servers have sent. */
  responseBytes = 0;

  private readonly sockets = new Set<Socket>();
  private readonly server = createServer({ noDelay: true }, (client) => this.forward(this.track(client), 0));

  /** A connection goes to the first of `backends` that takes it. */
  private constructor(private readonly backends: number[]) {}

  static async start(backends: number[]): Promise<Balancer> {
    const balancer = new Balancer(backends);
    await once(balancer.server.listen(0, '127.0.0.1'), 'listening');
    return balancer;
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  cutConnections(): void {
    for (const socket of this.sockets) socket.destroy();
  }

  stop(): void {
    this.server.close();
    this.cutConnections();
  }

  private track(socket: Socket): Socket {
    this.sockets.add(socket);
    return socket.on('error', () => undefined).on('close', () => this.sockets.delete(socket));
  }

  private forward(client: Socket, index: number): void {
    const port = this.backends[index];
    if (port === undefined || this.isDown) {
      client.destroy();
      return;
    }
    const backend = this.track(connect({ port, host: '127.0.0.1', noDelay: true }));
    const tryNext = () => this.forward(client, index + 1);
    backend.once('error', tryNext).once('connect', () => {
      backend.off('error', tryNext);
      // TCP's handshake costs a round trip before the first byte.
      const openAt = performance.now() + this.roundTripMs;
      this.relay(client, backend, openAt, () => true);
      this.relay(backend, client, openAt, (bytes) => {
        this.responseBytes += bytes;
        return !this.dropsResponses;
      });
    });
  }

  private relay(from: Socket, to: Socket, openAt: number, passes: (bytes: number) => boolean): void {
    let queue = Promise.resolve();
    const later = (step: () => void) => {
      const due = Math.max(performance.now(), openAt) + this.roundTripMs / 2;
      queue = queue.then(async () => {
        if (due > performance.now()) await new Promise((resolve) => setTimeout(resolve, due - performance.now()));
        step();
      });
    };
    from.on('data', (data) => {
      if (passes(data.length)) later(() => to.write(data));
    });
    from.on('close', () => later(() => to.end()));
  }
}
