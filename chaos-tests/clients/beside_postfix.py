"""Sends ordinary and awkward messages through every way in and out of Holdfast and of Postfix, and compares what arrives.

beside_postfix.py PASSWORD PAGE

It runs in the directory and the network of machines/beside_postfix.sh, and needs Debian's Python with dkimpy. It prints a table,
and ends with 1 if a difference is no decision of PAGE, if a decision no longer applies, or if a signature of Holdfast fails.
"""

import base64
import collections
import email
import email.header
import glob
import imaplib
import itertools
import json
import re
import socket
import socketserver
import ssl
import sys
import threading
import time

import dkim

PASSWORD, PAGE = sys.argv[1:]
HOLDFAST, POSTFIX = "192.0.2.11", "192.0.2.12"
STRANGER, DEVICE = "192.0.2.1", "192.0.2.2"
MX, OLD_MX, SMARTHOST = "192.0.2.31", "192.0.2.32", "192.0.2.33"
TIMEOUT = 120

OURS = ("465", "relay_from")
STRANGERS = ("25", "LMTP")
# The recipient that leads to each way out.
WAYS_OUT = {
    "mailbox": "ann@example.org",
    "alias": "team@example.org",
    "forwarding by MX": "to-mx@example.org",
    "forwarding by smarthost": "to-smarthost@example.org",
    "forwarding without 8BITMIME": "to-old-mx@example.org",
    "smarthost": "bob@partner.example",
    "MX": "bob@mx.example",
    "MX without 8BITMIME": "bob@old.example",
    "Postfix as next hop": "bob@hop.example",
    "forwarding to capitals": "to-capitals@example.org",
}

MIME = "MIME-Version: 1.0\n"
UTF8 = "Content-Type: text/plain; charset=utf-8\nContent-Transfer-Encoding: 8bit\n"


def letter(more="", body="Hello.\n", first="", author="Ann <ann@example.org>", subject="hello"):
    """The test's number replaces {id}."""
    fields = f"From: {author}\nTo: Bob <bob@mx.example>\nSubject: {subject}\nDate: Mon, 2 Nov 2026 09:30:00 +0100\n"
    return f"{first}{fields}Message-ID: <{{id}}@example.org>\n{more}\n{{id}}\n{body}"


def multipart(subtype, *parts):
    body = "".join(f"--b\n{part}\n" for part in parts) + "--b--\n"
    return letter(f"{MIME}Content-Type: multipart/{subtype}; boundary=b\n", body)


def hops(count):
    return letter(first="Received: from a.example by b.example; Mon, 2 Nov 2026 09:30:00 +0100\n" * count)


MESSAGES = {
    "plain": letter(),
    "attachment": multipart("mixed", "\ntext", "Content-Type: image/png\nContent-Transfer-Encoding: base64\n\n" + ("QUJD" * 19 + "\n") * 400),
    "dots and blanks": letter(body=".\n..\n.a\nblank at the end \n\n \n\n"),
    "no body": letter().split("\n\n")[0] + "\n",
    "no header": "{id} has failed\non db1\n",
    "no Date, Message-ID": "From: ann@example.org\nTo: bob@mx.example\nSubject: hello\n\n{id}\n",
    "Bcc": letter("Bcc: carol@other.example,\n dave@other.example\n"),
    "old Return-Path": letter(first="Return-Path: <old@other.example>\n"),
    "From line of an mbox": letter(first="From 0123abc Mon Sep 17 00:00:00 2001\n"),
    "Content-Length": letter("Content-Length: 7\n"),
    "@ in the name": letter(author="Ann @ Home <ann@example.org>"),
    "address without domain": letter("Cc: root\n"),
    "stray line in header": letter("Comments: one\ntwo\nKeywords: three\n"),
    "blank before colon": letter("Cc : carol@other.example\n"),
    "long line": letter(f"{MIME}Content-Type: text/html\n", "<td>item</td>" * 300 + "\n"),
    "long Subject": letter(subject="word " * 400 + "end"),
    "long word in header": letter(f"In-Reply-To: <{'x' * 1500}@other.example>\n"),
    "long line, signed": letter(first="DKIM-Signature: v=1; d=other.example\n", body="x" * 1500 + "\n"),
    "8-bit text": letter(MIME + UTF8, "Viele Grüße\n"),
    "8-bit part": multipart("mixed", f"{UTF8}\nGrüße", f"Content-Type: message/rfc822\n\n{MIME}{UTF8}\nGrüße"),
    "8-bit without MIME": letter(body="Viele Grüße\n"),
    "8-bit Subject": letter(subject="Grüße"),
    "NUL": letter(body="a\0b\n"),
    "60 Received fields": hops(60),
    "120 Received fields": hops(120),
}

Case = collections.namedtuple("Case", "message way_in way_out")


def is_own(case):
    """Whether the site answers for the message."""
    is_named = not WAYS_OUT[case.way_out].endswith("@example.org")
    return case.way_in == "465" or case.way_in == "relay_from" and is_named


def leaves(case):
    return case.way_out not in ("mailbox", "alias")


# The first column of the page's table; the facts in which Holdfast may differ; and where.
DECISIONS = [
    ("forwarded sender", {"sender"}, lambda case: leaves(case) and not is_own(case)),
    ("long lines", {"text", "fields", "long lines"}, lambda case: case.message.startswith("long")),
    ("Bcc in outside mail", {"fields"}, lambda case: case.message == "Bcc" and case.way_in in STRANGERS),
    ("Content-Length", {"fields"}, lambda case: case.message == "Content-Length"),
    ("address without a domain", {"fields"}, lambda case: case.message == "address without domain" and case.way_in in OURS),
    (
        "missing Date, Message-ID or From",
        {"fields"},
        lambda case: case.message in ("no header", "no Date, Message-ID") and case.way_in == "relay_from" and not is_own(case),
    ),
    ("malformed header line", {"fields", "text"}, lambda case: case.message == "stray line in header"),
    (
        "undeclared 8-bit text",
        {"8-bit"},
        lambda case: case.message in ("8-bit without MIME", "8-bit Subject") and "8BITMIME" in case.way_out,
    ),
    ("NUL", {"reply"}, lambda case: case.message == "NUL"),
    ("loops", {"reply"}, lambda case: case.message == "60 Received fields"),
]
# Its own signature stands in the way of shorter lines, and Postfix then breaks them.
UNSIGNABLE = {Case("long line, signed", way_in, "Postfix as next hop") for way_in in OURS}

Copy = collections.namedtuple("Copy", "data mail rcpt", defaults=("", ""))
# By the server that has passed it on, and the number of the test.
arrived = collections.defaultdict(list)


def arrive(server, copy):
    arrived[server, re.search(rb"case-\d+", copy.data).group().decode()].append(copy)


class OtherSite(socketserver.StreamRequestHandler):
    def handle(self):
        offers = ["PIPELINING", "DSN"] + ["8BITMIME"] * (self.server.server_address[0] != OLD_MX)
        replies = {"EHLO": "".join(f"250-{line}\r\n" for line in ["other.example", *offers]) + "250 HELP", "DATA": "354 go on"}
        said = {}
        self.wfile.write(b"220 other.example ESMTP\r\n")
        for line in self.rfile:
            verb = line[:4].decode().upper()
            said[verb] = line.decode().strip()
            self.wfile.write(replies.get(verb, "221 bye" if verb == "QUIT" else "250 ok").encode() + b"\r\n")
            if verb == "DATA":
                lines = itertools.takewhile(lambda line: line != b".\r\n", self.rfile)
                data = b"".join(line.removeprefix(b".") for line in lines)
                arrive(POSTFIX if self.client_address[0] == POSTFIX else HOLDFAST, Copy(data, said["MAIL"], said["RCPT"]))
                self.wfile.write(b"250 ok\r\n")


class Client:
    """One way in. Postfix has no LMTP server, so its port 25 stands in."""

    def __init__(self, server, way_in):
        is_lmtp = (server, way_in) == (HOLDFAST, "LMTP")
        port = 24 if is_lmtp else 465 if way_in == "465" else 25
        self.stream = socket.create_connection((server, port), TIMEOUT, (DEVICE if way_in == "relay_from" else STRANGER, 0))
        if port == 465:
            self.stream = ssl._create_unverified_context().wrap_socket(self.stream)
        self.replies = self.stream.makefile("rb")
        self.ask(b"")
        self.ask(b"LHLO client.example\r\n" if is_lmtp else b"EHLO client.example\r\n")
        if port == 465:
            reply = self.ask(b"AUTH PLAIN %s\r\n" % base64.b64encode(f"\0ann@example.org\0{PASSWORD}".encode()))
            assert reply.startswith("235"), reply
        self.sender = "ann@example.org" if way_in in OURS else "eve@other.example"

    def ask(self, data):
        self.stream.sendall(data)
        return next(line for line in self.replies if line[3:4] != b"-").decode().strip()

    def send(self, recipient, text):
        """Whether the message is taken."""
        data = re.sub(r"(?m)^\.", "..", text).replace("\n", "\r\n") + "."
        body = "" if text.isascii() else " BODY=8BITMIME"
        for line in [f"MAIL FROM:<{self.sender}>{body}", f"RCPT TO:<{recipient}>", "DATA", data]:
            if self.ask(line.encode() + b"\r\n")[0] not in "23":
                self.ask(b"RSET\r\n")
                return False
        return True


def cases():
    for case in itertools.starmap(Case, itertools.product(MESSAGES, STRANGERS + OURS, WAYS_OUT)):
        is_relaying = case.way_in in STRANGERS and not WAYS_OUT[case.way_out].endswith("@example.org")
        if (case.message, case.way_out) == ("60 Received fields", "Postfix as next hop"):
            continue  # Postfix takes it for a loop.
        # There the message makes no difference.
        if case.message == "plain" or not (is_relaying or case.way_out == "forwarding to capitals"):
            yield case


def send_all(numbered):
    """The copies that have to arrive."""
    taken = set()
    for server, way_in in itertools.product((HOLDFAST, POSTFIX), STRANGERS + OURS):
        for _, of_message in itertools.groupby(numbered.items(), lambda item: item[1].message):
            # A server ends a connection that has had many refusals.
            client = Client(server, way_in)
            for number, case in of_message:
                is_meant = case.way_in == way_in and (server == HOLDFAST or case.way_out != "Postfix as next hop")
                if is_meant and client.send(WAYS_OUT[case.way_out], MESSAGES[case.message].replace("{id}", number)):
                    taken.add((server, number))
            client.ask(b"QUIT\r\n")
    return taken


def collect(taken):
    """Waits until all copies are there, in the mailboxes too."""
    imap = imaplib.IMAP4_SSL(HOLDFAST, ssl_context=ssl._create_unverified_context())
    imap.login("ann@example.org", PASSWORD)
    imap.select("INBOX")
    for item in imap.fetch("1:*", "BODY.PEEK[]")[1]:
        if isinstance(item, tuple):
            arrive(HOLDFAST, Copy(item[1]))
    read, end = set(), time.time() + TIMEOUT
    while taken - set(arrived) and time.time() < end:
        for path in set(glob.glob("mail/new/*")) - read:
            read.add(path)
            with open(path, "rb") as file:
                arrive(POSTFIX, Copy(file.read().replace(b"\n", b"\r\n")))
        time.sleep(0.2)


def decoded(value):
    words = email.header.decode_header(value)
    text = b"".join(word if isinstance(word, bytes) else word.encode() for word, _ in words)
    return " ".join(text.decode(errors="replace").split())


def facts(copies, case):
    """What a reader or the next server can tell. Trace fields and the way a text is encoded do not count."""
    if len(copies) != 1:
        return {"copies": len(copies)}
    data, mail, rcpt = copies[0]
    header, gap, body = data.partition(b"\r\n\r\n")
    # Python would end the header at a blank before a colon, or at a line that is no field.
    header = re.sub(rb"(?m)^([!-9;-~]+)[ \t]+:", rb"\1:", header)
    message = email.message_from_bytes(re.sub(rb"\n(?![!-9;-~]+:|[ \t]|$)", b"\n ", header) + gap + body)
    sent, fields = MESSAGES[case.message], []
    for name, value in message.items():
        name, value = name.lower(), decoded(value)
        is_trace = name in ("received", "delivered-to", "x-original-to") or name == "dkim-signature" and "d=example.org" in value
        is_encoding = name in ("mime-version", "content-transfer-encoding") or name == "content-type" and name not in sent.lower()
        if not (is_trace or is_encoding):
            is_added = name in ("date", "message-id") and f"\n{name}:" not in sent.lower()
            fields.append((name, "added" if is_added else value.strip("<>")))
    original = re.search(r"ORCPT=(\S+)", rcpt)
    return {
        "fields": sorted(fields),
        "text": [part.get_payload(decode=True).rstrip(b"\r\n") for part in message.walk() if not part.is_multipart()],
        "long lines": any(len(line) > 998 for line in data.split(b"\r\n")),
        "8-bit": not data.isascii(),
        "sender": re.findall("<.*>", mail),
        "recipient": re.findall("<.*>", rcpt),
        "original recipient": original and case.way_out.startswith("forwarding") and original.group(1) or None,
    }


def signers(data):
    """The algorithms of the site's signatures that dkimpy accepts."""
    with open("dkim.json") as file:
        records = {f"{key['selector']}._domainkey.example.org.": key["record"] for key in json.load(file)["keys"]}
    # dkimpy reads no blank before a colon. The relaxed form removes it.
    header, gap, body = data.partition(b"\r\n\r\n")
    data, found = re.sub(rb"(?m)^([!-9;-~]+)[ \t]+:", rb"\1:", header) + gap + body, []
    for index in range(header.count(b"DKIM-Signature:")):
        try:
            verifier = dkim.DKIM(data)
            if verifier.verify(index, dnsfunc=lambda name, **_: records.get(name.decode(), "").encode()):
                found.append(verifier.signature_fields[b"a"].decode())
        except dkim.DKIMException:
            pass
    return found


def judge(number, case, taken):
    """The decisions that explain the differences of one test, and its faults."""
    ours, theirs = (
        facts(arrived[server, number], case) if (server, number) in taken else {"reply": "refused"} for server in (HOLDFAST, POSTFIX)
    )
    decisions, faults = set(), []
    if (HOLDFAST, number) in taken and leaves(case):
        wanted = ["rsa-sha256", "ed25519-sha256"] if is_own(case) and case not in UNSIGNABLE else []
        found = [signers(copy.data) for copy in arrived[HOLDFAST, number]]
        faults += [f"valid signatures: {found}"] * (found != [wanted])
    if case.way_out == "Postfix as next hop":
        return decisions, faults
    names = {"reply", "copies"} & {*ours, *theirs} or ours
    for name in (name for name in names if ours.get(name) != theirs.get(name) or name == "copies"):
        explaining = {decision for decision, allowed, applies in DECISIONS if name in allowed and applies(case)}
        decisions |= explaining
        if not explaining:
            one, other = ours.get(name), theirs.get(name)
            if name == "fields":
                one, other = [field for field in one if field not in other], [field for field in other if field not in one]
            faults.append(f"{name}: Holdfast {one!r:.200}, Postfix {other!r:.200}")
    return decisions, faults


def main():
    socketserver.ThreadingTCPServer.daemon_threads = True
    socketserver.ThreadingTCPServer.request_queue_size = 64
    for address in (MX, OLD_MX, SMARTHOST):
        threading.Thread(target=socketserver.ThreadingTCPServer((address, 25), OtherSite).serve_forever, daemon=True).start()
    numbered = {f"case-{number:04}": case for number, case in enumerate(cases())}
    taken = send_all(numbered)
    collect(taken)

    letters = {decision: chr(ord("a") + place) for place, (decision, *_) in enumerate(DECISIONS)}
    cells, seen, cases_of = collections.defaultdict(str), set(), collections.defaultdict(list)
    for number, case in numbered.items():
        decisions, found = judge(number, case, taken)
        seen |= decisions
        for fault in found:
            cases_of[fault].append(", ".join(case))
        cells[case] = "!" if found else "".join(sorted(map(letters.get, decisions))) or "="
    print("Columns of each way in:", ", ".join(WAYS_OUT))
    print("= as with Postfix   ! a fault   - not sent   " + "   ".join(f"{letter} {name}" for name, letter in letters.items()))
    print(f"{'':24}" + "".join(f"{way_in:{3 * len(WAYS_OUT) + 2}}" for way_in in STRANGERS + OURS))
    for message in MESSAGES:
        row = ("".join(f"{cells[message, way_in, way_out] or '-':3}" for way_out in WAYS_OUT) for way_in in STRANGERS + OURS)
        print(f"{message:24}" + "| ".join(row))
    print(f"{len(numbered)} tests, {len(taken)} copies")

    faults = [f"{fault}\n    in {len(where)} tests, the first: {where[0]}" for fault, where in cases_of.items()]
    with open(PAGE) as file:
        page = file.read()
    faults += [f"{PAGE} lacks the decision: {name}" for name in letters if f"\n| {name} |" not in page]
    faults += [f"no test differs by the decision: {name}" for name in letters if name not in seen]
    sys.exit("\n".join(faults) or 0)


main()
