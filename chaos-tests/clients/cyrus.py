"""Debian's Cyrus with IMAP and JMAP, to compare Holdfast with.

Its packages conflict with Dovecot's, so they are unpacked and not installed. It needs root, the packages `sasl2-bin`,
`libsasl2-modules`, `libshp2`, `libpcre3`, `libical3` and `libxapian30`, and a network namespace of its own for its ports.
Call `unpack` once before entering that namespace: `python3 cyrus.py` does that.
"""

import contextlib
import imaplib
import itertools
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Iterable, Iterator

from rig.host import is_listening
from rig.wait import PATIENCE_S, until

CACHE = pathlib.Path("/var/cache/holdfast-tests/cyrus")
PACKAGES = ["cyrus-common", "cyrus-imapd", "cyrus-caldav"]
IMAP, HTTP = 2143, 2080
SESSION_URL = f"http://127.0.0.1:{HTTP}/jmap/"
ADMIN, USER, PASSWORD = "admin", "ann", "key of the test"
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
httpmodules: jmap
conversations: yes
search_engine: xapian
rfc3028_strict: no
munge8bit: no
"""

SERVICES = """
START {{
  recover cmd="{programs}/ctl_cyrusdb -C {dir}/imapd.conf -r"
}}
SERVICES {{
  imap cmd="{programs}/imapd -C {dir}/imapd.conf" listen="127.0.0.1:{imap}"
  http cmd="{programs}/httpd -C {dir}/imapd.conf" listen="127.0.0.1:{http}"
}}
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


def configure(directory: pathlib.Path, programs: pathlib.Path) -> None:
    for name in ["state/db", "state/socket", "mail", "search", "sieve", "tmp"]:
        (directory / name).mkdir(parents=True)
    settings = CONFIGURATION.format(dir=directory, system_user=SYSTEM_USER, host=HOST, admin=ADMIN)
    (directory / "imapd.conf").write_text(settings)
    (directory / "cyrus.conf").write_text(SERVICES.format(dir=directory, programs=programs, imap=IMAP, http=HTTP))
    for user in [ADMIN, USER]:
        command = ["saslpasswd2", "-p", "-c", "-f", directory / "passwords", "-u", HOST, user]
        subprocess.run(command, input=PASSWORD, text=True, check=True)
    for path in [directory, *directory.rglob("*")]:
        shutil.chown(path, SYSTEM_USER)


@contextlib.contextmanager
def running() -> Iterator[pathlib.Path]:
    """Runs Cyrus with an empty INBOX for `USER`. Yields its temporary directory."""
    files = unpack()
    programs = files / "usr/lib/cyrus/bin"
    libraries = next(files.glob("usr/lib/*/libcyrus.so.0")).parent
    assert not is_listening(IMAP) and not is_listening(HTTP), "the ports are taken: use a network namespace"
    with tempfile.TemporaryDirectory(prefix="cyrus-") as name:
        directory = pathlib.Path(name)
        configure(directory, programs)
        options = ["-C", directory / "imapd.conf", "-M", directory / "cyrus.conf", "-p", directory / "master.pid"]
        environment = {"PATH": os.environ["PATH"], "LD_LIBRARY_PATH": str(libraries)}
        master = subprocess.Popen([programs / "master", *options], env=environment, start_new_session=True)
        try:
            until("Cyrus listens", lambda: master.poll() is not None or (is_listening(IMAP) and is_listening(HTTP)))
            assert master.poll() is None, f"Cyrus exited with status {master.returncode}"
            with log_in(ADMIN) as imap:
                status, reply = imap.create(f"user/{USER}")
                assert status == "OK", reply
            yield directory
        finally:
            # The master leads the process group of its services.
            with contextlib.suppress(ProcessLookupError):
                os.killpg(master.pid, signal.SIGKILL)
            master.wait()


if __name__ == "__main__":
    print(unpack())
