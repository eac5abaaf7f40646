"""strangers.py HOST ADDRESS PASSWORD: sends mail that OpenDKIM and dkimpy have signed, whole and broken, from the hosts of
senders.sh. Looks where each message arrives, and with which results. Leaves signed.eml and large.eml."""

import ctypes
import imaplib
import re
import smtplib
import ssl
import sys

import authres
import dkim

HOST, ADDRESS, PASSWORD = sys.argv[1:]
BANK, LIST, ANYBODY, NAMELESS, BLOCKED = 21, 22, 23, 24, 25
HEADER = b"From: Bank <info@bank.example>\r\nDate: 1 Jan 2026 00:00 +0000\r\nSubject:  your\r\n\t bill \r\n\r\n"
PLAIN = HEADER + b"Please  pay.\r\n"
FORMS = [(header, body) for header in (b"simple", b"relaxed") for body in (b"simple", b"relaxed")]
sent = []


def by_opendkim(message, form=FORMS[2]):
    """By its library, since opendkim-testmsg signs only with SHA-1."""
    library, rsa_sha256 = ctypes.CDLL("libopendkim.so.11"), 1
    library.dkim_init.restype = library.dkim_sign.restype = ctypes.c_void_p
    status, value, size = ctypes.c_int(), ctypes.c_char_p(), ctypes.c_size_t()
    signer = ctypes.c_void_p(library.dkim_sign(
        ctypes.c_void_p(library.dkim_init(None, None)), b"id", None, open("rsa.pem", "rb").read(), b"rsa", b"bank.example",
        *(int(part == b"relaxed") for part in form), rsa_sha256, ctypes.c_ssize_t(-1), ctypes.byref(status)))
    for piece in (message, None):
        assert library.dkim_chunk(signer, piece, ctypes.c_size_t(len(piece or b""))) == 0
    assert library.dkim_eom(signer, None) == 0
    name = b"DKIM-Signature: "
    assert library.dkim_getsighdr_d(signer, ctypes.c_size_t(len(name)), ctypes.byref(value), ctypes.byref(size)) == 0
    return name + value.value + b"\r\n" + message


def by_dkimpy(message, selector="rsa", **options):
    key = open("ed.key" if selector == "ed" else f"{selector}.pem", "rb").read()
    return dkim.sign(message, selector.encode(), b"bank.example", key, **options) + message


def by_list(message, domain, result="pass"):
    """What a mailing list makes of a message: it notes its results, changes subject and text, and seals."""
    results = f"Authentication-Results: {domain}; dmarc={result} header.from=bank.example\r\n".encode()
    changed = results + message.replace(b"Subject: ", b"Subject: [list]") + b"-- \r\nthe list\r\n"
    key = open("list.pem", "rb").read()
    return b"".join(dkim.arc_sign(changed, b"list", domain.encode(), key, domain.encode())) + changed


def send(name, message, fate, results, client=ANYBODY, sender="info@bank.example", kept=None):
    with smtplib.SMTP(HOST, 25, f"host{client}.example", 60, (f"192.0.2.{client}", 0)) as server:
        try:
            server.sendmail(sender, [ADDRESS], f"X-Case: {name}\r\n".encode() + message)
            sent.append((name, fate, results, kept or message))
        except smtplib.SMTPDataError as error:
            print(f"{name:40} {error.smtp_code} {error.smtp_error.decode()}")
            assert (fate, error.smtp_code) == ("refused", 550), name


def signatures():
    bodies = {"text": b"Please  pay.\r\n", "empty": b"", "blank end": b" a \t\r\n\x0c\r\n.b\r\n \t\r\n\r\n"}
    for name, body in bodies.items():
        for form in FORMS:
            both = {"opendkim": by_opendkim(HEADER + body, form), "dkimpy": by_dkimpy(HEADER + body, canonicalize=form)}
            for signer, signed in both.items():
                send(f"{signer}, {name}, {b'/'.join(form).decode()}", signed, "INBOX", "dmarc=pass dkim=pass spf=fail")
    edwards = by_dkimpy(PLAIN, "ed", signature_algorithm=b"ed25519-sha256", canonicalize=FORMS[3])
    send("ed25519", edwards, "INBOX", "dkim=pass")
    send("relaxed, respaced", edwards.replace(b"Please  ", b"Please\t").replace(b"Subject:  ", b"SUBJECT:"), "INBOX", "dkim=pass")
    send("simple, respaced", by_dkimpy(PLAIN).replace(b"Please  ", b"Please "), "Junk", "dkim=fail")
    for signer, signed in {"opendkim": by_opendkim(PLAIN), "dkimpy": by_dkimpy(PLAIN), "ed25519": edwards}.items():
        send(f"{signer}, other text", signed.replace(b"pay.", b"pay me."), "Junk", "dmarc=fail dkim=fail")
        send(f"{signer}, other subject", signed.replace(b"bill", b"prize"), "Junk", "dmarc=fail dkim=fail")
        send(f"{signer}, second From", b"From: boss@bank.example\r\n" + signed, "Junk", "dmarc=permerror")
    send("one of two is broken", by_dkimpy(by_opendkim(PLAIN) + b"more\r\n"), "INBOX", "dkim=pass dkim=fail")
    send("l=", by_dkimpy(PLAIN, length=True), "INBOX", "dkim=pass")
    send("l=, and more text", by_dkimpy(PLAIN, length=True) + b"Pay me.\r\n", "Junk", "dkim=fail")
    send("SHA-1", by_dkimpy(PLAIN, signature_algorithm=b"rsa-sha1"), "Junk", "dkim=permerror")
    send("512 bits", by_dkimpy(PLAIN, "short"), "Junk", "dkim=fail")
    large = by_opendkim(HEADER + (b"a line " * 100 + b"\r\n") * 2000)
    send("large", large, "INBOX", "dkim=pass")
    open("large.eml", "wb").write(large)
    open("signed.eml", "wb").write(by_opendkim(PLAIN).replace(b"\r\n", b"\n"))


def policies():
    def of(domain):
        return PLAIN.replace(b"bank.example", domain)

    send("SPF alone", PLAIN, "INBOX", "dmarc=pass spf=pass dkim=none iprev=pass", BANK)
    send("SPF of the organization", of(b"out.bank.example"), "INBOX", "dmarc=pass", BANK)
    send("SPF of another domain", PLAIN, "Junk", "dmarc=fail spf=pass", LIST, "a@list.example")
    send("forged, the block list fails", PLAIN, "Junk", "dmarc=fail spf=fail")
    send("forged, no name", PLAIN, "refused", "", NAMELESS)
    send("forged, block list", PLAIN, "refused", "", BLOCKED)
    send("signed, block list", by_dkimpy(PLAIN), "INBOX", "dmarc=pass", BLOCKED)
    send("forged subdomain", of(b"out.bank.example"), "Junk", "dmarc=fail iprev=permerror", NAMELESS)
    send("invented subdomain", of(b"new.bank.example"), "refused", "", NAMELESS)
    send("no policy", of(b"other.example"), "INBOX", "dmarc=none spf=none", NAMELESS, "a@other.example")
    send("huge header", b"X: y\r\n" * 100_000 + PLAIN, "Junk", "dmarc=permerror")
    ours = b"Authentication-Results: Mail.Example.org;\r\n dkim=pass header.d=bank.example\r\n"
    theirs = b"Authentication-Results: relay.example; none\r\n"
    send("forged results", ours + theirs + PLAIN, "Junk", "dkim=none", kept=theirs + PLAIN)
    signed = by_dkimpy(ours + PLAIN, include_headers=[b"from", b"authentication-results"])
    send("signed results", signed, "INBOX", "dkim=pass", kept=signed.replace(ours, b""))


def forwarders():
    def post(name, message, fate, results):
        send(name, message, fate, "dmarc=fail dkim=fail " + results, LIST, "bounces@list.example")

    signed = by_opendkim(PLAIN)
    post("listed forwarder", by_list(signed, "list.example"), "INBOX", "arc=pass")
    post("it saw a forgery", by_list(signed, "list.example", "fail"), "Junk", "arc=pass")
    post("changed after it", by_list(signed, "list.example") + b"Pay me.\r\n", "Junk", "arc=fail")
    post("its results changed", by_list(signed, "list.example", "fail").replace(b"dmarc=fail", b"dmarc=pass"), "Junk", "arc=fail")
    post("other forwarder", by_list(signed, "stranger.example"), "Junk", "")
    post("two forwarders", by_list(by_list(signed, "stranger.example"), "list.example", "pass header.from=bank.example; arc=pass"),
         "INBOX", "arc=pass")


def arrived():
    with imaplib.IMAP4_SSL(HOST, ssl_context=ssl._create_unverified_context()) as server:
        server.login(ADDRESS, PASSWORD)
        for mailbox in ("INBOX", "Junk"):
            server.select(mailbox)
            for part in server.fetch("1:*", "BODY[]")[1]:
                if isinstance(part, tuple):
                    prefix, name, message = re.split(rb"X-Case: (.*)\r\n", part[1], maxsplit=1)
                    yield name.decode(), (mailbox, prefix.decode(), message)


signatures()
policies()
forwarders()
found = dict(arrived())
for name, fate, results, kept in sent:
    mailbox, prefix, message = found[name]
    field = authres.AuthenticationResultsHeader.parse(re.search(r"Authentication-Results:.*\n(\t.*\n)*", prefix)[0])
    said = [f"{result.method}={result.result}" for result in field.results]
    print(f"{name:40} {mailbox:6}", *said)
    assert (mailbox, field.authserv_id) == (fate, "mail.example.org") and set(results.split()) <= set(said), prefix
    assert message == kept, name
