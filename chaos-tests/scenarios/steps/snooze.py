"""Snoozed and muted conversations survive the loss of their group's leader. A step of `features.py`."""

from pathlib import Path

from rig.demo import ANN, PASSWORD, Demo
from rig.mail import letter, log_in, send, subjects_in
from rig.wait import until
from rig.web import JMAP_MAIL, JmapClient

USING = [*JMAP_MAIL, "urn:ietf:params:jmap:mail:snooze"]
SENDER = "zoe@example.net"
FUTURE = "2999-01-01T00:00:00Z"


def receive(demo: Demo, client: JmapClient, subject: str) -> str:
    """Delivers a message, and returns its email id."""
    send(demo.port(1, 25), SENDER, ANN, letter(SENDER, ANN, subject))
    [email] = until("it has arrived", lambda: client.call("Email/query", filter={"subject": subject})["ids"])
    return str(email)


def reply(demo: Demo, node: int, subject: str) -> None:
    fields = f"Message-ID: <reply.{subject}@example.net>\r\nIn-Reply-To: <{subject}@example.net>\r\n"
    send(demo.port(node, 25), SENDER, ANN, f"From: {SENDER}\r\nSubject: Re: {subject}\r\n{fields}\r\nx\r\n".encode())


def run(demo: Demo, _work: Path) -> None:
    client = JmapClient(demo, 1, USING)
    answered, unanswered, muted = (receive(demo, client, subject) for subject in ("budget", "holiday", "lunch"))
    folder = client.call("Mailbox/set", create={"a": {"name": "Snoozed", "role": "snoozed"}})["created"]["a"]["id"]
    snooze = {"mailboxIds": {folder: True}, "keywords/$seen": True, "snoozed": {"until": FUTURE}}
    changed = client.call("Email/set", update={answered: snooze, unanswered: snooze, muted: {"keywords/$muted": True}})
    assert len(changed["updated"]) == 3, changed

    leader = demo.leader_of(ANN)
    demo.kill(leader)
    other = leader % len(demo.nodes) + 1
    reply(demo, other, "budget")
    reply(demo, other, "lunch")
    expected = {"INBOX": ["Re: budget", "budget", "lunch"], "Snoozed": ["holiday"], "Archive": ["Re: lunch"]}
    with log_in(demo.port(other, 143), ANN, PASSWORD) as imap:
        until(
            "the mail is in its folders",
            lambda: all(sorted(subjects_in(imap, name)) == expected[name] for name in expected),
        )
    woken, waiting = JmapClient(demo, other, USING).call(
        "Email/get", ids=[answered, unanswered], properties=["keywords", "snoozed"]
    )["list"]
    assert woken["keywords"] == {"$new": True}, woken
    assert waiting["snoozed"]["until"] == FUTURE, waiting
