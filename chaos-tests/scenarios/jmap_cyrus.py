"""Imports a corpus into Holdfast and into Cyrus by JMAP, and compares the Email objects.

It prints the differences by kind, and fails if `jmap_cyrus_kinds.py` does not explain one of them. Run it as root, in the network
namespace of the Holdfast server. The messages stay in the inbox of the Holdfast account.
"""

import argparse
import base64
import collections
import json
import pathlib
import re
import sys
import urllib.parse
import urllib.request
from collections.abc import Iterator
from typing import Any

from peers import cyrus
from rig.wait import PATIENCE_S
from support.jmap_cyrus_kinds import KINDS, Difference, Message

MAIL = "urn:ietf:params:jmap:mail"
# Ids and `receivedAt` are left out: each server chooses its own.
PROPERTIES = """size keywords headers messageId inReplyTo references sender from to cc bcc replyTo subject sentAt hasAttachment
preview bodyStructure bodyValues textBody htmlBody attachments header:To:asGroupedAddresses header:List-Post:asURLs
header:List-Unsubscribe:asURLs header:List-Id:asText header:Received:all""".split()
BODY_PROPERTIES = "partId size headers name type charset disposition cid language location subParts".split()
EXAMPLES = 3


class Account:
    """The mail account of a JMAP session."""

    def __init__(self, session_url: str, user: str, password: str) -> None:
        self.session_url = session_url
        self.authorization = "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()
        self.session = self.request(session_url)
        self.id = self.session["primaryAccounts"][MAIL]
        self.inbox = next(mailbox["id"] for mailbox in self.call("Mailbox/get")["list"] if mailbox["role"] == "inbox")

    def request(self, url: str, body: bytes | None = None, media_type: str = "application/json") -> Any:
        headers = {"Authorization": self.authorization, "Content-Type": media_type}
        request = urllib.request.Request(urllib.parse.urljoin(self.session_url, url), body, headers)
        with urllib.request.urlopen(request, timeout=PATIENCE_S) as response:
            return json.load(response)

    def call(self, method: str, **arguments: Any) -> Any:
        body = {"using": ["urn:ietf:params:jmap:core", MAIL], "methodCalls": [[method, {"accountId": self.id, **arguments}, "0"]]}
        [(name, result, _)] = self.request(self.session["apiUrl"], json.dumps(body).encode())["methodResponses"]
        assert name == method, result
        return result

    def imported(self, message: bytes) -> dict[str, Any]:
        """Returns the Email, or the type of the error as `rejected`."""
        blob = self.request(self.session["uploadUrl"].replace("{accountId}", self.id), message, "application/octet-stream")
        result = self.call("Email/import", emails={"new": {"blobId": blob["blobId"], "mailboxIds": {self.inbox: True}}})
        if not result.get("created"):
            return {"rejected": result["notCreated"]["new"]["type"]}
        ids = [result["created"]["new"]["id"]]
        found = self.call("Email/get", ids=ids, properties=PROPERTIES, bodyProperties=BODY_PROPERTIES, fetchAllBodyValues=True)
        return found["list"][0]


def corpus(directory: pathlib.Path, count_max: int) -> dict[bytes, str]:
    """Distinct messages, each with its file name. They get CRLF and lose a `From ` line, since Cyrus rejects them otherwise."""
    messages = {}
    for path in sorted(directory.rglob("*.eml")):
        message = re.sub(rb"\r?\n", b"\r\n", re.sub(rb"\AFrom [^:\n][^\n]*\n", b"", path.read_bytes()))
        if message:
            messages.setdefault(message, str(path.relative_to(directory)))
    return dict(list(messages.items())[:count_max])


def parts(part: dict[str, Any], place: str = "1") -> Iterator[tuple[str, dict[str, Any]]]:
    """Each part with its position in the tree, which replaces the server's `partId`."""
    yield place, part
    for number, child in enumerate(part.get("subParts") or [], 1):
        yield from parts(child, f"{place}.{number}")


def flattened(email: dict[str, Any]) -> dict[tuple[str, str], Any]:
    """All values of an Email, by position of the part and by property. Those of the Email itself have no position."""
    tree = dict(parts(email["bodyStructure"]))
    places = {part["partId"]: place for place, part in tree.items()}
    values = {("", name): email.get(name) for name in PROPERTIES if name not in ("bodyStructure", "bodyValues")}
    values["", "bodyStructure"] = list(tree)
    for name in ["textBody", "htmlBody", "attachments"]:
        values["", name] = [places.get(part["partId"]) for part in email[name]]
    for place, part in tree.items():
        values |= {(place, f"part.{name}"): part.get(name) for name in BODY_PROPERTIES if name not in ("partId", "subParts")}
        body_value = email["bodyValues"].get(part["partId"], {})
        values |= {(place, f"part.{name}"): body_value.get(name) for name in ["value", "isEncodingProblem", "isTruncated"]}
    return values


def differences(raw: bytes, ours: dict[str, Any], theirs: dict[str, Any]) -> Iterator[Difference]:
    if "rejected" in ours or "rejected" in theirs:
        if ours.get("rejected") != theirs.get("rejected"):
            yield Difference(Message(raw, {}, {}), "", "rejected", ours.get("rejected"), theirs.get("rejected"))
        return
    message = Message(raw, flattened(ours), flattened(theirs))
    has_same_tree = message.ours["", "bodyStructure"] == message.theirs["", "bodyStructure"]
    for (place, name), value in message.ours.items():
        if (has_same_tree or not place) and value != message.theirs[place, name]:
            yield Difference(message, place, name, value, message.theirs[place, name])


def report(results: list[tuple[str, list[Difference]]]) -> bool:
    """Prints the differences by kind. Returns whether all are explained."""
    explained, unexplained = collections.defaultdict(dict), collections.defaultdict(dict)
    for file, found in results:
        for difference in found:
            kind = next((kind for kind in KINDS if kind.explains(difference)), None)
            (explained[kind] if kind else unexplained[difference.name]).setdefault(file, difference)
    groups = [(f"{kind.title}. {kind.reason}", explained[kind]) for kind in KINDS if kind in explained]
    groups += [(f"NOT EXPLAINED: {name}", files) for name, files in unexplained.items()]
    for heading, files in groups:
        print(f"{len(files)} messages: {heading}")
        for file, difference in list(files.items())[:EXAMPLES]:
            print(f"    {file} {difference}")
    failed = {file for files in unexplained.values() for file in files}
    print(f"{len(results)} messages, {len(explained)} kinds of explained differences, {len(failed)} messages with others")
    return bool(results) and not failed


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ["session_url", "user", "password"]:
        parser.add_argument(name)
    parser.add_argument("corpus", type=pathlib.Path)
    parser.add_argument("--messages", type=int, default=1500, help="the most messages to compare")
    options = parser.parse_args()
    ours = Account(options.session_url, options.user, options.password)
    with cyrus.running():
        theirs = Account(cyrus.SESSION_URL, cyrus.USER, cyrus.PASSWORD)
        messages = corpus(options.corpus, options.messages).items()
        results = [(file, list(differences(raw, ours.imported(raw), theirs.imported(raw)))) for raw, file in messages]
    return 0 if report(results) else 1


if __name__ == "__main__":
    sys.exit(main())
