"""The server that `migration.py` migrates from: the distribution's Dovecot, and an SMTP server that delivers to its Maildirs."""

import contextlib
import itertools
import os
import pathlib
import shutil
import signal
import socketserver
import subprocess
import threading
import time

from rig.host import is_listening
from rig.wait import until

IMAP, IMAPS, POP3, POP3S, SMTP, SIEVE = 1143, 1993, 1110, 1995, 1025, 1190
MASTER, MASTER_PASSWORD = "boss", "key of the boss"

CONFIGURATION = """
protocols = imap pop3 sieve
listen = 127.0.0.1
base_dir = {dir}/run
state_dir = {dir}/state
log_path = {dir}/log
ssl_cert = <{dir}/both.pem
ssl_key = <{dir}/both.pem
disable_plaintext_auth = no
login_trusted_networks = 127.0.0.1
auth_failure_delay = 0
auth_mechanisms = {mechanisms}
default_login_user = dovecot
first_valid_uid = 1
mail_location = maildir:{dir}/mail/%u
namespace inbox {{
  inbox = yes
  separator = /
}}
passdb {{
  driver = passwd-file
  args = {dir}/masters
  master = yes
  result_success = continue
}}
passdb {{
  driver = passwd-file
  args = {dir}/users
}}
userdb {{
  driver = static
  args = uid=dovecot gid=dovecot home={dir}/mail/%u
}}
plugin {{
  sieve = file:{dir}/sieve/%u/scripts;active={dir}/sieve/%u/active
}}
service managesieve-login {{
  inet_listener sieve {{
    port = {SIEVE}
  }}
}}
service imap-login {{
  inet_listener imap {{
    port = {IMAP}
  }}
  inet_listener imaps {{
    port = {IMAPS}
  }}
}}
service pop3-login {{
  inet_listener pop3 {{
    port = {POP3}
  }}
  inet_listener pop3s {{
    port = {POP3S}
  }}
}}
"""


class OldServer:
    """Needs root, and a network namespace of its own for its ports. `settings` precede the configuration."""

    def __init__(self, directory, passwords, settings="", mechanisms="plain"):
        self.dir, self.numbers, self.senders = pathlib.Path(directory), itertools.count(), []
        self.defers_mail = False
        self.dovecot = None
        # A user's lock is held while mail is delivered, and while the directory is away.
        self.locks = {user: threading.Lock() for user in passwords}
        for name in ("mail", "sieve"):
            (self.dir / name).mkdir(parents=True)
            shutil.chown(self.dir / name, "dovecot")
        # Self-signed, for another name, and in one file with its key, as on many old servers.
        self.certificate = self.dir / "both.pem"
        request = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=old -out both.pem -keyout both.pem"
        subprocess.run(request.split(), cwd=self.dir, check=True, capture_output=True)
        (self.dir / "masters").write_text(f"{MASTER}:{{PLAIN}}{MASTER_PASSWORD}\n")
        (self.dir / "users").write_text("".join(f"{user}:{{PLAIN}}{password}\n" for user, password in passwords.items()))
        (self.dir / "dovecot.conf").write_text(settings + CONFIGURATION.format(dir=self.dir, mechanisms=mechanisms, **globals()))

    def options(self, *login):
        """The arguments with which the tool reaches it. `login` replaces the master user."""
        url = f"imaps://127.0.0.1:{IMAPS}"
        ports = ["--pop3-port", str(POP3S), "--sieve-port", str(SIEVE)]
        return [url, *(login or ["--master", MASTER, "--password-stdin"]), "--certificate", self.certificate, *ports]

    def maildir(self, user):
        return self.dir / "mail" / user

    def give_to_dovecot(self, user):
        subprocess.run(["chown", "-R", "dovecot:", self.maildir(user)], check=True)

    def activate_script(self, user, text):
        """Gives a user the active Sieve script `main`."""
        home = self.dir / "sieve" / user
        (home / "scripts").mkdir(parents=True)
        (home / "scripts" / "main.sieve").write_text(text)
        (home / "active").symlink_to("scripts/main.sieve")
        subprocess.run(["chown", "-hR", "dovecot:", home], check=True)

    @contextlib.contextmanager
    def without_directory(self, user):
        """As if the user's file system were not mounted: Dovecot creates an empty account. Deliveries wait."""
        maildir, away = self.maildir(user), self.dir / f"away-{user}"

        def put_back():
            shutil.rmtree(maildir, ignore_errors=True)
            with contextlib.suppress(OSError):
                return away.rename(maildir)

        with self.locks[user]:
            maildir.rename(away)
            try:
                yield
            finally:
                until("the directory is back", put_back)

    def deliver(self, user, message):
        with self.locks.setdefault(user, threading.Lock()):
            self.store(user, message)

    def store(self, user, message):
        for name in ("cur", "new", "tmp"):
            (self.maildir(user) / name).mkdir(parents=True, exist_ok=True)
        for directory in (self.maildir(user), *(self.maildir(user) / name for name in ("cur", "new", "tmp"))):
            shutil.chown(directory, "dovecot")
        name = f"{int(time.time())}.M{next(self.numbers):06}.old"
        (self.maildir(user) / "tmp" / name).write_bytes(message.replace(b"\r\n", b"\n"))
        os.rename(self.maildir(user) / "tmp" / name, self.maildir(user) / "new" / name)

    def start(self):
        self.dovecot = subprocess.Popen(["/usr/sbin/dovecot", "-F", "-c", self.dir / "dovecot.conf"])
        until("Dovecot listens", lambda: all(is_listening(port) for port in (POP3S, IMAPS, SIEVE)))

    def kill(self):
        """Kills Dovecot with all its sessions."""
        self.dovecot.send_signal(signal.SIGSTOP)
        subprocess.run(["pkill", "-KILL", "-P", str(self.dovecot.pid)], check=True)
        self.dovecot.kill()
        self.dovecot.wait()
        until("Dovecot's ports are free", lambda: not any(is_listening(port) for port in (IMAP, IMAPS, POP3, POP3S, SIEVE)))

    @contextlib.contextmanager
    def running(self):
        old = self

        class Session(socketserver.StreamRequestHandler):
            def handle(self):
                # A node may be killed at any time.
                with contextlib.suppress(ConnectionError):
                    self.talk()

            def read_data(self):
                lines = []
                while (line := self.rfile.readline()) != b".\r\n":
                    if not line:
                        raise ConnectionError("the connection has ended within a message")
                    lines.append(line)
                return b"".join(lines)

            def talk(self):
                recipients = []
                self.wfile.write(b"220 old\r\n")
                for line in self.rfile:
                    verb, path = line[:4].upper(), line.partition(b"<")[2].partition(b">")[0].decode()
                    if verb == b"MAIL" and old.defers_mail:
                        self.wfile.write(b"451 4.3.0 later\r\n")
                        continue
                    if verb == b"MAIL":
                        recipients = []
                        old.senders.append(path)
                    elif verb == b"RCPT":
                        recipients.append(path)
                    elif verb == b"DATA":
                        self.wfile.write(b"354 go on\r\n")
                        message = self.read_data()
                        for recipient in recipients:
                            old.deliver(recipient, message)
                    self.wfile.write(b"250 ok\r\n")

        socketserver.ThreadingTCPServer.allow_reuse_address = socketserver.ThreadingTCPServer.daemon_threads = True
        with socketserver.ThreadingTCPServer(("127.0.0.1", SMTP), Session) as smtp:
            threading.Thread(target=smtp.serve_forever, daemon=True).start()
            try:
                self.start()
                yield self
            finally:
                self.dovecot.terminate()
                self.dovecot.wait()
                smtp.shutdown()
