"""Sends the same random commands to Holdfast and to Dovecot with its `acl` plug-in, and compares the answers.

The owner changes rights, and two readers try them. These differences are known, and are avoided or ignored:

- In Dovecot an entry for a person replaces those for teams and `anyone`. Holdfast adds them up; RFC 4314 allows both.
- Dovecot stores `p`, empty and negative rights and unknown identifiers, and lets the owner give up rights.
- Dovecot does not show the owner in a reader's GETACL.
- Dovecot 2.3 answers STATUS without `r`, LISTRIGHTS without `a`, and MYRIGHTS with none of `lrikxa`.
- Dovecot answers OK to a STORE or EXPUNGE that it does not carry out. Holdfast answers NO.
- A session of Dovecot goes on using rights that it has cached, so readers log in again after each change.
- Without `l`, the two refuse with different codes.
"""

import contextlib
import functools
import random
import re
import shutil
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from rig.demo import ANN, BOB, CID, PASSWORD
from rig.host import background, is_listening
from rig.imap_lines import LineClient, append_command
from rig.mail import message
from rig.wait import until

DOVECOT_PORT = 1143
# Cid is its only member.
TEAM = "acl"
RIGHTS = "lrswikxtea"
FLAGS = ["\\Seen", "\\Deleted", "\\Flagged", "word"]
FOLDERS = ["a", "a/b", "c"]
STEPS_PER_ROUND = 60

CONFIGURATION = """
protocols = imap
listen = 127.0.0.1
base_dir = {dir}/run
state_dir = {dir}/state
log_path = {dir}/log
ssl = no
disable_plaintext_auth = no
default_login_user = dovecot
first_valid_uid = 1
mail_fsync = never
mail_location = sdbox:{dir}/mail/%u
mail_shared_explicit_inbox = yes
mail_plugins = acl
protocol imap {{
  mail_plugins = acl imap_acl
}}
namespace inbox {{
  inbox = yes
  separator = /
}}
namespace shared {{
  type = shared
  separator = /
  prefix = "Shared/%%u/"
  location = sdbox:{dir}/mail/%%u
  list = children
  subscriptions = no
}}
passdb {{
  driver = passwd-file
  args = {dir}/users
}}
userdb {{
  driver = passwd-file
  args = {dir}/users
  default_fields = uid=dovecot gid=dovecot home={dir}/mail/%u
}}
plugin {{
  acl = vfile::cache_secs=0
  acl_anyone = allow
  acl_shared_dict = file:{dir}/mail/shared
}}
service imap-login {{
  inet_listener imap {{
    port = {port}
  }}
}}
"""


@contextlib.contextmanager
def dovecot(directory: Path) -> Iterator[int]:
    """Runs Dovecot with the demo's first three accounts, and yields its port."""
    (directory / "mail").mkdir(parents=True)
    shutil.chown(directory / "mail", "dovecot")
    fields = {ANN: "", BOB: "", CID: f"userdb_acl_groups={TEAM}"}
    users = (f"{user}:{{PLAIN}}{PASSWORD}::::::{extra}\n" for user, extra in fields.items())
    (directory / "users").write_text("".join(users))
    (directory / "dovecot.conf").write_text(CONFIGURATION.format(dir=directory, port=DOVECOT_PORT))
    with background(["/usr/sbin/dovecot", "-F", "-c", directory / "dovecot.conf"]):
        until("Dovecot listens", lambda: is_listening(DOVECOT_PORT))
        yield DOVECOT_PORT


def letters(rights: str) -> str:
    """Holdfast does not store `p`. `-` stands for no rights."""
    return "".join(sorted(set(rights) - set("p-")))


def summary(reply: list[str], top: str) -> list[str]:
    """What two servers must agree on, without texts, order and numbers that each chooses."""
    *untagged, status = (re.sub(r'"([^"]+)"', r"\1", line.replace(' ""', " -")) for line in reply)
    facts = []
    for line in untagged:
        if found := re.match(r"\* ACL \S+ (.*)", line):
            words = found[1].split()
            entries = zip(words[::2], words[1::2], strict=True)
            facts += [f"{name} {letters(rights)}" for name, rights in entries if name != ANN and letters(rights)]
        elif found := re.match(r"\* MYRIGHTS \S+ (.*)", line):
            facts.append(letters(found[1]))
        elif found := re.match(r"\* LISTRIGHTS \S+ \S+ (.*)", line):
            facts.append(letters(found[1].replace(" ", "")))
        elif found := re.match(r"\* LIST \((.*)\) / (.*)", line):
            facts += [found[2]] * (top in found[2] and "\\Noselect" not in found[1])
        elif found := re.match(r"\* OK \[PERMANENTFLAGS \((.*)\)", line):
            facts.append(" ".join(sorted(flag for flag in found[1].split() if flag.startswith("\\"))))
        elif found := re.match(r"\* (\d+) FETCH \(.*FLAGS \((.*?)\)", line):
            facts.append(" ".join([found[1], *sorted(set(found[2].split()) - {"\\Recent"})]))
        elif found := re.match(r"\* STATUS \S+ (.*)", line):
            facts.append(found[1])
    outcome = re.match(r"OK( \[READ-\w+\])?|NO( \[\w+\])?|BAD", status)
    assert outcome, status
    return [*sorted(facts), outcome[0]]


class Round:
    """Commands on a new tree of folders. Each reader has one identifier."""

    def __init__(self, ports: list[int], top: str, draw: random.Random, stack: contextlib.ExitStack) -> None:
        self.top, self.draw, self.stack = top, draw, stack
        self.identifiers = draw.choice([[BOB, f"${TEAM}"], [BOB, f"${TEAM}"], ["anyone"]])
        self.clients = {
            user: [stack.enter_context(LineClient(port, user, PASSWORD)) for port in ports] for user in (ANN, BOB, CID)
        }
        self.history: list[str] = []
        self.outcomes: Counter[str] = Counter()

    def send(self, user: str, command: str) -> list[list[str]]:
        """Sends a command to both servers, and returns the summaries of their answers."""
        summaries = [summary(client.ask(command), self.top) for client in self.clients[user]]
        self.history.append(f"{user} {command.splitlines()[0]}: {summaries}")
        return summaries

    def ask(self, user: str, command: str, compares_code: bool = True) -> bool:
        """Both servers must give the same answer. Returns whether the command has succeeded."""
        ours, theirs = self.send(user, command)
        are_refusals = ours[-1].startswith("NO") and theirs[-1].startswith("NO")
        assert ours == theirs or (are_refusals and not compares_code), "\n".join(self.history)
        self.outcomes[ours[-1]] += 1
        return ours[-1].startswith("OK")

    def rights(self, reader: str, shared: str) -> set[str]:
        """What Dovecot says, after comparing it with Holdfast's answer."""
        *found, _ = summary(self.clients[reader][1].ask(f'MYRIGHTS "{shared}"'), self.top)
        rights = set("".join(found))
        if not rights or rights & set("lrikxa"):
            self.ask(reader, f'MYRIGHTS "{shared}"')
        return rights

    def flags(self) -> str:
        return " ".join(self.draw.sample(FLAGS, self.draw.randint(1, 3)))

    def change_rights(self, folder: str) -> None:
        identifier = self.draw.choice(self.identifiers)
        rights = "".join(self.draw.sample(RIGHTS + "cdlr", self.draw.randint(1, 9)))
        if self.draw.random() < 0.1:
            self.ask(ANN, f"DELETEACL {folder} {identifier}")
        else:
            self.ask(ANN, f"SETACL {folder} {identifier} {self.draw.choice(['', '', '+', '-'])}{rights}")
        self.ask(ANN, f"GETACL {folder}")
        for reader in (BOB, CID):
            self.clients[reader][1].ok("LOGOUT")
            self.clients[reader][1] = self.stack.enter_context(LineClient(DOVECOT_PORT, reader, PASSWORD))

    def use_selected(self, reader: str, folder: str) -> None:
        action = self.draw.choice(["+FLAGS", "-FLAGS", "FLAGS"])
        commands = [f"UID STORE 1:* {action}.SILENT ({self.flags()})", "UID FETCH 1:* BODY[TEXT]", "EXPUNGE"]
        self.send(reader, self.draw.choice(commands))
        self.ask(reader, self.draw.choice(["CLOSE", "UNSELECT"]))
        self.compare_messages(folder)

    def compare_messages(self, folder: str) -> None:
        self.ask(ANN, f"EXAMINE {folder}")
        self.ask(ANN, "UID FETCH 1:* (UID FLAGS)")
        self.ask(ANN, "UNSELECT")

    def step(self) -> None:
        reader = self.draw.choice([BOB, CID])
        folder = f"{self.top}/{self.draw.choice(FOLDERS)}"
        shared = f"Shared/{ANN}/{folder}"
        rights = self.rights(reader, shared)
        ask = functools.partial(self.ask, reader, compares_code="l" in rights)
        match self.draw.choice(["rights", "rights", "rights", "read", "list", "select", "select", "append", "child"]):
            case "rights":
                self.change_rights(folder)
            case "read":
                ask(f'GETACL "{shared}"')
                if "a" in rights:
                    ask(f'LISTRIGHTS "{shared}" {BOB}')
                if "r" in rights:
                    ask(f'STATUS "{shared}" (MESSAGES UNSEEN)')
            case "list":
                ask('LIST "" "*"')
            case "select":
                if ask(f'SELECT "{shared}"'):
                    self.use_selected(reader, folder)
            case "append":
                ask(append_command(shared, message("appended"), flags=self.flags()))
                self.compare_messages(folder)
            case "child":
                if ask(f'CREATE "{shared}/new"'):
                    self.ask(ANN, f"GETACL {folder}/new")
                    if not ask(f'DELETE "{shared}/new"'):
                        self.ask(ANN, f"DELETE {folder}/new")

    def run(self) -> None:
        self.ask(ANN, f"CREATE {self.top}")
        for folder in FOLDERS:
            self.ask(ANN, f"CREATE {self.top}/{folder}")
            self.ask(ANN, append_command(f"{self.top}/{folder}", message("first"), message("second")))
        for _ in range(STEPS_PER_ROUND):
            self.step()


def compare(ports: list[int], seed: int, rounds: int) -> Counter[str]:
    """`ports` has that of Holdfast and that of Dovecot. Returns how often each outcome was seen."""
    outcomes: Counter[str] = Counter()
    for number in range(seed, seed + rounds):
        with contextlib.ExitStack() as stack:
            commands = Round(ports, f"round{number}x", random.Random(number), stack)
            commands.run()
            outcomes += commands.outcomes
    return outcomes
