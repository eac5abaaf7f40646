"""What the scenarios of mailing lists run: a demo, and Postfix, a resolver and a sink for the other sites."""

import asyncio
import collections
import contextlib
import html
import os
import socketserver
import subprocess
import threading
import time

from rig.demo import ANN, Demo
from rig.host import background, is_listening
from rig.mail import subject_of
from rig.wait import until
from rig.web import Browser

LIST = "physics@demo.test"
SINK_PORT, POSTFIX_PORT = 2525, 2526
POSTFIX_MAIN = """
compatibility_level = 3.6
queue_directory = {root}/queue
data_directory = {root}/data
maillog_file = {root}/log
maillog_file_prefixes = {root}
myhostname = relay.example.net
mydestination =
alias_maps =
mynetworks = 127.0.0.0/8
inet_interfaces = loopback-only
inet_protocols = ipv4
smtpd_peername_lookup = no
in_flow_delay = 0
relayhost = [127.0.0.1]:{sink}
"""
POSTFIX_MASTER = f"""
127.0.0.1:{POSTFIX_PORT} inet n - n - - smtpd
smtp unix - - n - - smtp
lmtp unix - - n - - lmtp
cleanup unix n - n - 0 cleanup
qmgr unix n - n 300 1 qmgr
rewrite unix - - n - - trivial-rewrite
bounce unix - - n - 0 bounce
defer unix - - n - 0 bounce
trace unix - - n - 0 bounce
flush unix n - n 1000? 0 flush
proxymap unix - - n - - proxymap
error unix - - n - - error
retry unix - - n - - error
anvil unix - - n - 1 anvil
scache unix - - n - 1 scache
postlog unix-dgram n - n - 1 postlogd
"""

Copy = collections.namedtuple("Copy", "time sender recipient data")


class Site(Demo):
    """A demo with mailing lists. By default it relays to the sink."""

    def __init__(self, programs, work, relay=SINK_PORT, **options):
        super().__init__(programs, work / "demo", relay=relay, **options)

    def lists(self, *arguments, **options):
        return self.tool_json("mailing-list", *arguments, **options)

    def create_list(self, address, members, *settings):
        """Ann owns it."""
        self.lists("add", address, "--owner", ANN, *(f"--set={setting}" for setting in settings))
        file = self.directory.with_name("members")
        file.write_text("".join(f"{member}\n" for member in members))
        self.lists("member", "add", address, "--file", file)

    def page(self, node, path, form=None):
        """The status and the text of a page, after redirects, for a stranger. Waits out a failover."""
        browser = Browser(self, node)
        status = until(f"n{node} serves {path}", lambda: (status := browser.open(path, form)) != 503 and status)
        return status, html.unescape(browser.page)


def subjects_up_to(site, node, member, last):
    """Waits until a member has the post `last`, and returns the subjects of all its mail."""
    return until(f"{member} has {last}", lambda: last in (subjects := [*map(subject_of, site.inbox(node, member))]) and subjects)


class Sink:
    """An SMTP server that accepts everything, and appends a `Copy` to `copies` with each 250. `shorten` selects the data to keep."""

    def __init__(self, shorten=bytes):
        self.copies, self.shorten, loop = [], shorten, asyncio.new_event_loop()
        loop.run_until_complete(asyncio.start_server(self.serve, "127.0.0.1", SINK_PORT, limit=1 << 24, backlog=1024))
        threading.Thread(target=loop.run_forever, daemon=True).start()

    async def serve(self, reader, writer):
        with contextlib.suppress(ConnectionError, asyncio.IncompleteReadError), contextlib.closing(writer):
            writer.write(b"220 sink.example.net\r\n")
            while line := (await reader.readline()).decode():
                verb, path, reply = line[:4].upper(), line.partition("<")[2].partition(">")[0], b"250 ok\r\n"
                if verb == "EHLO":
                    reply = b"250-sink.example.net\r\n250-PIPELINING\r\n250 8BITMIME\r\n"
                elif verb == "MAIL":
                    sender, recipients = path, []
                elif verb == "RCPT":
                    recipients.append(path)
                elif verb == "DATA":
                    writer.write(b"354 go on\r\n")
                    data = self.shorten((await reader.readuntil(b"\r\n.\r\n"))[:-3].replace(b"\r\n..", b"\r\n."))
                    self.copies += [Copy(time.monotonic(), sender, recipient, data) for recipient in recipients]
                elif verb == "QUIT":
                    return writer.write(b"221 bye\r\n")
                writer.write(reply)


@contextlib.contextmanager
def postfix(root, settings=""):
    """Debian's Postfix with a configuration of its own. It relays to the sink, and its resolver is at 127.0.0.1."""
    (root / "queue").mkdir(parents=True)
    (root / "main.cf").write_text(POSTFIX_MAIN.format(root=root, sink=SINK_PORT) + settings + "\n")
    (root / "master.cf").write_text(POSTFIX_MASTER)
    (root / "resolv.conf").write_text("nameserver 127.0.0.1\n")
    # Postfix waits for files that have just changed.
    for name in ["main.cf", "master.cf"]:
        os.utime(root / name, (0, 0))
    subprocess.run(["/usr/sbin/postfix", "-c", root, "check"], check=True)
    script = 'mount --bind "$0/resolv.conf" /etc/resolv.conf && exec "$(/usr/sbin/postconf -dh daemon_directory)/master" -c "$0"'
    with background(["unshare", "--mount", "sh", "-c", script, root], stdin=subprocess.DEVNULL):
        until("Postfix listens", lambda: is_listening(POSTFIX_PORT))
        yield


def serve_dns(answer):
    """Serves port 53. `answer` turns a query into a response."""

    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            self.request[1].sendto(answer(self.request[0]), self.client_address)

    threading.Thread(target=socketserver.UDPServer(("127.0.0.1", 53), Handler).serve_forever, daemon=True).start()
