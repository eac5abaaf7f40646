"""Messages for the archive of a release: each is odd in another way, small or easily compressed, and the same every time."""

import random

HEADER = """\
From: Ann Lee <ann@sender.example>
To: team@demo.test
Date: Mon, 2 Nov 2026 09:30:00 +0100
Subject: {name}
Message-ID: <{id}@letters.example>
"""


def letter(name, body, fields=""):
    """A message with its own name for a subject, and fields behind the others."""
    header = HEADER.format(name=name, id=name.replace(" ", "."))
    return crlf(f"{header}{fields}\n{body}")


def multipart(name, subtype, body):
    return letter(name, body, f'MIME-Version: 1.0\nContent-Type: multipart/{subtype}; boundary="b"\n')


def crlf(text):
    return text.replace("\n", "\r\n").encode()


ALTERNATIVES = """\
--b
Content-Type: text/plain; charset=utf-8

Grüße
--b
Content-Type: text/html; charset=utf-8

<p>Grüße</p>
--b--
"""
ATTACHMENT = """\
before
--b

See below.
--b
Content-Type: image/png; name="a.png"
Content-Transfer-Encoding: base64
Content-Disposition: attachment; filename*0*=utf-8''%C3%A4; filename*1=".png"
Content-ID: <a@letters.example>
Content-Language: de, en

iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJ
--b--
after
"""
FORWARDED = """\
--b
Content-Type: message/rfc822

From: "Bob \\"B\\" Roe" <bob@sender.example>
Subject: inner
Content-Type: multipart/digest; boundary=c

--c

Subject: 1

one
--c

Subject: 2

two
--c--

--b
Content-Type: message/delivery-status

Reporting-MTA: dns; mx.sender.example

Final-Recipient: rfc822; cid@sender.example
Action: failed
Status: 5.1.1

--b--
"""

# A line may have these.
BYTES = [byte for byte in range(1, 256) if byte not in b"\r\n"]

LETTERS = {
    "plain": letter("a short text", "Hello,\n\nthis is all.\n-- \nAnn\n"),
    "alternatives": multipart("alternatives", "alternative", ALTERNATIVES),
    "attachment": multipart("an attachment", "mixed", ATTACHMENT),
    "forwarded": multipart("a forwarded message", "mixed", FORWARDED),
    "unfinished": multipart("no last delimiter", "mixed", "--b\n\none\n--b\nContent-Type: text/pl"),
    "dots": letter("dots alone", ".\n..\n.a\n...\n"),
    "words": letter("=?utf-8?q?Gr=C3=BC=C3=9Fe?= =?iso-8859-1?b?R3L832U=?=", "encoded words\n"),
    "header in utf-8": letter("Grüße, 世界 🌍", "8-bit in the header\n", "Reply-To: Jürgen <j@exämple.example>\n"),
    "header in latin 1": letter("bytes", "x\n").replace(b"bytes", b"Gr\xfc\xdfe \"\\"),
    "addresses": letter("addresses", "x\n", 'Cc: Friends: Ann <a@b.example>, "B, C" <c@d.example>;,\n <@x:y@z.example>\n'),
    "reply": letter("Re: [team] Re: a short text", "Yes\n", "In-Reply-To: <a.short.text@letters.example>\n"),
    "long line": letter("a line of 5,000 octets", "0123456789" * 500 + "\n"),
    "no header": b"\r\nThere is no header.\r\n",
    "no body": b"Subject: a header and nothing else\r\n",
    "no line end": letter("no line end", "The last line has no end."),
    # For APPEND alone: SMTP mends or refuses it.
    "bare line feeds": letter("lines as unix has them", "one\ntwo\n").replace(b"\r\n", b"\n"),
    # It is not worth compressing.
    "noise": letter("noise", "") + bytes(random.Random(1).choices(BYTES, k=3_000)) + b"\r\n",
    # Three pieces of 256 KiB.
    "large": letter("twelve thousand lines", "".join(f"{number // 1_000}: {'and on ' * 8}\n" for number in range(12_000))),
    # No piece can be compressed, but the pieces are equal, so that the recording stays small.
    "five pieces": letter("five pieces", "") + (bytes(random.Random(2).choices(BYTES, k=262_142)) + b"\r\n") * 5,
}
