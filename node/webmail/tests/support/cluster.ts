// A real cluster for a test: `holdfast demo` in a temporary directory.
//
// `HOLDFAST_PROGRAMS` names the directory with the programs and the built webmail.
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { isListening, waitUntil } from './wait';

export interface ClusterOptions {
  nodes?: number;
  /** More options for `holdfast demo`. */
  demoOptions?: string[];
  /** More lines for the table `[service]` of the cluster file. */
  serviceLines?: string[];
  /** A directory that stays after the end, instead of a temporary one. */
  keptIn?: string;
}

export const PASSWORD = 'demo';
const PORT_STEP = 1000;
/** Below the ports that the kernel hands out, and apart from those of a demo with its defaults. */
const FIRST_BASE_PORT = 10_000;
const PORTS = { smtp: 25, lmtp: 24, imap: 143, https: 443, admin: 90 };

function program(name: string): string {
  if (!process.env.HOLDFAST_PROGRAMS) throw new Error('set HOLDFAST_PROGRAMS to the directory of the programs');
  return join(process.env.HOLDFAST_PROGRAMS, name);
}

async function startDemo(options: string[]): Promise<ChildProcess> {
  const demo = spawn(program('holdfast'), ['demo', ...options], { stdio: ['ignore', 'pipe', 'inherit'] });
  process.once('exit', () => demo.kill());
  await new Promise<void>((resolve, reject) => {
    createInterface(demo.stdout).on('line', (line) => {
      if (line.startsWith('ready')) resolve();
    });
    demo.once('error', reject).once('exit', () => reject(new Error(`holdfast demo ${options.join(' ')} has ended`)));
  });
  return demo;
}

async function stopDemo(demo: ChildProcess): Promise<void> {
  if (demo.kill()) await once(demo, 'exit');
}

export class Cluster {
  private constructor(
    readonly directory: string,
    /** Their numbers, from 1. */
    readonly nodes: number[],
    private readonly basePort: number,
    private readonly demo: ChildProcess,
    private readonly isKept: boolean,
  ) {}

  /** Has the accounts `user1@demo.test` to `user5@demo.test`. */
  static async start({ nodes = 1, demoOptions = [], serviceLines, keptIn }: ClusterOptions = {}): Promise<Cluster> {
    const directory = keptIn ?? mkdtempSync(join(tmpdir(), 'holdfast-webmail-'));
    const numbers = Array.from({ length: nodes }, (_, index) => index + 1);
    let basePort = FIRST_BASE_PORT;
    while (await isListening(basePort + PORT_STEP + PORTS.admin)) basePort += nodes * PORT_STEP;
    const shape = { dir: directory, nodes, shelves: 1, groups: 1, accounts: 5, 'base-port': basePort };
    const options = Object.entries(shape).map(([name, value]) => `--${name}=${value}`);
    let demo = await startDemo([...options, ...demoOptions]);
    // The first start writes the file.
    if (serviceLines) {
      await stopDemo(demo);
      const file = join(directory, 'cluster.toml');
      writeFileSync(file, readFileSync(file, 'utf8').replace('\n[service]', ['$&', ...serviceLines].join('\n')));
      demo = await startDemo([...options, ...demoOptions]);
    }
    return new Cluster(directory, numbers, basePort, demo, keptIn !== undefined);
  }

  port(node: number, service: keyof typeof PORTS): number {
    return this.basePort + node * PORT_STEP + PORTS[service];
  }

  /** Runs `holdfast` for this cluster, and returns its output. */
  async run(...args: string[]): Promise<string> {
    return (await promisify(execFile)(program('holdfast'), ['--dir', this.directory, ...args])).stdout;
  }

  async kill(node: number): Promise<void> {
    process.kill(Number(readFileSync(join(this.directory, `n${node}`, 'pid'), 'utf8')), 'SIGKILL');
    await waitUntil(`n${node} is gone`, async () => !(await isListening(this.port(node, 'https'))));
  }

  /** The demo stops it at the end, by its pid file. */
  async restart(node: number): Promise<void> {
    const args = ['--config', join(this.directory, 'cluster.toml'), '--node', `n${node}`];
    spawn(program('holdfast-node'), args, { stdio: 'ignore' }).unref();
    await waitUntil('the cluster is healthy', () => this.run('status').then(Boolean, () => false));
  }

  async stop(): Promise<void> {
    await stopDemo(this.demo);
    if (!this.isKept) rmSync(this.directory, { recursive: true, force: true });
  }
}
