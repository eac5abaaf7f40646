"""Debian's Cyrus with IMAP, JMAP and CalDAV, to compare Holdfast with.

Its packages conflict with Dovecot's, so they are unpacked and not installed. It needs root, the packages `sasl2-bin`,
`libsasl2-modules`, `libshp2`, `libpcre3`, `libical3` and `libxapian30`, and a network namespace of its own for its
ports. Call `unpack` once before entering that namespace: `python3 -m peers.cyrus` does that.
"""

import base64
import contextlib
import imaplib
import itertools
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import tempfile
from collections.abc import Iterable, Iterator

from rig.host import is_listening
from rig.wait import PATIENCE_S, until

CACHE = pathlib.Path("/var/cache/holdfast-tests/cyrus")
PACKAGES = ["cyrus-common", "cyrus-imapd", "cyrus-caldav"]
IMAP, HTTP, LMTP, SIEVE = 2143, 2080, 2024, 2190
SESSION_URL = f"http://127.0.0.1:{HTTP}/jmap/"
DAV_URL = f"http://127.0.0.1:{HTTP}/dav/calendars/"
ADMIN, USER, COLLEAGUE, PASSWORD = "admin", "ann", "bea", "key of the test"
MESSAGES_PER_APPEND = 1000
HOST, SYSTEM_USER = "cyrus.test", "nobody"

# JMAP needs conversations and a search engine.
CONFIGURATION = """
configdirectory: {dir}/state
defaultpartition: default
partition-default: {dir}/mail
defaultsearchtier: default
defaultsearchpartition-default: {dir}/search
sievedir: {dir}/sieve
temp_path: {dir}/tmp
cyrus_user: {system_user}
servername: {host}
admins: {admin}
allowplaintext: yes
sasl_pwcheck_method: auxprop
sasl_auxprop_plugin: sasldb
sasl_sasldb_path: {dir}/passwords
sasl_mech_list: PLAIN LOGIN
httpmodules: {modules}
conversations: yes
search_engine: xapian
rfc3028_strict: no
munge8bit: no
"""

CALENDAR_SETTINGS = """
calendar_user_address_set: {host}
smtp_backend: host
smtp_host: 127.0.0.1:{relay}/noauth
"""

SERVICES = """
START {{
  recover cmd="{programs}/ctl_cyrusdb -C {dir}/imapd.conf -r"
}}
SERVICES {{
  imap cmd="{programs}/imapd -C {dir}/imapd.conf" listen="127.0.0.1:{imap}"
  http cmd="{programs}/httpd -C {dir}/imapd.conf" listen="127.0.0.1:{http}"
{more}}}
"""

CALENDAR_SERVICES = """
  lmtp cmd="{programs}/lmtpd -C {dir}/imapd.conf -a" listen="127.0.0.1:{lmtp}"
  sieve cmd="{programs}/timsieved -C {dir}/imapd.conf" listen="127.0.0.1:{sieve}"
"""


def unpack() -> pathlib.Path:
    """Returns the directory with the files of the packages, which it downloads the first time."""
    if not CACHE.exists():
        CACHE.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=CACHE.parent) as name:
            downloads = pathlib.Path(name)
            subprocess.run(["apt-get", "-q", "download", *PACKAGES], cwd=downloads, check=True)
            for package in downloads.glob("*.deb"):
                subprocess.run(["dpkg", "-x", package, downloads / "files"], check=True)
            (downloads / "files").rename(CACHE)
    return CACHE


def log_in(user: str = USER) -> imaplib.IMAP4:
    imap = imaplib.IMAP4("127.0.0.1", IMAP, timeout=PATIENCE_S)
    imap.login(user, PASSWORD)
    return imap


def fill(messages: Iterable[bytes]) -> None:
    """Appends messages with CRLF line ends to the INBOX, many in each transaction (RFC 3502)."""
    rest = iter(messages)
    with log_in() as imap:
        while batch := list(itertools.islice(rest, MESSAGES_PER_APPEND)):
            imap.send(b"fill APPEND INBOX" + b"".join(b" {%d+}\r\n%s" % (len(one), one) for one in batch) + b"\r\n")
            while (reply := imap.readline()).startswith(b"* "):
                pass
            assert reply.startswith(b"fill OK"), reply


def activate_script(user: str, script: str) -> None:
    """Stores a Sieve script by ManageSieve, and activates it."""
    login = base64.b64encode(f"\0{user}\0{PASSWORD}".encode()).decode()
    upload = f'PUTSCRIPT "main" {{{len(script.encode())}+}}\r\n{script}'
    with socket.create_connection(("127.0.0.1", SIEVE), PATIENCE_S) as server, server.makefile() as lines:
        # The greeting comes without a command.
        for command in [None, f'AUTHENTICATE "PLAIN" "{login}"', upload, 'SETACTIVE "main"']:
            if command:
                server.sendall(f"{command}\r\n".encode())
            reply = next(line for line in lines if line.startswith(("OK", "NO", "BYE")))
            assert reply.startswith("OK"), (command, reply)


def configure(directory: pathlib.Path, programs: pathlib.Path, relay: int | None = None) -> None:
    for name in ["state/db", "state/socket", "mail", "search", "sieve", "tmp"]:
        (directory / name).mkdir(parents=True)
    modules = "caldav" if relay else "jmap"
    settings = CONFIGURATION.format(dir=directory, system_user=SYSTEM_USER, host=HOST, admin=ADMIN, modules=modules)
    more = ""
    if relay:
        settings += CALENDAR_SETTINGS.format(host=HOST, relay=relay)
        more = CALENDAR_SERVICES.format(dir=directory, programs=programs, lmtp=LMTP, sieve=SIEVE)
    (directory / "imapd.conf").write_text(settings)
    services = SERVICES.format(dir=directory, programs=programs, imap=IMAP, http=HTTP, more=more)
    (directory / "cyrus.conf").write_text(services)
    for user in [ADMIN, USER, COLLEAGUE]:
        command = ["saslpasswd2", "-p", "-c", "-f", directory / "passwords", "-u", HOST, user]
        subprocess.run(command, input=PASSWORD, text=True, check=True)
    for path in [directory, *directory.rglob("*")]:
        shutil.chown(path, SYSTEM_USER)


@contextlib.contextmanager
def running(relay: int | None = None) -> Iterator[pathlib.Path]:
    """Runs Cyrus with an empty INBOX for `USER` and `COLLEAGUE`. Yields its temporary directory.

    With `relay` it serves CalDAV in place of JMAP, and sends invitations to that port on loopback.
    """
    files = unpack()
    programs = files / "usr/lib/cyrus/bin"
    libraries = next(files.glob("usr/lib/*/libcyrus.so.0")).parent
    assert not is_listening(IMAP) and not is_listening(HTTP), "the ports are taken: use a network namespace"
    with tempfile.TemporaryDirectory(prefix="cyrus-") as name:
        directory = pathlib.Path(name)
        configure(directory, programs, relay)
        options = ["-C", directory / "imapd.conf", "-M", directory / "cyrus.conf", "-p", directory / "master.pid"]
        environment = {"PATH": os.environ["PATH"], "LD_LIBRARY_PATH": str(libraries)}
        master = subprocess.Popen([programs / "master", *options], env=environment, start_new_session=True)
        try:
            until("Cyrus listens", lambda: master.poll() is not None or (is_listening(IMAP) and is_listening(HTTP)))
            assert master.poll() is None, f"Cyrus exited with status {master.returncode}"
            with log_in(ADMIN) as imap:
                for user in [USER, COLLEAGUE]:
                    status, reply = imap.create(f"user/{user}")
                    assert status == "OK", reply
            yield directory
        finally:
            # The master leads the process group of its services.
            with contextlib.suppress(ProcessLookupError):
                os.killpg(master.pid, signal.SIGKILL)
            master.wait()


if __name__ == "__main__":
    print(unpack())
