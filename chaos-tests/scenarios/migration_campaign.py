"""Migrates accounts from Dovecot while their owners work and faults strike. Needs root.

migration_campaign.py PROGRAMS SEED RUNS

A run is one account. Up to ten share a cluster and a Dovecot, and one of the two fails while they are switched. Whenever
`migrate switch` or `finish` ends with 0, the account must have every message of the run's ledger. The seed chooses what
happens, but not its exact timing.
"""

import collections
import concurrent.futures
import contextlib
import imaplib
import pathlib
import random
import re
import shutil
import smtplib
import sys
import threading
import time
from collections.abc import Callable, Iterator

from peers import old_server
from peers.old_server import MASTER_PASSWORD, OldServer
from rig.demo import Demo
from rig.host import workplace
from rig.mail import folders_of, ok
from rig.wait import until

RUNS_PER_CLUSTER = 10
PASSWORD = "old password"
SCRIPT = 'require "fileinto";\nif header :is "Subject" "never" { fileinto "Work"; }\n'
FAULTS = ["kill-dovecot", "kill-node", "wipe-node", "none"]
CLIENT_ERRORS = (imaplib.IMAP4.error, AssertionError, OSError)


def message(name: str) -> bytes:
    return f"From: zoe@example.net\r\nSubject: {name}\r\nMessage-ID: <{name}@example.net>\r\n\r\nText of {name}.\r\n".encode()


def messages_in(session: imaplib.IMAP4, folder: str) -> dict[str, str]:
    """Selects a folder, and returns the subject of each UID."""
    if ok(session.select(folder)) == [b"0"]:
        return {}
    items = ok(session.uid("FETCH", "1:*", "(UID BODY.PEEK[HEADER.FIELDS (SUBJECT)])"))
    pairs = [item for item in items if isinstance(item, tuple)]
    return {re.findall(r"UID (\d+)", head.decode())[0]: field.decode().split()[-1] for head, field in pairs}


class Site:
    """A cluster and its old server."""

    def __init__(self, demo: Demo, old: OldServer) -> None:
        self.demo, self.old = demo, old
        self.counts: collections.Counter[str] = collections.Counter()
        self.is_healed = threading.Event()

    def tool(self, *arguments: str | pathlib.Path, line: str = "") -> tuple[int, str]:
        run = self.demo.run(*arguments, line=line)
        return run.returncode, run.stdout + run.stderr

    def must(self, *arguments: str | pathlib.Path, line: str = "") -> str:
        status, text = self.tool(*arguments, line=line)
        assert status == 0, (arguments, text)
        return text

    def strike(self, fault: str, chance: random.Random) -> None:
        time.sleep(chance.uniform(0, 3))
        if fault == "kill-dovecot":
            self.old.kill()
            time.sleep(chance.uniform(0, 2))
            self.old.start()
        elif fault != "none":
            self.restart_node(chance.randint(1, 3), loses_shelves=fault == "wipe-node")

    def restart_node(self, node: int, loses_shelves: bool) -> None:
        home = self.demo.directory / f"n{node}"
        self.demo.kill(node)
        time.sleep(1)
        for shelf in home.glob("shelf?") if loses_shelves else []:
            shutil.rmtree(shelf)
            shelf.mkdir()
        self.demo.restart(node)


class Run:
    """One account, its owner, those who write to it, and the ledger."""

    def __init__(self, site: Site, seed: int) -> None:
        self.site, self.old, self.seed, self.address = site, site.old, seed, f"run{seed}@demo.test"
        self.chance = random.Random(seed)
        # What the owner has stored, what a server has accepted, and what the owner may have deleted.
        self.stored: set[str] = set()
        self.accepted: set[str] = set()
        self.deleted: set[str] = set()
        # Held while the owner acts, and while the account is checked.
        self.owner_lock = threading.Lock()
        self.is_over = threading.Event()
        self.names = (f"m{seed}.{number}" for number in range(sys.maxsize))
        self.names_lock = threading.Lock()
        self.last_text = ""

    def new_name(self) -> str:
        with self.names_lock:
            return next(self.names)

    @contextlib.contextmanager
    def session(self, port: int) -> Iterator[imaplib.IMAP4]:
        session = imaplib.IMAP4("127.0.0.1", port, timeout=60)
        try:
            session.login(self.address, PASSWORD)
            yield session
        finally:
            with contextlib.suppress(OSError):
                session.shutdown()

    def fill(self) -> None:
        self.old.activate_script(self.address, SCRIPT)
        with self.session(old_server.IMAP) as session:
            for folder in ("Archive", "Work"):
                ok(session.create(folder))
            for _ in range(self.chance.randint(20, 60)):
                self.append(session, self.chance.choice(["INBOX", "Archive", "Work", "Work"]))

    def append(self, session: imaplib.IMAP4, folder: str) -> None:
        name = self.new_name()
        ok(session.append(folder, None, None, message(name)))
        self.stored.add(name)

    def work(self, chance: random.Random) -> None:
        """The owner, who goes on through the switch, and reconnects after any error."""
        while not self.is_over.is_set():
            with contextlib.suppress(*CLIENT_ERRORS), self.session(self.site.demo.port(chance.randint(1, 3), 143)) as session:
                while not self.is_over.wait(chance.uniform(0.02, 0.5)):
                    with self.owner_lock:
                        self.act(session, chance)
            time.sleep(0.3)

    def act(self, session: imaplib.IMAP4, chance: random.Random) -> None:
        folders = folders_of(session)
        folder, other = chance.sample(folders, 2) if len(folders) > 1 else folders * 2
        action = chance.choice(["append", "append", "move", "move-all", "expunge", "rename"])
        if action == "append":
            self.append(session, folder)
        elif action == "rename" and folder.rstrip("0123456789") in ("Archive", "Work"):
            ok(session.rename(folder, f"Work{chance.randrange(10_000)}"))
        elif subjects := messages_in(session, folder):
            uid = chance.choice(sorted(subjects))
            if action == "expunge":
                self.deleted.add(subjects[uid])
                ok(session.uid("STORE", uid, "+FLAGS", r"(\Deleted)"))
                ok(session.expunge())
            else:
                ok(session.uid("MOVE", "1:*" if action == "move-all" else uid, other))

    def send(self, chance: random.Random, before_end: Callable[[], object] = lambda: None) -> None:
        """One message through a node. A slow sender calls `before_end` in the middle of its data."""
        name, port = self.new_name(), self.site.demo.port(chance.randint(1, 3), 25)
        with contextlib.suppress(OSError), contextlib.closing(smtplib.SMTP("127.0.0.1", port, "client.example", 300)) as smtp:
            smtp.ehlo()
            smtp.mail("zoe@example.net")
            if smtp.rcpt(self.address)[0] == 250 and smtp.docmd("DATA")[0] == 354:
                smtp.send(message(name))
                before_end()
                if smtp.docmd(".")[0] == 250:
                    self.accepted.add(name)

    def send_often(self, chance: random.Random) -> None:
        while not self.is_over.wait(chance.uniform(0.05, 1)):
            self.send(chance)

    def contents(self) -> collections.Counter[str]:
        def read() -> list[collections.Counter[str]]:
            with contextlib.suppress(*CLIENT_ERRORS), self.session(self.site.demo.port(random.randint(1, 3), 143)) as session:
                return [collections.Counter(name for folder in folders_of(session) for name in messages_in(session, folder).values())]
            return []

        with self.owner_lock:
            return until("the account can be read", read)[0]

    def lacking(self, names: set[str]) -> set[str]:
        return names - self.contents().keys() - self.deleted

    def step(self, name: str, *options: str) -> bool:
        """Takes a step, perhaps while the old server cannot find the user's directory. Returns whether it ended with 0."""
        stored, is_hidden = set(self.stored), self.chance.random() < 0.25 and not options
        with contextlib.ExitStack() as accident:
            if is_hidden:
                accident.enter_context(self.owner_lock)
                accident.enter_context(self.old.without_directory(self.address))
            status, text = self.site.tool("migrate", name, self.address, *options)
        self.site.counts[f"{name}{' without the directory' * is_hidden}: status {status}"] += 1
        self.last_text = text
        if status == 0:
            assert not (lacking := self.lacking(stored)), f"run {self.seed}: {name} ended with 0 without {lacking}: {text}"
        return status == 0

    def insist(self, name: str) -> None:
        """Repeats a step as an administrator would."""
        for attempt in range(12):
            # The owner may have deleted enough to look like a loss.
            accepts = name == "switch" and attempt >= 6 and "have vanished" in self.last_text
            if self.step(name, *["--accept-missing"] * accepts):
                return
            self.site.is_healed.wait()
            time.sleep(1)
        raise AssertionError(f"run {self.seed}: {name} keeps failing: {self.last_text}")

    def migrate(self) -> None:
        is_finished = threading.Event()
        actors = [self.work, self.send_often, lambda chance: self.send(chance, is_finished.wait)]
        threads = [threading.Thread(target=actor, args=[random.Random(self.chance.random())]) for actor in actors]
        for thread in threads:
            thread.start()
        try:
            time.sleep(self.chance.uniform(0.3, 2))
            self.insist("switch")
            # A program on the old server writes to the user.
            self.old.deliver(self.address, message(name := self.new_name()))
            self.stored.add(name)
            if self.seed % RUNS_PER_CLUSTER == 1:
                self.site.is_healed.wait()
                self.duplicate_on_old_server()
            time.sleep(self.chance.uniform(0, 1))
            self.insist("finish")
        finally:
            is_finished.set()
            self.is_over.set()
            for thread in threads:
                thread.join()

    def duplicate_on_old_server(self) -> None:
        """Makes a second copy of a message in its folder, as a MOVE can if Dovecot is killed."""
        with self.session(old_server.IMAP) as session:
            ok(session.uid("COPY", min(messages_in(session, "INBOX"), key=int), "INBOX"))

    def verify(self) -> None:
        """A second copy that appears after the switch is not fetched, and `verify` names it. It must name nothing else."""
        status, text = self.site.tool("migrate", "verify", self.address)
        named = re.findall(r"missing: (.+): the message with UID (\d+),", text)
        assert status == (3 if named else 0) and f"missing: {len(named)}\n" in text, f"run {self.seed}: {text}"
        with self.session(old_server.IMAP) as session:
            there = {folder: messages_in(session, folder) for folder in folders_of(session)}
        copies = collections.Counter(name for messages in there.values() for name in messages.values())
        assert all(copies[there[folder][uid]] > 1 for folder, uid in named), f"run {self.seed}: {text}{there}"
        self.site.counts["second copies that were left on the old server"] += len(named)

    def check(self) -> None:
        """The slow sender's message may still be in a queue."""
        ledger = self.stored | self.accepted
        with contextlib.suppress(AssertionError):
            until("all accepted mail has arrived", lambda: not self.lacking(ledger))
        assert not (lacking := self.lacking(ledger)), f"run {self.seed}: {lacking} never arrived"
        self.verify()
        assert self.site.must("sieve", "get", self.address, "main") == SCRIPT
        self.site.counts["messages"] += len(ledger)
        self.site.counts["messages that are here twice"] += sum(count > 1 for count in self.contents().values())


def run_cluster(programs: pathlib.Path, work: pathlib.Path, seeds: range) -> collections.Counter[str]:
    route = f'[[outbound.smarthost]]\nhost = "127.0.0.1"\nport = {old_server.SMTP}\ntls = "optional"\n'
    routes = f'{route}domains = ["demo.test"]\n{route}'
    demo, fault = Demo(programs, work / "demo", accounts=1, settings=routes), FAULTS[seeds[0] // RUNS_PER_CLUSTER % len(FAULTS)]
    old = OldServer(work / "old", {f"run{seed}@demo.test": PASSWORD for seed in seeds})
    with old.running(), demo.running(), concurrent.futures.ThreadPoolExecutor(len(seeds) + 1) as pool:
        site = Site(demo, old)
        runs = [Run(site, seed) for seed in seeds]
        site.must("account", "import", "-", line="address,password\n" + "".join(f"{run.address},\n" for run in runs))
        list(pool.map(Run.fill, runs))
        site.must("migrate", "server", *old.options(), line=MASTER_PASSWORD)
        site.must("migrate", "start", "run*@demo.test")
        until("all are copied", lambda: "not yet" not in site.must("migrate", "status"))
        striking = pool.submit(site.strike, fault, random.Random(seeds[0]))
        striking.add_done_callback(lambda _: site.is_healed.set())
        list(pool.map(Run.migrate, runs))
        striking.result()
        list(pool.map(Run.check, runs))
    print(f"runs {seeds[0]} to {seeds[-1]}, {fault}: nothing is missing", flush=True)
    return site.counts


def main(programs: pathlib.Path, first: int, runs: int) -> None:
    counts: collections.Counter[str] = collections.Counter()
    for start in range(first, first + runs, RUNS_PER_CLUSTER):
        with workplace() as work:
            counts += run_cluster(programs, work, range(start, min(start + RUNS_PER_CLUSTER, first + runs)))
    print("".join(f"{count:6}  {what}\n" for what, count in sorted(counts.items())), end="")


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]))
