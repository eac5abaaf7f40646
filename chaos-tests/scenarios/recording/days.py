"""What the people of a demo and their administrator do on three days, for `record.py`.

Whoever adds something that is stored has somebody do it here.
"""

import imaplib
import json
import poplib
import re
import smtplib
import tempfile

from recording.letters import LETTERS
from rig.demo import ANN, BOB, CID, EVE, PASSWORD
from rig.mail import expunge, ok
from rig.wait import patiently, until
from rig.web import post_account_form

# Ann has many folders, Bob reads over POP3, Cid gets mail by other names, Eve has no room left. On the last day the
# administrator locks one account and removes another. Until then all log in.
LOCKED, LEAVER, DORA = "locked@demo.test", "leaver@demo.test", "dora@other.test"
PEOPLE = [ANN, BOB, CID, EVE, LOCKED, LEAVER, DORA]
# Gets notices on the day on which the archive is opened, so that this mail is not compared.
POSTMASTER = "postmaster@demo.test"

# Café and 日本語 are in modified UTF-7 (RFC 3501, section 5.1.3).
QUOTES = 'with \\\\ and \\"quotes\\"'
FOLDERS = ["Work/2026/Caf&AOk-", "&ZeVnLIqe-", QUOTES, "Sent Items", "Trips/Rome/Photos", "Gone", "Again"]
CARD = "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{0}\r\nFN:{1}\r\nEMAIL:{0}@far.example\r\nX-KEPT:as it is\r\nEND:VCARD\r\n"
LIST = "news@demo.test"

# Line ends stay as they are: this matches none.
imaplib.MapCRLF = re.compile(b"(?!)")


def first(demo):
    """Accounts are made, mail comes in by every way, folders are made and filled."""
    demo.tool("domain add other.test")
    demo.tool("domain add example.test --alias-of demo.test")
    demo.tool("domain detail other.test off")
    for address in (LOCKED, LEAVER, DORA, POSTMASTER):
        demo.tool(f"account add {address} --password-stdin", PASSWORD)
    demo.tool(f"account address add {BOB} bob@demo.test")
    demo.tool(f"alias add team@demo.test {ANN} {CID}")
    demo.tool(f"alias add old-team@demo.test team@demo.test {DORA}")
    demo.tool(f"alias add @other.test {DORA}")
    demo.tool(f"policy set --default-quota 2G --postmaster {POSTMASTER}")
    if "--time-zone" in demo.tool("policy set --help"):
        demo.tool("policy set --time-zone Asia/Tokyo --foreign-from warn --send-as-hosts 192.0.2.0/24")
        demo.tool(f"account send-as add {ANN} team@demo.test")

    with smtplib.SMTP("127.0.0.1", demo.port(1, 25), "client.example") as smtp:
        for name in ("plain", "alternatives", "attachment", "forwarded", "header in utf-8", "no header", "large"):
            deliver(smtp, [ANN, BOB], name)
        deliver(smtp, ["old-team@example.test"], "reply")
        deliver(smtp, ["whoever@other.test", "user3+detail@demo.test"], "addresses")
    with smtplib.LMTP("127.0.0.1", demo.port(2, 24), "client.example") as lmtp:
        for name in ("dots", "long line", "noise", "no line end", "no body"):
            # Python reads one reply, and LMTP has one for each recipient.
            for person in (ANN, BOB, LOCKED, LEAVER):
                deliver(lmtp, [person], name)

    with imap(demo, 3, ANN) as server:
        for name in FOLDERS:
            ok(server.create(f'"{name}"'))
            ok(server.subscribe(f'"{name}"'))
        append(server, "Work/2026/Caf&AOk-", "words", r"(\Seen $Forwarded NonJunk)", "04-Feb-2002 03:04:05 +0545")
        append(server, QUOTES, "header in latin 1", r"(\Answered important)", "05-Mar-2003 23:59:59 -0730")
        append(server, "&ZeVnLIqe-", "bare line feeds", r"(\Flagged)", "31-Dec-1969 23:59:59 +0000")
        append(server, "Drafts", "unfinished", r"(\Draft)", None)
        append(server, "Trips/Rome/Photos", "large", r"(\Seen)", "29-Feb-2024 12:00:00 +1400")
        append(server, "Gone", "plain", r"(\Seen)", None)
        append(server, "Again", "plain", "()", None)
        if b"METADATA" in ok(server.capability())[0].split():
            ok(server.xatom("SETMETADATA", '"" (/private/devicetoken "0123")'))
            for name in ("INBOX", "Work/2026", "Gone"):
                ok(server.xatom("SETMETADATA", f'{name} (/private/comment "of {name}" /shared/vendor/kolab/color "A0B1C2")'))
        ok(server.select("INBOX"))
        ok(server.copy("1:4", "Archive"))
        ok(server.store("2:5", "+FLAGS", r"(\Seen $MDNSent)"))
    with imap(demo, 1, DORA) as server:
        # A mailbox gets an index from 32 messages on.
        for number in range(33):
            text = f"Subject: note {number}\r\n\r\nOf {('comets', 'quasars', 'pulsars')[number % 3]}.\r\n"
            ok(server.append("Archive", None, None, text.encode()))
    if demo.knows("filter train"):
        # From release 1.0.0 on, a megabyte of new bodies moves into a pack. The smaller mail of the later days stays in the databases.
        with imap(demo, 1, DORA) as server:
            append(server, "Sent", "five pieces", "()", None)
        until("each replica has a pack", lambda: len(list(demo.directory.glob("n*/shelf*/packs/*/*.pack"))) >= 3)


def second(demo):
    """Much of that is changed again, and a replica moves to another shelf."""
    demo.tool("shelf drain n3/shelf2")
    demo.wait_for_event("shelf-empty")
    with imap(demo, 1, ANN) as server:
        ok(server.rename("Work", "Projects"))
        # Its name stays for the folder below.
        ok(server.delete("Trips/Rome"))
        for name in ("Gone", "Again"):
            ok(server.delete(name))
        ok(server.create("Again"))
        ok(server.unsubscribe("Junk"))
        append(server, "Again", "alternatives", "()", None)
        ok(server.select("INBOX"))
        ok(server._simple_command("MOVE", "3,7", "Projects/2026"))
        # In the middle and at the end, so that UIDNEXT is more than one above the last UID.
        expunge(server, "2,10")
        ok(server.store("4", "+FLAGS", r"(\Deleted)"))
        ok(server.store("5", "-FLAGS", r"(\Seen)"))
        # The draft is rewritten, as mail clients do.
        append(server, "Drafts", "alternatives", r"(\Draft \Seen)", None)
        ok(server.select("Drafts"))
        expunge(server, "1")
    with imap(demo, 2, CID) as server:
        # INBOX stays, and is empty.
        ok(server.rename("INBOX", '"&ANw-bersicht bis 2026"'))
        ok(server.create("Empty"))
        if "--undeliverable-days" in demo.tool("policy set --help"):
            ok(server.create('"Budget 100%/a*b"'))
    bob = poplib.POP3("127.0.0.1", demo.port(3, 110), timeout=60)
    patiently(lambda: (bob.user(BOB), bob.pass_(PASSWORD)))
    for number in (1, 4, len(bob.list()[1])):
        bob.dele(number)
    bob.quit()
    with smtplib.SMTP("127.0.0.1", demo.port(2, 587), "client.example") as submission:
        patiently(lambda: submission.login("bob@demo.test", PASSWORD))
        submission.sendmail("bob@demo.test", [CID, DORA], LETTERS["plain"])
    with smtplib.SMTP("127.0.0.1", demo.port(3, 25), "client.example") as smtp:
        deliver(smtp, [EVE], "long line")
    demo.tool(f"account quota {DORA} none")
    if demo.knows("mailbox undelete"):
        # What else was deleted today stays kept, for as long as the archive is good.
        demo.tool("policy set --undelete-days 3650")
        demo.tool(f"mailbox undelete {ANN} --folder Gone --to Back")
    # Each app password puts a notice into INBOX.
    if demo.knows("account app-password"):
        with imaplib.IMAP4("127.0.0.1", demo.port(2, 143), timeout=60) as server:
            server.login(ANN, app_password(demo, ANN, "phone"))
    if demo.knows("account second-factor"):
        post_account_form(demo, ANN, "action=make&name=wiki&ldap=on&last_day=2099-03-31")
    if demo.knows("account move"):
        [account] = demo.told(f"account show {ANN}")
        demo.tool(f"account move {ANN} --to-group {3 - account['group']}")


def last(demo):
    """Nobody whose mail is compared sees anything of this."""
    with smtplib.SMTP("127.0.0.1", demo.port(1, 25), "client.example") as smtp:
        # Eve loses her room between the recipients and the data. Somebody else has the message, so hers waits in the queue.
        smtp.ehlo()
        replies = [smtp.mail("ann@sender.example"), smtp.rcpt(POSTMASTER), smtp.rcpt(EVE)]
        demo.tool(f"account quota {EVE} 4K")
        replies.append(smtp.data(LETTERS["noise"]))
        assert all(code == 250 for code, _ in replies), replies
    if demo.knows("account forward"):
        # Nothing listens at the demo's relay. Mail that is held never expires.
        with smtplib.SMTP("127.0.0.1", demo.port(2, 587), "client.example") as submission:
            patiently(lambda: submission.login(ANN, PASSWORD))
            submission.sendmail(ANN, ["fay@far.example", "gus@farther.example"], LETTERS["plain"])
        demo.wait_until_applied()
        demo.tool(f"queue hold --from {ANN}")
    if "--undeliverable-days" in demo.tool("policy set --help"):
        demo.tool("policy set --undeliverable-days 3650 --undeliverable-size 2G")
        demo.tool("alias add tickets@demo.test Inbox.K7@far.example")
        # This sender is too long for an SRS address, so it is stored.
        with smtplib.SMTP("127.0.0.1", demo.port(1, 25), "client.example") as smtp:
            smtp.sendmail("x" * 60 + "@sender.example", ["tickets@demo.test"], LETTERS["plain"])
        demo.wait_until_applied()
        demo.tool("queue hold --to Inbox.K7@far.example")
    if demo.knows("account import"):
        demo.tool(f"account set {ANN} --name Ann --uid ann.b --end-date 2099-03-31")
        demo.tool(f"account set {LEAVER} --surname Leaver --must-change-password")
        demo.tool(f"account lock {LOCKED}")
        demo.tool(f"account moved {LEAVER} leaver@far.example")
        demo.tool("policy set --junk-days 36500 --trash-days 36500")
    if demo.knows("mailbox merge"):
        with tempfile.TemporaryDirectory() as place:
            demo.tool(f"export {ANN} {place}/Maildir")
            demo.tool(f"import {POSTMASTER} {place}/Maildir")
            demo.tool(f"mailbox merge {POSTMASTER} --from {BOB} --backup-days 3650")
    if demo.knows("sieve put"):
        demo.tool(f"sieve put {ANN} rules - --activate", 'require "duplicate"; if duplicate { keep; }')
        demo.tool(f"account vacation {BOB} --text Away. --from 2099-03-01 --until 2099-03-31")
    if demo.knows("team list"):
        demo.tool(f"account set {ANN} --phone 0100 --room B12 --department Optics --hide")
        demo.tool("team add lab --address lab@demo.test")
        demo.tool(f"team member add lab {ANN} --team staff")
        demo.tool("ldap application add wiki")
    if demo.knows("contacts import"):
        demo.tool(f"contacts import {ANN} -", CARD.format("fay", "Fay Müller") + CARD.format("gus", "Gus"))
        # Undoing an import leaves a deleted card.
        imported = json.loads(demo.tool(f"contacts import {ANN} - --book Work --json", CARD.format("hal", "Hal")))
        demo.tool(f"contacts undo {ANN} {imported['import_ms']}")
    if demo.knows("mailing-list create"):
        demo.tool(f"mailing-list create {LIST} --owner {POSTMASTER}")
        demo.tool(f"mailing-list member add {LIST} {CID} fay@far.example")
    if demo.knows("list show"):
        demo.tool("list deny 198.51.100.0/24 --comment flood")
        demo.tool(f"list junk offers.example --for {ANN}")
    if demo.knows("account second-factor"):
        post_account_form(demo, ANN, "stays_signed_in=on", "/account/sign-in")
        demo.tool("policy set --second-factor web")
    if demo.knows("backup run"):
        # The place does not outlast the day. The schedule and a restored folder do.
        with tempfile.TemporaryDirectory() as place:
            demo.tool(f"backup run --to {place}")
            demo.tool("backup schedule --at 01:30 --every-days 7")
            demo.tool(f"backup restore {place} --account {ANN} --folder Projects --keep-days 3650")
            demo.tool("backup stop")
    demo.tool(f"account disable {LOCKED}")
    demo.tool(f"account remove {LEAVER}")
    if demo.knows("index status"):
        [index] = demo.told("index status --wait")
        assert all(any(shelf["bytes"] for shelf in node["shelves"]) for node in index["nodes"]), index


def deliver(server, to, name):
    refused = server.sendmail("ann@sender.example", to, LETTERS[name])
    assert not refused, refused


def app_password(demo, user, name):
    """Makes one on the page, as its owner does."""
    return re.search('"secret">([^<]+)', post_account_form(demo, user, f"action=make&name={name}"))[1]


def imap(demo, node, user):
    server = imaplib.IMAP4("127.0.0.1", demo.port(node, 143), timeout=60)
    patiently(lambda: server.login(user, PASSWORD))
    return server


def append(server, mailbox, name, flags, date):
    ok(server.append(f'"{mailbox}"', flags, date and f'"{date}"', LETTERS[name]))
