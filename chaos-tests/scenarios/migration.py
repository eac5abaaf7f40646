"""Scenarios in which mail moves in and out, for `tests/system/migration.rs`. They need root.

migration.py PROGRAMS imports
migration.py PROGRAMS merge PEOPLE
migration.py PROGRAMS switch
migration.py PROGRAMS migration
"""

import collections
import hashlib
import imaplib
import json
import pathlib
import poplib
import re
import shutil
import smtplib
import subprocess
import sys
import tarfile
import threading
import time

from peers import old_server
from peers.caching_clients import Fetchmail, Mbsync, Qresync
from peers.old_server import MASTER_PASSWORD, OldServer
from rig.demo import BASE_PORT, Demo
from rig.host import workplace
from rig.mail import flags_in, log_in, message, messages_in, ok, quoted, subjects_in, uid_in
from rig.wait import until

SAMPLES = pathlib.Path(__file__).resolve().parents[3] / "shared" / "legacy"
ANN, BOB, CID, DAN = "ann@demo.test", "bob@demo.test", "cid@demo.test", "dan@demo.test"
OFFICE = "office@demo.test"
PASSWORDS = {ANN: "old password of ann", BOB: "old password of bob", CID: "old password of cid"}


def add_accounts(demo, heading, rows):
    demo.tool_json("account", "import", "-", line="\n".join([heading, *rows]))


def total(report, count):
    return sum(folder[count] for account in report["accounts"] for folder in account["folders"])


def imports(demo, work):
    samples = sorted(SAMPLES.glob("*/expected.json"))
    assert samples, f"there are no samples in {SAMPLES}"
    with demo.running():
        for sample in samples:
            i11_sample_is_served_as_its_old_server_did(demo, work, sample)
        demo.tool_json("check")


def merge(demo, work, people):
    with demo.running():
        i09_two_stores_are_merged(demo, work, int(people))
        with OldServer(work / "old", PASSWORDS).running() as old:
            copies_of_import_mail_are_not_doubled(demo, old)
        demo.tool_json("check")


def i11_sample_is_served_as_its_old_server_did(demo, work, sample):
    name, expected = sample.parent.name, json.loads(sample.read_text())
    user, home = f"{name}@demo.test", work / name / "home"
    hashed = subprocess.run(["openssl", "passwd", "-6", "secret"], check=True, capture_output=True, text=True).stdout
    add_accounts(demo, "address,password hash", [f"{user},{hashed}"])
    with tarfile.open(sample.with_name("home.tar.gz")) as archive:
        archive.extractall(home.parent)
    arguments = ["import", user, home, *(["--inbox", home / "spool"] if name == "uw-mbox" else [])]
    count = sum(len(mailbox["messages"]) for mailbox in expected["mailboxes"])
    assert [total(demo.tool_json(*arguments, *options), "added") for options in (["--dry-run"], [], [])] == [count, count, 0]

    with log_in(demo.port(2, 143), user, "secret") as server:
        for mailbox in expected["mailboxes"]:
            served = [
                (uid_in(line), flags_in(line), int(time.mktime(imaplib.Internaldate2tuple(line))), hashlib.sha256(body).hexdigest())
                for line, body in messages_in(server, mailbox["name"])
            ]
            assert served == [(one["uid"], one["flags"], one["unix_time"], one["sha256"]) for one in mailbox["messages"]], mailbox
            numbers = [int(server.untagged_responses[key][-1]) for key in ("UIDVALIDITY", "UIDNEXT")]
            assert numbers == [mailbox["uidvalidity"], mailbox["uidnext"]] or mailbox.get("uidvalidity_is_stored") is False, mailbox
            is_subscribed = any(line and b"\\Noselect" not in line for line in ok(server.lsub('""', quoted(mailbox["name"]))))
            assert is_subscribed == (mailbox["name"] in expected["subscribed"]), mailbox["name"]
    pop3 = poplib.POP3("127.0.0.1", demo.port(3, 110))
    pop3.user(user), pop3.pass_("secret")
    assert [line.split()[1].decode() for line in pop3.uidl()[1]] == [one["uidl"] for one in expected["mailboxes"][0]["messages"]]
    pop3.quit()


def write_store(directory, folders):
    """Writes mbox files that number their messages from 1, under one UIDVALIDITY."""
    directory.mkdir(parents=True)
    for name, messages in folders.items():
        with open(directory / name, "wb") as file:
            for uid, text in enumerate(messages, 1):
                numbers = (f"X-IMAPbase: 1234567890 {len(messages)}\n" if uid == 1 else "") + f"X-UID: {uid}\n"
                file.write(b"From zoe Thu Jun  4 12:00:00 2009\n" + numbers.encode() + text.replace(b"\r\n", b"\n") + b"\n")


def i09_two_stores_are_merged(demo, work, people):
    """The cluster went on from a backup that is ten days old. The second store has the days between, under the same UIDs."""
    old, unwanted, filed, between = (message(subject) for subject in ("old", "unwanted", "filed", "between"))
    drafts = [message("draft", text, message_id="draft") for text in ("first version", "second version")]
    users = [f"p{number}@demo.test" for number in range(people)]
    add_accounts(demo, "address,password", [f"{users[0]},secret of p0", *(f"{user}," for user in users[1:])])
    for user in users:
        write_store(work / "backup" / user, {"INBOX": [old, unwanted, filed], "Drafts": drafts[1:]})
        second = {"INBOX": [old, unwanted, filed, between], "postponed-messages": drafts, "Grant report 2009": [message("grant")]}
        write_store(work / "second" / user, second)
    assert total(demo.tool_json("import", "p*@demo.test", work / "backup" / "{address}", "--jobs", "16"), "added") == 4 * people
    with log_in(demo.port(1, 143), users[0], "secret of p0") as server:
        ok(server.append("INBOX", None, None, message("since")))
        ok(server.select("INBOX"))
        ok(server.uid("MOVE", "3", "Archive"))
        ok(server.uid("STORE", "2", "+FLAGS", r"(\Deleted)"))
        ok(server.expunge())

        merge = ["mailbox", "merge", "p*@demo.test", "--from", work / "second" / "{address}", "--map", "postponed-messages=Drafts"]
        first, second = (demo.tool_json(*merge, "--jobs", "16") for _ in range(2))
        assert [total(first, "added"), total(first, "moved"), total(first, "deleted"), total(second, "added")] == [3 * people, 1, 1, 0]
        folders = [subjects_in(server, name) for name in ("INBOX", "Archive", "Drafts", "Grant report 2009")]
        assert folders == [["old", "since", "between"], ["filed"], ["draft", "draft"], ["grant"]], folders
        assert {body for _, body in messages_in(server, "Drafts")} == set(drafts)

        # Incident i14: the backup folder is there, and no client stumbles over it.
        backup = re.search(r'"(Before merge .*?)"', first["accounts"][0]["notes"][-1])[1]
        assert subjects_in(server, f"{backup}/INBOX") == ["old", "since"]
        assert not any(b"Before" in line for line in ok(server.list()) + ok(server.lsub()))
    assert total(demo.tool_json("mailbox", "merge", "user1@demo.test", "--from", users[0]), "added") == 7


def copies_of_import_mail_are_not_doubled(demo, old):
    add_accounts(demo, "address,password", [f"{ANN},new password of ann"])
    for subject in ("one", "two"):
        old.deliver(ANN, message(subject))
    with log_in(demo.port(1, 143), ANN, "new password of ann") as server:
        ok(server.append("INBOX", None, None, message("one").replace(b"\r\n\r\n", b"\r\nX-TUID: abcdefghijkl\r\n\r\n")))
        assert "refuses the login" in demo.tool_json("import", ANN, *old.options(), line="typo", status=1)["accounts"][0]["error"]
        report = demo.tool_json("import", ANN, *old.options(), line=MASTER_PASSWORD)
        assert (total(report, "renumbered"), subjects_in(server, "INBOX")) == (1, ["one", "two"])


class Sender(threading.Thread):
    """Sends Ann mail from outside and from Bob, at whichever node answers, and repeats a message until it is accepted."""

    def __init__(self, demo):
        super().__init__(daemon=True)
        self.demo, self.accepted, self.lock, self.is_running = demo, [], threading.Lock(), True

    def run(self):
        attempts = 0
        while self.is_running:
            subject, attempts = f"new {len(self.accepted)}", attempts + 1
            try:
                with self.lock:
                    self.send(attempts % 3 + 1, subject)
                    self.accepted.append(subject)
            except OSError:
                pass
            time.sleep(0.1)

    def send(self, node, subject):
        is_from_bob = len(self.accepted) % 2
        smtp = smtplib.SMTP("127.0.0.1", self.demo.port(node, 587 if is_from_bob else 25), "client.example")
        if is_from_bob:
            smtp.login(BOB, PASSWORDS[BOB])
        sender = BOB if is_from_bob else "zoe@example.net"
        smtp.sendmail(sender, [ANN], message(subject).replace(b"zoe@example.net", sender.encode()))
        smtp.close()

    def wait_for_more(self):
        count = len(self.accepted)
        until("more mail is accepted", lambda: len(self.accepted) >= count + 4)


def switch(demo, work):
    """The route to the old server is the one that the tool advises."""
    with OldServer(work / "old", {DAN: "old password of dan", OFFICE: "old password of the office"}).running() as old:
        with demo.running():
            add_accounts(demo, "address,password", [f"{DAN},"])
            demo.tool_json("migrate", "server", *old.options(), line=MASTER_PASSWORD)
            advice = demo.tool_json("migrate", "start", DAN, status=1)[0]["error"]
        demo.add_settings(advice[advice.index("\n[[") :].replace("port = 25", f"port = {old_server.SMTP}"))
        with demo.running():
            queued_mail_and_the_active_script_follow_the_switch(demo, old)
            shared_account_needs_its_switch_and_no_password(demo, old)


def migration(demo, work):
    demo.settings = f'[[outbound.smarthost]]\nhost = "127.0.0.1"\nport = {old_server.SMTP}\ntls = "optional"\ndomains = ["demo.test"]'
    with OldServer(work / "old", PASSWORDS).running() as old, demo.running():
        add_accounts(demo, "address,password", [f"{ANN},", f"{BOB},", f"{CID},never handed out"])
        demo.tool_json("migrate", "server", *old.options(), line=MASTER_PASSWORD)
        i01_i02_clients_download_nothing_again(demo, work, old)


def queued_mail_and_the_active_script_follow_the_switch(demo, old):
    demo.tool_json("migrate", "start", DAN)
    log_in(demo.port(1, 143), DAN, "old password of dan").logout()
    old.defers_mail = True
    with smtplib.SMTP("127.0.0.1", demo.port(1, 25), "client.example") as smtp:
        smtp.sendmail("zoe@example.net", [DAN], message("queued"))
    until("the old server has deferred it", lambda: [row for row in demo.tool_json("queue") if row["attempts"]])
    old.activate_script(DAN, 'require ["fileinto", "mailbox"]; fileinto :create "Filed";')
    demo.tool_json("migrate", "switch", DAN)
    until("the queue is empty", lambda: not demo.tool_json("queue"))
    old.defers_mail = False
    old.deliver(DAN, message("late"))
    demo.tool_json("migrate", "finish", DAN)
    assert demo.tool_json("migrate", "verify", DAN)[0]["messages"] == 1
    old.deliver(DAN, message("too late"))
    assert demo.tool_json("migrate", "verify", DAN, status=3)[0]["missing"][0].startswith("INBOX: the message with UID 2,")
    with log_in(demo.port(1, 143), DAN, "old password of dan") as server:
        assert (subjects_in(server, "Filed"), subjects_in(server, "INBOX")) == (["queued"], ["late"])


def shared_account_needs_its_switch_and_no_password(demo, old):
    old.deliver(OFFICE, message("order"))
    demo.tool_json("shared", "add", OFFICE)
    assert "nobody can open here until you switch it" in demo.tool_json("migrate", "start", OFFICE)[0]["done"]
    demo.tool_json("migrate", "switch", OFFICE)
    assert demo.tool_json("migrate", "finish", OFFICE)[0]["done"] == "no longer migrates"


def i01_i02_clients_download_nothing_again(demo, work, old):
    login = (ANN, PASSWORDS[ANN])
    mbsync, fetchmail, qresync = Mbsync(work / "mbsync", *login), Fetchmail(work / "fetchmail", *login), Qresync(*login)
    subjects = [f"old {number}" for number in range(9)]
    for subject in subjects:
        old.deliver(ANN, message(subject))
    with log_in(old_server.IMAP, *login) as server:
        for folder in ("Work/2009", "Gone"):
            ok(server.create(folder))
            ok(server.append(folder, "(Grant)", None, message(folder)))
    files = mbsync.sync(old_server.IMAP)
    assert (len(files), fetchmail.fetch(old_server.POP3)) == (11, subjects)
    qresync.sync(old_server.IMAP)

    # The name points to the cluster.
    demo.tool_json("migrate", "start", *PASSWORDS)
    assert "copies of that user's mail" in demo.tool_json("migrate", "start", CID, "--login", BOB, status=1)[0]["error"]
    assert "change it there" in demo.tool_json("account", "passwd", CID, "--password-stdin", line="a long new one", status=1)
    assert (mbsync.sync(demo.port(1, 143)), fetchmail.fetch(demo.port(2, 110))) == (files, subjects)
    qresync.sync(demo.port(3, 143))
    until("Ann is copied", lambda: any(row["messages"] == 11 for row in demo.tool_json("migrate", "status")))
    sender = Sender(demo)
    sender.start()
    sender.wait_for_more()

    leader = int(re.search(r"\d", demo.tool_json("status")["groups"][0]["leader"])[0])
    node = leader % 3 + 1
    session = log_in(demo.port(node, 143), *login)
    ok(session.delete("Gone"))
    ok(session.select("INBOX"))
    ok(session.uid("STORE", "2,9", "+FLAGS", r"(\Deleted)"))
    ok(session.expunge())
    ok(session.uid("STORE", "3", "+FLAGS", r"(\Flagged urgent)"))
    # A node that dies while it hands over a message sends it again (DESIGN D28). So it dies between two messages.
    with sender.lock:
        until("the old server has all mail", lambda: len(old.senders) == len(sender.accepted) and not demo.tool_json("queue"))
        switch = subprocess.Popen(demo.command("--json", "migrate", "switch", "*"), stdout=subprocess.PIPE)
        time.sleep(0.3)
        demo.kill(leader)
    switched = json.loads(switch.communicate()[0])
    assert switch.returncode == 0 and set(old.senders) == {"zoe@example.net", BOB}, (switched, old.senders)
    print("logins waited, in ms:", [account["migration"]["paused_ms"] for account in switched])
    assert session.sock.recv(100) == b"", "the session at the old server is closed"
    sender.wait_for_more()
    sender.is_running = False
    sender.join()

    # Cid did not log in before the switch.
    log_in(demo.port(node, 143), CID, PASSWORDS[CID]).logout()
    until("the queue is empty", lambda: not demo.tool_json("queue"))
    # A list returns a message of which Ann has a copy.
    with log_in(demo.port(node, 143), *login) as server:
        ok(server.append("Sent", None, None, message("late")))
    old.deliver(ANN, b"List-Id: <all.example.net>\r\n" + message("late"))
    demo.tool_json("migrate", "finish", "*")
    demo.tool_json("migrate", "server", "--forget")
    everything = collections.Counter([*subjects, *sender.accepted, "late"])
    with log_in(demo.port(node, 143), *login) as server, log_in(old_server.IMAP, *login) as there:
        assert collections.Counter([*subjects_in(server, "INBOX"), "old 1", "old 8"]) == everything
        flags, old_flags = ([flags_in(line) for line, _ in messages_in(one, "INBOX")[:7]] for one in (server, there))
        assert flags == old_flags and "urgent" in flags[1], (flags, old_flags)
        assert server.select("Gone")[0] == "NO"
    shutil.rmtree(work / "mbsync" / "mail" / "Gone")
    before, files = files, mbsync.sync(demo.port(node, 143))
    assert (len(before - files), len(files - before)) == (3, len(sender.accepted) + 2)
    assert collections.Counter(fetchmail.fetch(demo.port(node, 110))) == everything
    qresync.sync(demo.port(node, 143))

    # The way back.
    shutil.rmtree(old.maildir(ANN))
    demo.tool_json("export", ANN, old.maildir(ANN))
    old.give_to_dovecot(ANN)
    assert (mbsync.sync(old_server.IMAP), collections.Counter(fetchmail.fetch(old_server.POP3))) == (files, everything)


if __name__ == "__main__":
    with workplace() as work:
        scenario = {"imports": imports, "merge": merge, "switch": switch, "migration": migration}[sys.argv[2]]
        # During a migration, mail goes out to the old server.
        relay = BASE_PORT if scenario in (switch, migration) else None
        scenario(Demo(sys.argv[1], work / "demo", accounts=1, relay=relay), work, *sys.argv[3:])
