// Serves Debian's Roundcube from a temporary directory: Apache with TLS and HTTP/2, and PHP-FPM with Debian's settings.
//
// The package's `.htaccess` turns on compression and cache headers.
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import type { Cluster } from '../support/cluster';
import { isListening, waitUntil } from '../support/wait';

const MODULES =
  `mpm_event authz_core alias dir mime filter deflate expires headers rewrite setenvif socache_shmcb ssl http2
  proxy proxy_fcgi`.split(/\s+/);
/** Neither server runs its workers as root. */
const USER = userInfo().uid === 0 ? 'www-data' : userInfo().username;

export class Roundcube {
  port = 0;
  private readonly directory = mkdtempSync(join(tmpdir(), 'holdfast-roundcube-'));
  private readonly servers: ChildProcess[] = [];

  /** It uses IMAP of the first node, and the certificate of that node, which the browser trusts. */
  async start(cluster: Cluster): Promise<void> {
    const fpm = readdirSync('/usr/sbin').find((name) => name.startsWith('php-fpm'));
    if (!fpm) throw new Error('there is no php-fpm: run .ci/packages roundcube');
    this.port = await freePort();
    const path = (name: string) => join(this.directory, name);
    symlinkSync('/etc/roundcube/defaults.inc.php', path('defaults.inc.php'));
    symlinkSync('/etc/roundcube/mimetypes.php', path('mimetypes.php'));
    writeFileSync(path('config.inc.php'), roundcubeConfig(this.directory, cluster.port(1, 'imap')));
    writeFileSync(path('fpm.conf'), fpmConfig(this.directory));
    writeFileSync(path('apache.conf'), apacheConfig(this.directory, this.port, join(cluster.directory, 'n1')));
    execFileSync('chown', ['-hR', USER, this.directory]);
    this.spawn(fpm, '--nodaemonize', '--fpm-config', path('fpm.conf'));
    this.spawn('apache2', '-DFOREGROUND', '-f', path('apache.conf'));
    await waitUntil('Roundcube is served', async () => existsSync(path('fpm.sock')) && isListening(this.port));
  }

  /** Prints the errors that the servers have logged. */
  async stop(): Promise<void> {
    for (const server of this.servers) if (server.kill()) await once(server, 'exit');
    const logs = readdirSync(this.directory).filter((name) => name.endsWith('.log'));
    const lines = logs.flatMap((name) => readFileSync(join(this.directory, name), 'utf8').split('\n'));
    for (const line of lines) if (line && !line.includes(':notice]')) console.error(line);
    rmSync(this.directory, { recursive: true });
  }

  private spawn(program: string, ...args: string[]): void {
    // Apache stops by a signal to its process group, so it needs its own.
    const server = spawn(join('/usr/sbin', program), args, { stdio: ['ignore', 'ignore', 'inherit'], detached: true });
    process.once('exit', () => server.kill());
    this.servers.push(server);
  }
}

async function freePort(): Promise<number> {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/** Debian's `config.inc.php`, with other paths. */
function roundcubeConfig(directory: string, imapPort: number): string {
  return `<?php
    $config['db_dsnw'] = 'sqlite:///${directory}/roundcube.db?mode=0640';
    $config['imap_host'] = '127.0.0.1:${imapPort}';
    $config['des_key'] = '${randomBytes(12).toString('hex')}';
    $config['log_dir'] = $config['temp_dir'] = '${directory}';
    $config['plugins'] = [];
    $config['enable_spellcheck'] = false;`;
}

function fpmConfig(directory: string): string {
  return [
    '[global]',
    `error_log = ${directory}/fpm.log`,
    'log_level = warning',
    '[roundcube]',
    `user = ${USER}`,
    `listen = ${directory}/fpm.sock`,
    `listen.owner = ${USER}`,
    'pm = static',
    'pm.max_children = 5',
    `env[ROUNDCUBE_CONFIG_DIR] = ${directory}`,
  ].join('\n');
}

function apacheConfig(directory: string, port: number, nodeDirectory: string): string {
  return `${MODULES.map((name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`).join('\n')}
    ServerName roundcube.localhost
    ServerRoot ${directory}
    DefaultRuntimeDir ${directory}
    PidFile apache.pid
    ErrorLog apache.log
    LogLevel error
    User ${USER}
    Group ${USER}
    Listen 127.0.0.1:${port}
    Protocols h2 http/1.1
    SSLEngine on
    SSLSessionCache shmcb:sessions
    SSLCertificateFile "${nodeDirectory}/service.pem"
    SSLCertificateKeyFile "${nodeDirectory}/service.key"
    TypesConfig /etc/mime.types
    DocumentRoot /var/lib/roundcube/public_html
    DirectoryIndex index.php
    <Directory />
      Options FollowSymLinks
      AllowOverride None
      Require all denied
    </Directory>
    Include /etc/roundcube/apache.conf
    <FilesMatch "\\.php$">
      SetHandler "proxy:unix:${directory}/fpm.sock|fcgi://localhost"
    </FilesMatch>`;
}
