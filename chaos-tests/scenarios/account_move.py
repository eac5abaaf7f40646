"""Accounts move between groups while they are in use. For `tests/system/account_move.rs`; needs root.

account_move.py PROGRAMS sessions    i02: an account and a list go there and back, with sessions open
account_move.py PROGRAMS kill        the directory's leader is killed during a move
"""

import contextlib
import itertools
import json
import poplib
import re
import smtplib
import socket
import sys

from rig.demo import ANN, PASSWORD, Demo
from rig.host import workplace
from rig.mail import large_message, log_in, ok, send, subjects_in
from rig.wait import PATIENCE_S, patiently, until
from rig.web import JmapClient
from support.account_contents import (
    BUSY,
    IMPORTED_UIDL,
    Contents,
    assert_same_facts,
    command,
    responses,
    without_busy_folder,
)
from support.list_site import LIST, Site
from support.moves import Writer, assert_check_is_clean, group_of, move, run_move

# More than the buffers of a connection hold, so that the node is still reading it while the client waits.
LARGE_BYTES = 8_000_000


def deliver(site, node, data):
    send(site.port(node, 25), "zoe@example.net", ANN, data)


class HalfReadFetch:
    def __init__(self, site, node):
        self.server = log_in(site.port(node, 143), ANN, PASSWORD)
        self.server.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)
        command(self.server, "EXAMINE Work")
        self.server.send(b"t FETCH 1 BODY.PEEK[]\r\n")
        self.size = int(re.search(rb"\{(\d+)\}", self.server.readline())[1])
        self.head = self.server.read(self.size // 8)

    def finish(self):
        data = self.head + self.server.read(self.size - len(self.head))
        responses(self.server)
        command(self.server, "NOOP")
        return data


class HalfSentAppend:
    def __init__(self, site, node, subject):
        self.server, self.data = log_in(site.port(node, 143), ANN, PASSWORD), large_message(subject, 2_000_000)
        self.server.send(f"t APPEND {BUSY} {{{len(self.data)}}}\r\n".encode())
        assert self.server.readline().startswith(b"+")
        self.server.send(self.data[: len(self.data) // 2])

    def finish(self):
        self.server.send(self.data[len(self.data) // 2 :] + b"\r\n")
        responses(self.server)
        ok(self.server.select(BUSY, readonly=True))
        [number] = ok(self.server.search(None, "LARGER", "1000000"))[0].split()[-1:]
        assert ok(self.server.fetch(number, "(BODY.PEEK[])"))[0][1] == self.data


class WaitingSessions:
    """IDLE at n1, JMAP push at n2, and POP3 at n3."""

    def __init__(self, site):
        self.site, self.jmap = site, JmapClient(site, 2)
        self.idle = log_in(site.port(1, 143), ANN, PASSWORD)
        command(self.idle, f"SELECT {BUSY}")
        self.idle.send(b"t IDLE\r\n")
        assert self.idle.readline().startswith(b"+")
        self.events = self.jmap.open("eventSourceUrl", types="Email", closeafter="no", ping=0)
        self.pop3 = poplib.POP3("127.0.0.1", site.port(3, 110))
        patiently(lambda: (self.pop3.user(ANN), self.pop3.pass_(PASSWORD)))
        self.maildrop = self.read_maildrop()

    def read_maildrop(self):
        return self.pop3.uidl()[1], self.pop3.retr(1)[1]

    def assert_working(self, count):
        """Waits until IDLE reports `count` messages, and push the state that has them. POP3 must still hold its lock."""
        while (line := self.idle.readline()) != f"* {count} EXISTS\r\n".encode():
            assert line.startswith(b"* ") and not line.startswith(b"* BYE"), line
        state = json.dumps(self.jmap.call("Email/get", ids=[])["state"]).encode()
        assert any(state in line for line in self.events), "the event source has ended"
        assert self.read_maildrop() == self.maildrop
        with contextlib.closing(poplib.POP3("127.0.0.1", self.site.port(1, 110))) as second:
            second.user(ANN)
            try:
                answer = second.pass_(PASSWORD)
            except poplib.error_proto as refusal:
                answer = refusal.args[0]
            assert b"[IN-USE]" in answer, answer

    def close(self):
        self.idle.send(b"DONE\r\n")
        responses(self.idle)
        self.events.close()
        self.pop3.quit()


def assert_wrong_input_is_refused(site):
    home = group_of(site, ANN)
    for address, group, wrong in [("usr1@demo.test", 3 - home, "usr1@demo.test"), (ANN, 99, "99")]:
        run = site.attempt("account", "move", address, "--to-group", str(group))
        assert run.returncode != 0 and wrong in run.stdout + run.stderr, run
    assert group_of(site, ANN) == home


def move_there_and_back_in_use(site, large):
    """Returns the subjects of the new mail."""
    nodes, appended = itertools.cycle([1, 2, 3]), ["sent on the way there", "sent on the way back"]
    waiting, fetch = WaitingSessions(site), HalfReadFetch(site, 2)
    with Writer(lambda data: deliver(site, next(nodes), data)).running() as writer:
        for moves, subject in enumerate(appended, 1):
            append = HalfSentAppend(site, 3, subject)
            move(site, LIST)
            move(site, ANN)
            append.finish()
            writer.wait_for(3)
            with writer.lock:
                waiting.assert_working(len(writer.writes) + moves)
    # The second move has waited until the copy was deleted from which this command began to read.
    assert fetch.finish() == large
    waiting.close()
    longest = max(write.ended - write.began for write in writer.writes)
    print(f"the longest of {len(writer.writes)} deliveries took {longest:.2f} s")
    return writer.subjects() + appended


def wait_for_exactly(site, node, folder, subjects):
    until("the queue is empty", lambda: site.attempt("queue").stdout.strip() == "[]")
    with log_in(site.port(node, 143), ANN, PASSWORD) as server:
        until("all mail has arrived", lambda: int(ok(server.select(folder, readonly=True))[0]) >= len(subjects))
        assert sorted(found := subjects_in(server, folder)) == sorted(subjects), found


def sessions(programs, work):
    with Site(programs, work, accounts=3, relay=None).running() as site:
        large = large_message("large", LARGE_BYTES)
        contents = Contents(site, large)
        assert_wrong_input_is_refused(site)
        before, state = contents.facts(1), contents.jmap.call("Email/get", ids=[])["state"]
        assert f"{ANN} maildrop 1 {IMPORTED_UIDL}" in before, before

        subjects = move_there_and_back_in_use(site, large)
        wait_for_exactly(site, 2, BUSY, subjects)
        after = contents.facts(2)
        assert_same_facts(without_busy_folder(before), without_busy_folder(after))
        created, changes = [], {"newState": state, "hasMoreChanges": True}
        while changes["hasMoreChanges"]:
            changes = contents.jmap.call("Email/changes", sinceState=changes["newState"])
            assert changes["destroyed"] == [], changes
            created += changes["created"]
        assert len(created) == len(subjects), created

        # Without new mail, the states of JMAP stay the same too.
        move(site, ANN)
        assert_same_facts(after, contents.facts(3))
        contents.post("second post")
        site.tool_json("mailbox", "undelete", ANN, "--subject", "deleted")
        assert large_message("deleted", 300_000) in site.inbox(1, ANN)
        assert_check_is_clean(site)


def deliver_despite_failover(site, node, data):
    def is_accepted():
        try:
            deliver(site, node, data)
        except smtplib.SMTPDataError as refusal:
            assert refusal.smtp_code // 100 == 4, refusal
            return False
        return True

    until("the message is accepted", is_accepted)


def kill_leader(programs, work):
    with Demo(programs, work / "demo", accounts=1).running() as site:
        large, target = large_message("large", LARGE_BYTES), 3 - group_of(site, ANN)
        with log_in(site.port(1, 143), ANN, PASSWORD) as server:
            ok(server.append("INBOX", None, None, large))
        shelf = until("the directory has a leader", lambda: json.loads(site.attempt("status").stdout)["groups"][0]["leader"])
        leader = int(re.match(r"n(\d+)/", shelf)[1])
        survivor = leader % 3 + 1
        with Writer(lambda data: deliver_despite_failover(site, survivor, data)).running() as writer:
            run_move(site, ANN, target, "--no-wait")
            writer.wait_for(3)
            site.kill(leader)
            # Nobody repeats the command.
            until("the account has moved", lambda: json.loads(site.attempt("account", "show", ANN).stdout or "{}").get("group") == target)
            # This has to wait until the first move is cleaned up.
            move(site, ANN)
        site.restart(leader)
        wait_for_exactly(site, leader, "INBOX", ["large", *writer.subjects()])
        assert site.inbox(leader, ANN)[0] == large
        assert_check_is_clean(site)


if __name__ == "__main__":
    socket.setdefaulttimeout(PATIENCE_S)
    with workplace() as directory:
        {"sessions": sessions, "kill": kill_leader}[sys.argv[2]](sys.argv[1], directory)
