"""Tells what mail clients can remember of accounts, one fact a line, through Python's imaplib and poplib. Changes nothing.

  USER subscribed MAILBOX
  USER mailbox UIDVALIDITY N UIDNEXT N MESSAGES N UNSEEN N attributes (...) MAILBOX
  USER message UID N size N date "..." sha256 HASH structure HASH flags (...) MAILBOX
  USER maildrop NUMBER UNIQUE-ID

The hash of the structure is that of ENVELOPE and BODYSTRUCTURE, which must never change for a UID (RFC 3501, section 2.3).
"""

import hashlib
import imaplib
import poplib
import re

from rig.mail import ok
from rig.wait import patiently

# What else LIST says of a mailbox follows from the other mailboxes and the subscriptions.
DERIVED = {"\\HasChildren", "\\HasNoChildren", "\\Subscribed"}
COUNTS = ("UIDVALIDITY", "UIDNEXT", "MESSAGES", "UNSEEN")


def quoted(name):
    """A mailbox name as the server wrote it, always in quotes."""
    return name if name.startswith('"') else f'"{name}"'


def listed(rows):
    """Attributes and name of each mailbox in the answer to LIST or LSUB, by name."""
    rows = [re.fullmatch(r'\((.*?)\) "/" (.*)', row.decode()).groups() for row in rows]
    return sorted((quoted(name), " ".join(sorted(set(attributes.split()) - DERIVED))) for attributes, name in rows)


def structures(server):
    """By UID, the hash of what the server says of the parts of each message."""
    hashes = {}
    for item in ("ENVELOPE", "BODYSTRUCTURE"):
        told = []
        for part in ok(server.uid("FETCH", "1:*", f"({item})")):
            # A string with odd octets comes as a literal, apart from the rest. Only a new message begins with its number.
            text = b"".join(part) if isinstance(part, tuple) else part
            if re.match(rb"\d+ \(", text):
                told.append(b"")
            told[-1] += text
        for message in told:
            uid = re.search(rb"\bUID (\d+)\b", message)
            rest = message[message.index(b"(") + 1:uid.start()] + message[uid.end():]
            # The UID may stand before the item or behind it.
            hashes.setdefault(uid[1].decode(), hashlib.sha256()).update(rest.strip(b" )"))
    return {uid: hashed.hexdigest() for uid, hashed in hashes.items()}


def messages(server, name):
    structure = structures(server)
    for part in ok(server.uid("FETCH", "1:*", "(FLAGS INTERNALDATE RFC822.SIZE BODY.PEEK[])")):
        # A message is told as a pair: what stands before its octets, and those.
        if not isinstance(part, tuple):
            continue
        head, octets = part[0].decode(), part[1]
        uid, size = (re.search(rf"{item} (\d+)", head)[1] for item in ("UID", "RFC822.SIZE"))
        date = re.search(r'INTERNALDATE (".*?")', head)[1]
        flags = " ".join(sorted(set(re.search(r"FLAGS \((.*?)\)", head)[1].split()) - {"\\Recent"}))
        digest = hashlib.sha256(octets).hexdigest()
        yield f"UID {uid} size {size} date {date} sha256 {digest} structure {structure[uid]} flags ({flags}) {name}"


def imap(port, user, password):
    server = imaplib.IMAP4("127.0.0.1", port, timeout=60)
    patiently(lambda: server.login(user, password))
    for name, _ in listed(ok(server.lsub('""', '"*"'))):
        yield f"subscribed {name}"
    for name, attributes in listed(ok(server.list('""', '"*"'))):
        if "\\Noselect" in attributes:
            yield f"mailbox attributes ({attributes}) {name}"
            continue
        [status] = ok(server.status(name, f"({' '.join(COUNTS)})"))
        count = {item: re.search(rf"{item} (\d+)", status.decode())[1] for item in COUNTS}
        counts = " ".join(f"{item} {number}" for item, number in count.items())
        yield f"mailbox {counts} attributes ({attributes}) {name}"
        if count["MESSAGES"] != "0":
            ok(server.select(name, readonly=True))
            yield from (f"message {message}" for message in messages(server, name))
    server.logout()


def pop3(port, user, password):
    server = poplib.POP3("127.0.0.1", port, timeout=60)
    patiently(lambda: (server.user(user), server.pass_(password)))
    yield from (f"maildrop {row.decode()}" for row in server.uidl()[1])
    server.quit()


def remember(imap_port, pop3_port, password, users):
    for user in users:
        yield from (f"{user} {fact}" for fact in imap(imap_port, user, password))
        yield from (f"{user} {fact}" for fact in pop3(pop3_port, user, password))
