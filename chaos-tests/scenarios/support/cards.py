"""vCards for the scenarios of address books, with what a server that parses and rewrites them would change."""

import base64
import random
import textwrap


def card(uid, name, *lines, version="3.0", line_end="\r\n"):
    lines = ["BEGIN:VCARD", f"VERSION:{version}", f"UID:{uid}", f"FN:{name}", *lines, "END:VCARD", ""]
    return line_end.join(lines).encode()


def photo(size):
    text = "PHOTO;ENCODING=b;TYPE=JPEG:" + base64.b64encode(b"\xff\xd8\xff\xe0" + random.Random(1).randbytes(size)).decode()
    return "\r\n ".join(textwrap.wrap(text, 74, break_on_hyphens=False))


def by_uid(cards):
    """The UID must be on one line, in capitals."""
    cards = list(cards)
    found = {line[4:].decode(): data for data in cards for line in data.splitlines() if line.startswith(b"UID:")}
    assert len(found) == len(cards), sorted(found)
    return found


APPLE = card(
    "apple",
    "Ada Quill",
    "PRODID:-//Apple Inc.//macOS 14.4//EN",
    "N:Quill;Ada;;;",
    "item1.EMAIL;type=INTERNET;type=pref:ada@example.net",
    "item1.X-ABLabel:_$!<Other>!$_",
    "item2.TEL:+44 20 7946 0000",
    "item2.X-ABLabel:boat",
    "X-SOCIALPROFILE;type=twitter;x-user=ada:x-apple:ada",
    "BDAY;X-APPLE-OMIT-YEAR=1604:1604-03-09",
    "NOTE:first note",
)
AWKWARD = by_uid(
    [
        APPLE,
        card("group", "Crew", "N:Crew;;;;", "X-ADDRESSBOOKSERVER-KIND:group", "X-ADDRESSBOOKSERVER-MEMBER:urn:uuid:apple"),
        card(
            "urn:uuid:0b5c1f0e-6f0c-4d0a-9a55-3f1d2c7e8a11",
            "Four Oh",
            "KIND:individual",
            'TEL;VALUE=uri;PREF=1;TYPE="voice,home":tel:+1-555-0100;ext=7',
            'ADR;LABEL="1 Long Lane^nLeeds":;;1 Long Lane;Leeds;;;',
            "ANNIVERSARY:--0412",
            version="4.0",
        ),
        card("photo", "Pic Ture", "N:Ture;Pic;;;", photo(60_000)),
        card("folded", "Fol Ded", "N:Ded;Fol;;;", "NO", " TE:a", "\tb ", "  c", "title:" + "long " * 60),
        card("line-feeds", "Line Feed", "N:Feed;Line;;;", "NOTE:one\\ntwo\\, three\\; four\\\\", line_end="\n"),
        card("no-last-line-end", "Abrupt End", "N:End;Abrupt;;;").rstrip(),
        card("scripts", "Zoë Ångström 山田 🙂", "N:Ångström;Zoë;;;", "NICKNAME:Zoe\u0308", "NOTE:שלום\u00a0мир"),
        card("markup", "Smith & <Sons>", "N:Smith;;;;", "NOTE:]]> &amp; &#13; <![CDATA[ \"a\" 'b' <!--\t"),
        card("a/b c%2F?d#é@example.net", "Odd Uid", "N:Uid;Odd;;;"),
        card("Plus+And.Dots..", "Odd Name", "N:Name;Odd;;;"),
    ]
)
