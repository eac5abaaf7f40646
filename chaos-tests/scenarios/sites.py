"""Sites are lost. For `tests/system/sites.rs`; needs root.

sites.py PROGRAMS page    runs every command block of docs/admin/sites.md, with a ledger of messages and their UIDs
sites.py PROGRAMS disk    promotes a standby that has a dead disk, and recovers its group from the old site
sites.py PROGRAMS demo    kills a site of `holdfast demo --sites 3`
"""

import contextlib
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from rig.demo import ANN, BOB, PASSWORD, Demo
from rig.host import workplace
from rig.mail import log_in, messages_in, subject_of, uid_in
from rig.sites import Sites
from rig.wait import PATIENCE_S, until
from rig.web import JmapClient

HERE = Path(__file__).resolve().parent
OSLO, BERGEN = 1, 2
OUTSIDE = "zoe@example.net"
# It is not in the ledger, because it gets a notice.
SCHEDULER = "scheduler@demo.test"
OUTBOUND = '[outbound]\ndkim = "none"\n[[outbound.smarthost]]\nhost = "127.0.0.1"\ntls = "optional"\n'
# Longer than a node without the guard needs to elect its leaders and to accept mail.
REFUSAL_S = 5


class Page:
    """The command blocks of the page that have not run yet, by their heading."""

    def __init__(self, cluster: Sites) -> None:
        self.cluster = cluster
        sections = (HERE.parents[1] / "docs/admin/sites.md").read_text().split("\n## ")
        self.blocks = {text.splitlines()[0]: re.findall(r"(?s)```sh.*?\n(.*?)```", text) for text in sections}

    def run_next(self, heading: str) -> str:
        block, start = self.blocks[heading].pop(0), time.monotonic()
        output = self.cluster.shell(block)
        print(f"{block}{output}({time.monotonic() - start:.1f} s)\n", flush=True)
        return output


class Ledger:
    """The acknowledged messages, and what each UID has ever meant. Every account gets every message."""

    def __init__(self, cluster: Sites) -> None:
        self.cluster = cluster
        self.subjects: list[str] = []
        self.meanings: dict[tuple[str, int], bytes] = {}
        self.validities: dict[str, object] = {}
        self.uids: dict[tuple[str, str], int] = {}
        self.next_uids: dict[str, int] = {}

    def deliver(self, node: int, subject: str) -> None:
        for address in self.cluster.accounts:
            until(f"n{node} accepts {subject}", lambda address=address: self.cluster.accepts(node, address, subject))
        self.subjects.append(subject)
        self.check(node)

    def lose(self, subject: str) -> None:
        """The message must be absent from now on. It may come back with another UID."""
        self.subjects.remove(subject)
        for address in self.cluster.accounts:
            del self.uids[address, subject]

    def check(self, node: int) -> None:
        for address in self.cluster.accounts:
            # Waits out a failover.
            self.cluster.inbox(node, address)
            with log_in(self.cluster.port(node, 143), address, PASSWORD) as server:
                messages = messages_in(server, "INBOX")
                validity = server.response("UIDVALIDITY")[1]
                next_uid = int(server.response("UIDNEXT")[1][0] or 0)
            # QRESYNC reports a lost message as vanished only if its UID is below UIDNEXT.
            assert next_uid >= self.next_uids.get(address, 1), f"{address}: UIDNEXT has fallen to {next_uid}"
            self.next_uids[address] = next_uid
            assert self.validities.setdefault(address, validity) == validity
            found = [subject_of(data) for _, data in messages]
            assert sorted(found) == sorted(self.subjects), (address, found, self.subjects)
            for line, data in messages:
                uid = uid_in(line)
                assert self.meanings.setdefault((address, uid), data) == data, f"{address}: UID {uid} is reused"
                assert self.uids.setdefault((address, subject_of(data)), uid) == uid, f"{address}: UID {uid} is new"


@contextlib.contextmanager
def smarthost(file: Path) -> Iterator[None]:
    file.touch()
    command = [sys.executable, HERE.parent / "clients/smarthost.py", "127.0.0.1", file]
    process = subprocess.Popen(command, start_new_session=True)
    assert process.wait() == 0
    try:
        yield
    finally:
        os.killpg(process.pid, signal.SIGKILL)


@contextlib.contextmanager
def sites_cut(cluster: Sites) -> Iterator[None]:
    """The nodes cannot replicate during the block. The tool still reaches both."""
    ports = ", ".join(str(cluster.port(node, 900)) for node in cluster.nodes)
    chain = f"chain input {{ type filter hook input priority 0; udp dport {{ {ports} }} drop; }}"
    subprocess.run(["nft", f"table inet cut {{ {chain}; }}"], check=True)
    yield
    subprocess.run(["nft", "delete table inet cut"], check=True)


def assert_roles(cluster: Sites, **roles: str) -> None:
    until(f"the roles are {roles}", lambda: {site["name"]: site["role"] for site in cluster.status()["sites"]} == roles)


def assert_accepts_nothing(cluster: Sites, node: int) -> None:
    deadline = time.monotonic() + REFUSAL_S

    def has_refused_long_enough() -> bool:
        assert not cluster.accepts(node, ANN, "refused", REFUSAL_S), f"n{node} has acknowledged a message"
        return time.monotonic() > deadline

    until("the time is over", has_refused_long_enough)


def schedule_a_message(cluster: Sites, node: int) -> None:
    client = JmapClient(cluster, node, user=SCHEDULER)
    [sent] = client.call("Mailbox/query", filter={"role": "sent"})["ids"]
    blob = json.load(client.open("uploadUrl", f"From: {SCHEDULER}\r\n\r\nlater\r\n".encode()))["blobId"]
    imported = client.call("Email/import", emails={"a": {"blobId": blob, "mailboxIds": {sent: True}}})
    email = imported["created"]["a"]["id"]
    envelope = {"mailFrom": {"email": SCHEDULER, "parameters": {"HOLDFOR": "86400"}}, "rcptTo": [{"email": OUTSIDE}]}
    identity = client.call("Identity/get")["list"][0]["id"]
    client.call("EmailSubmission/set", create={"a": {"emailId": email, "identityId": identity, "envelope": envelope}})


def release_the_scheduled_message(cluster: Sites) -> None:
    assert [row["sender"] for row in cluster.told("queue list --reason restored")] == [SCHEDULER]
    until("its sender has a notice", lambda: cluster.inbox(BERGEN, SCHEDULER))
    until("status reports it", lambda: "--reason restored" in cluster.run("status").stdout)
    cluster.tool("queue release --reason restored")
    assert [row["reason"] for row in cluster.told("queue list --scheduled")] == ["scheduled"]
    until("status no longer reports it", lambda: "--reason restored" not in cluster.run("status").stdout)


def lose_the_primary(cluster: Sites, ledger: Ledger, safe_ms: float) -> None:
    ledger.deliver(OSLO, "only in Oslo")
    lost_ms = time.time() * 1000
    schedule_a_message(cluster, OSLO)
    refusal = cluster.tool_json("site", "promote", "bergen", "--is-off", "oslo", status=1)
    assert "site oslo is not off" in str(refusal), refusal
    cluster.kill(OSLO)
    ledger.lose("only in Oslo")
    until("only the confirmation is missing", lambda: cluster.attempt("site", "promote", "bergen").returncode == 3)
    preview = cluster.tool_json("site", "promote", "bergen", status=3)
    assert not preview["is_promoted"] and safe_ms <= preview["lost_after_ms"] < lost_ms, (safe_ms, preview, lost_ms)


def promote(cluster: Sites, page: Page, ledger: Ledger) -> None:
    sent = cluster.directory / "sent"
    with smarthost(sent):
        output = page.run_next("Disaster")
        assert "may be lost" in output and OUTSIDE in output, output
        assert [site["role"] for site in cluster.status()["sites"]] == ["primary", "former"]
        ledger.check(BERGEN)
        ledger.deliver(BERGEN, "after the promotion")
        cluster.submit(BERGEN, OUTSIDE, "new outgoing")
        until("new mail leaves", lambda: "Subject: new outgoing" in sent.read_text())
        assert "Subject: old outgoing" not in sent.read_text()
        assert [row["next_ms"] for row in cluster.told("queue list --reason restored")] == [0]
        page.run_next("Disaster")
        until("the queue is empty", lambda: not cluster.told("queue list"))
        assert sent.read_text().count("Subject: old outgoing") == 1


def go_back(cluster: Sites, page: Page, ledger: Ledger) -> None:
    assert_roles(cluster, oslo="former", bergen="primary")
    until("the old replicas can be read", lambda: cluster.attempt("site", "merge", "--dry-run").returncode == 0)
    assert "site merge" in str(cluster.tool_json("site", "standby", "oslo", status=1))
    assert "site merge" in str(cluster.tool_json("node", "remove", "n1", status=1))
    ledger.check(BERGEN)
    page.run_next("The way back")
    until("status knows of the merge", lambda: "site oslo is merged" in cluster.run("status").stdout)
    release_the_scheduled_message(cluster)
    ledger.subjects.append("only in Oslo")
    ledger.check(BERGEN)
    page.run_next("The way back")
    assert_roles(cluster, oslo="primary", bergen="standby")
    ledger.deliver(OSLO, "back in Oslo")


def start_without_the_standby(cluster: Sites, page: Page, ledger: Ledger) -> None:
    cluster.discard()
    cluster.restart(OSLO)
    until("Oslo waits", lambda: cluster.attempt("site", "start", "oslo").returncode == 3)
    page.run_next("Starting without the standby")
    ledger.deliver(OSLO, "without the standby")
    cluster.recover()
    cluster.wait_for_standby()


def follow_the_page(programs: str, work: Path) -> None:
    cluster = Sites(programs, work / "cluster", ["oslo", "bergen"], shelves=3, groups=2, accounts=2)
    cluster.settings = OUTBOUND
    page, ledger = Page(cluster), Ledger(cluster)
    with cluster.running():
        cluster.tool(f"account add {SCHEDULER} --password-stdin", PASSWORD)
        ledger.deliver(OSLO, "before the standby")
        page.run_next("Standby")
        assert_roles(cluster, oslo="primary", bergen="standby")
        ledger.deliver(OSLO, "at both sites")
        # It stays in the queue, because the smarthost does not run yet.
        cluster.submit(OSLO, OUTSIDE, "old outgoing")
        until("the first attempt has failed", lambda: cluster.told("queue list --reason deferred"))
        safe_ms = time.time() * 1000
        cluster.wait_for_standby()
        with sites_cut(cluster):
            lose_the_primary(cluster, ledger, safe_ms)
            promote(cluster, page, ledger)
            # Oslo has all voters of its old groups, and cannot hear of the promotion.
            cluster.restart(OSLO)
            assert_accepts_nothing(cluster, OSLO)
        go_back(cluster, page, ledger)
        start_without_the_standby(cluster, page, ledger)
        page.run_next("Planned switch")
        assert_roles(cluster, oslo="standby", bergen="primary")
        ledger.deliver(BERGEN, "after the planned switch")
    assert not any(page.blocks.values()), f"these blocks have not run: {page.blocks}"


def promote_with_a_dead_disk(programs: str, work: Path) -> None:
    cluster = Sites(programs, work / "cluster", ["oslo", "bergen"], shelves=3, groups=2, accounts=2)
    ledger = Ledger(cluster)
    with cluster.running():
        cluster.tool("site standby bergen")
        ledger.deliver(OSLO, "before the disaster")
        cluster.wait_for_standby()
        # Bergen's earlier replicas would be copies to recover from.
        until("the retired replicas are deleted", lambda: cluster.attempt("shelf", "purge").returncode == 0)
        groups = cluster.status()["groups"]
        shelves = {row["shelf"] for group in groups for row in group["replicas"] if row["node"] == "n2"}
        dead = min(shelves - {row["shelf"] for row in groups[0]["replicas"] if row["node"] == "n2"})
        cluster.kill(OSLO)
        cluster.kill(BERGEN)
        shutil.rmtree(cluster.directory / "n2" / dead)
        cluster.restart(BERGEN)
        until("only the confirmation is missing", lambda: cluster.attempt("site", "promote", "bergen").returncode == 3)
        lost = cluster.tool_json("site", "promote", "bergen", "--is-off", "oslo", status=3)["groups_without_replica"]
        assert "holdfast group recover" in cluster.run("status").stdout
        assert cluster.tool_json("group", "recover", "--accept-data-loss", status=3) == [], "no copy answers"
        cluster.restart(OSLO)
        until("the merge advises the recovery", lambda: "group recover" in cluster.attempt("site", "merge").stdout)
        assert "would be at risk" in str(cluster.tool_json("site", "standby", "--none", "--discard", status=1))
        reports = cluster.tool_json("group", "recover", "--accept-data-loss")
        assert [(row["group"], row["from"][:2], row["to"][:2]) for row in reports] == [(it, "n1", "n2") for it in lost]
        ledger.deliver(BERGEN, "after the recovery")
        until("the merge is complete", lambda: cluster.attempt("site", "merge").returncode == 0)
        until("Oslo is the standby", lambda: cluster.attempt("site", "standby", "oslo").returncode == 0)
        cluster.wait_for_standby()
        ledger.check(BERGEN)


def kill_a_site_of_the_demo(programs: str, work: Path) -> None:
    demo = Demo(programs, work / "demo", nodes=5, accounts=2)
    demo.options += ["--sites", "3"]
    with demo.running():
        until("status names the sites", lambda: "any one site may be lost" in demo.run("status").stdout)
        demo.submit(1, BOB, "before")
        # The nodes of site a.
        demo.kill(1)
        demo.kill(2)

        def reports_the_loss() -> bool:
            run = demo.attempt("status")
            return run.returncode == 3 and '"site-down"' in run.stdout

        until("status reports the site, and all groups have a leader", reports_the_loss)
        assert "any one site may be lost" not in demo.run("status").stdout
        demo.submit(3, BOB, "after")
        until("both messages are there", lambda: list(map(subject_of, demo.inbox(4, BOB))) == ["before", "after"])
        demo.discard()


if __name__ == "__main__":
    socket.setdefaulttimeout(PATIENCE_S)
    with workplace() as directory:
        scenarios = {"page": follow_the_page, "disk": promote_with_a_dead_disk, "demo": kill_a_site_of_the_demo}
        scenarios[sys.argv[2]](sys.argv[1], directory)
