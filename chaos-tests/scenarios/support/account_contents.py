"""Fills Ann's account and a mailing list with everything that they can hold, and lists what clients see of both."""

import hashlib
import json
import re

from rig.demo import ANN, BOB, CID, PASSWORD
from rig.mail import expunge, large_message, log_in, message, ok
from rig.remember import listed, remember
from rig.wait import until
from rig.web import ACCOUNT_PAGE, JMAP_MAIL, Browser, JmapClient
from support.address_books import Dav
from support.cards import APPLE, card
from support.list_site import LIST

# The active script files mail whose subject begins with "busy" into this folder.
BUSY = "Busy"
SCRIPT = f'require "fileinto"; if header :matches "subject" "busy*" {{ fileinto "{BUSY}"; }}'
IMPORTED_UIDL = "from-the-old-server"
CAPABILITIES = [*JMAP_MAIL, *(f"urn:ietf:params:jmap:{name}" for name in ["contacts", "sieve"])]
JMAP_TYPES = ["Mailbox", "Email", "Thread", "Identity", "AddressBook", "ContactCard", "SieveScript"]


def responses(server):
    """Reads the untagged responses to the command with the tag `t`, which must succeed."""
    lines = []
    while not (line := server.readline().decode()).startswith("t "):
        assert line, "the session has ended"
        lines.append(line.rstrip())
    assert line.startswith("t OK"), line
    return lines


def command(server, text):
    """Runs an IMAP command that imaplib does not know."""
    server.send(f"t {text}\r\n".encode())
    return responses(server)


class Contents:
    """Creating it fills the account. The folder Work has the message `large`."""

    def __init__(self, site, large):
        self.site, self.jmap, self.browser = site, JmapClient(site, 1, CAPABILITIES), Browser(site, 1)
        self.import_maildir()
        self.add_mail(large)
        site.tool(f"sieve put {ANN} rules - --activate", SCRIPT)
        dav = Dav(site, 1)
        assert [dav.put("ada.vcf", APPLE), dav.put("gone.vcf", card("gone", "Gone"))] == [201, 201]
        assert dav.request("DELETE", "gone.vcf")[0] == 204
        self.upload = json.load(self.jmap.open("uploadUrl", large_message("upload", 300_000)))["blobId"]
        self.browser.sign_in(ACCOUNT_PAGE)
        site.create_list(LIST, [BOB, CID], "archive=public")
        self.post("first post")

    def import_maildir(self):
        maildir = self.site.directory.with_name("Maildir")
        for name in ["cur", "new", "tmp"]:
            (maildir / name).mkdir(parents=True)
        (maildir / "cur/1700000000.old:2,S").write_bytes(message("imported"))
        (maildir / "dovecot-uidlist").write_text(f"3 V1234567 N43\n42 P{IMPORTED_UIDL} :1700000000.old\n")
        self.site.tool_json("import", ANN, maildir)

    def add_mail(self, large):
        with log_in(self.site.port(1, 143), ANN, PASSWORD) as server:
            for name in [BUSY, "Work", "Work/Plans", "Gone"]:
                ok(server.create(name))
            ok(server.subscribe("Work/Plans"))
            ok(server.append("Work", r"(\Seen)", None, large))
            ok(server.append("Gone", None, None, message("in a deleted folder")))
            ok(server.append("INBOX", r"(\Flagged $Forwarded red)", '"04-Feb-2002 03:04:05 +0545"', message("question")))
            ok(server.append("INBOX", None, None, b"In-Reply-To: <question@example.net>\r\n" + message("Re: question")))
            ok(server.append("INBOX", None, None, large_message("copied", 600_000)))
            ok(server.append("INBOX", None, None, large_message("deleted", 300_000)))
            ok(server.select("INBOX"))
            ok(server.copy("3:4", "Work/Plans"))
            ok(server.store("3", "+FLAGS", r"(\Answered blue)"))
            expunge(server, "5")
            ok(server.delete("Gone"))
            command(server, 'SETMETADATA "" (/private/devicetoken "0123")')
            command(server, 'SETMETADATA Work (/private/comment "minutes")')

    def post(self, subject):
        """Posts to the list, and waits until its members and its archive have the post."""
        self.site.submit(1, LIST, subject)
        for member in [BOB, CID]:
            until(f"{member} has the post", lambda: any(subject.encode() in data for data in self.site.inbox(1, member)))
        until("the archive has the post", lambda: subject in self.site.page(1, f"/lists/{LIST}/archive")[1])

    def facts(self, node):
        """A set of lines. Those that new mail in the busy folder changes contain its name, or begin with `state`."""
        site = self.site
        facts = {*remember(site.port(node, 143), site.port(node, 110), PASSWORD, [ANN])}
        facts |= {*self.imap_facts(node), *self.jmap_facts(node), *self.tool_facts()}
        facts.add(f"cards and sync token {Dav(site, node).changes()}")
        self.browser.node = node
        self.browser.reload(ACCOUNT_PAGE)
        return facts

    def imap_facts(self, node):
        with log_in(self.site.port(node, 143), ANN, PASSWORD) as server:
            yield from command(server, 'GETMETADATA (DEPTH infinity) "" /private')
            for name, _ in listed(ok(server.list('""', '"*"'))):
                yield from command(server, f"STATUS {name} (MAILBOXID HIGHESTMODSEQ SIZE)")
                yield from command(server, f"GETMETADATA (DEPTH infinity) {name} /private")
                command(server, f"EXAMINE {name}")
                yield from (f"{name} {line}" for line in command(server, "UID FETCH 1:* (MODSEQ EMAILID THREADID)"))

    def jmap_facts(self, node):
        jmap = JmapClient(self.site, node, CAPABILITIES)
        answers = {kind: jmap.call(f"{kind}/get", ids=[] if kind in ["Email", "Thread"] else None) for kind in JMAP_TYPES}
        for kind, answer in answers.items():
            yield f"state {kind} {answer['state']}"
            yield from (f"{kind} {json.dumps(row, sort_keys=True)}" for row in answer["list"])
        for mailbox in answers["Mailbox"]["list"]:
            ids = jmap.call("Email/query", filter={"inMailbox": mailbox["id"]})["ids"]
            emails = jmap.call("Email/get", ids=ids, properties=["blobId", "threadId", "mailboxIds", "keywords", "receivedAt"])
            yield from (f"Email in {mailbox['name']} {json.dumps(row, sort_keys=True)}" for row in emails["list"])
        upload = jmap.open("downloadUrl", blobId=self.upload, name="upload", type="message/rfc822").read()
        yield f"upload {hashlib.sha256(upload).hexdigest()}"

    def tool_facts(self):
        yield f"script {self.site.tool(f'sieve get {ANN} rules')}"
        for text in [f"sieve list {ANN}", f"mailbox deleted {ANN}", f"mailing-list show {LIST}", f"mailing-list member list {LIST}"]:
            yield f"{text} {self.site.told(text)}"


def without_busy_folder(facts):
    return {fact for fact in facts if fact.startswith("script ") or not re.search(rf"^state |\b{BUSY}\b", fact)}


def assert_same_facts(before, after):
    assert before == after, {"lost": sorted(before - after), "new": sorted(after - before)}
