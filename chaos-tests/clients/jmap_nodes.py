"""A JMAP client uses all nodes of a demo, and compares what it sees with IMAP. For `tests/suite/jmap_nodes.rs`; needs a network
namespace of its own.

jmap_nodes.py PROGRAMS
"""

import base64
import json
import pathlib
import ssl
import sys
import tempfile
import urllib.request

from caching_clients import flags_in, log_in
from migration import subjects_in, tool
from old_server import until
from record import Demo

OWNER, RECIPIENT, PASSWORD = "user1@demo.test", "user2@demo.test", "demo"
USING = [f"urn:ietf:params:jmap:{name}" for name in ["core", "mail", "submission"]]
MESSAGE = f"From: {OWNER}\r\nTo: {RECIPIENT}\r\nSubject: later\r\nMessage-ID: <later@demo.test>\r\n\r\nx\r\n".encode()


class Client:
    def __init__(self, demo, node, using=USING):
        self.using = using
        tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=demo.directory / "admin/ca.pem"))
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), tls)
        self.opener.addheaders = [("Authorization", "Basic " + base64.b64encode(f"{OWNER}:{PASSWORD}".encode()).decode())]
        self.origin = f"https://localhost:{demo.port(node, 443)}"
        self.session = json.load(self.opener.open(f"{self.origin}/.well-known/jmap"))
        self.account = self.session["primaryAccounts"][using[1]]

    def open(self, url, body=None, **variables):
        url = self.session[url].format(accountId=self.account, **variables)
        assert url.startswith(self.origin), url
        return self.opener.open(urllib.request.Request(url, body, {"Content-Type": "application/json"}), timeout=120)

    def call(self, method, **arguments):
        request = {"using": self.using, "methodCalls": [[method, {"accountId": self.account, **arguments}, "c"]]}
        name, response, _ = json.load(self.open("apiUrl", json.dumps(request).encode()))["methodResponses"][0]
        assert name == method and not response.get("notCreated"), response
        return response


def import_at_one_node_and_read_at_the_others(demo, first, second):
    [inbox] = first.call("Mailbox/query", filter={"role": "inbox"})["ids"]
    events = second.open("eventSourceUrl", types="Email", closeafter="state", ping=0)
    blob = json.load(first.open("uploadUrl", MESSAGE))["blobId"]
    imported = first.call("Email/import", emails={"a": {"blobId": blob, "mailboxIds": {inbox: True}, "keywords": {"$seen": True}}})
    email = imported["created"]["a"]
    assert imported["newState"] in events.read().decode()
    assert second.open("downloadUrl", blobId=email["blobId"], name="a", type="message/rfc822").read() == MESSAGE
    with log_in(demo.port(3, 143), OWNER, PASSWORD) as imap:
        [count] = imap.select()[1]
        [line] = imap.fetch(count, "(EMAILID THREADID FLAGS)")[1]
        assert f"EMAILID ({email['id']})" in line.decode() and f"THREADID ({email['threadId']})" in line.decode(), line
        assert flags_in(line) == ["\\Seen"], line
        imap.store(count, "FLAGS", "(\\Flagged)")
    assert second.call("Email/get", ids=[email["id"]])["list"][0]["keywords"] == {"$flagged": True}
    return email["id"]


def send_later(demo, first, second, email):
    envelope = {"mailFrom": {"email": OWNER, "parameters": {"HOLDFOR": "2"}}, "rcptTo": [{"email": RECIPIENT}]}
    identity = first.call("Identity/get")["list"][0]["id"]
    created = first.call("EmailSubmission/set", create={"a": {"emailId": email, "identityId": identity, "envelope": envelope}})
    ids = [created["created"]["a"]["id"]]
    until("it is sent", lambda: second.call("EmailSubmission/get", ids=ids)["list"][0]["undoStatus"] == "final")
    with log_in(demo.port(3, 143), RECIPIENT, PASSWORD) as imap:
        assert until("it has arrived", lambda: subjects_in(imap, "INBOX").count("later")) == 1


def selftest_and_service_page_know_jmap(demo, client):
    # Without the built files of webmail, the self-test would report a fault.
    file = demo.directory / "cluster.toml"
    file.write_text("".join(line for line in file.read_text().splitlines(True) if not line.startswith("webmail_")))
    assert [check["state"] for check in tool(demo, "selftest")["checks"] if check["service"] == "jmap"] == ["ok"] * 3
    page = client.opener.open(client.origin).read().decode()
    assert '(JMAP): <span class="good">works' in page and f"{client.origin}/.well-known/jmap" in page, page


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="holdfast-") as directory:
        demo = Demo(pathlib.Path(sys.argv[1]), pathlib.Path(directory) / "demo", 20_000)
        with demo.running():
            first, second = Client(demo, 1), Client(demo, 2)
            send_later(demo, first, second, import_at_one_node_and_read_at_the_others(demo, first, second))
            selftest_and_service_page_know_jmap(demo, first)
