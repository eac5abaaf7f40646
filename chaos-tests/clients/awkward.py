"""Sends messages that are hard to sign, each to PREFIX-NAME@far.example, and prints these local parts.

awkward.py HOST PORT FROM PREFIX [PASSWORD]    with a password it logs in, after STARTTLS
"""

import smtplib
import sys

host, port, sender, prefix = sys.argv[1:5]
HEAD = f"From: Ann <{sender}>\r\nDate: Sat, 26 Dec 2026 10:00:00 +0000\r\nTo: bob@far.example\r\nSubject: hello\r\n".encode()
MESSAGES = {
    "plain": HEAD + b"\r\nHello.\r\n",
    "empty": HEAD + b"\r\n",
    "headless": HEAD,
    "blank": HEAD + b"\r\n \r\n\t\r\n",
    "trailing": HEAD + b"\r\nHello  \t there \r\n\r\n  indented\r\n \t\r\n\r\n \r\n",
    "bare": HEAD.replace(b"\r\n", b"\n") + b"\none\ntwo\rthree\r\r\nfour\n\rfive\r\n",
    "dots": HEAD + b"\r\n.\r\n..\r\n.a\r\n",
    "folded": HEAD + b"List-Id: 1\r\ncC:\r\n\tcarl@far.example,  \r\n  dora@far.example \r\nList-Id: 2\r\nReply-To:\r\n\r\nHello.\r\n",
    # Not in a field: there OpenDKIM takes a form feed for a blank, and dkimpy does not.
    "feed": HEAD + b"\r\na\x0c \x0cb\r\n",
    "utf8": HEAD.replace(b"hello", "Grüße".encode()) + "\r\nGrüße\r\n".encode(),
    "long": HEAD + b"\r\n" + b"word " * 2_000 + b"\r\n",
    "large": HEAD + b"\r\n" + b"a line  of\ttext \r\n\r\n" * 30_000,
}

with smtplib.SMTP(host, int(port), "client.example", timeout=60) as server:
    if sys.argv[5:]:
        server.starttls()
        server.login(sender, sys.argv[5])
    for name, message in MESSAGES.items():
        server.sendmail(sender, f"{prefix}-{name}@far.example", message, ["SMTPUTF8"] * (name == "utf8"))
        print(f"{prefix}-{name}")
