"""A JMAP client uses all nodes of a demo, and compares what it sees with IMAP. A step of `features.py`."""

import json

from rig.demo import PASSWORD
from rig.mail import flags_in, log_in, subjects_in
from rig.wait import until
from rig.web import JmapClient

# No other step uses these accounts.
OWNER, RECIPIENT = "user5@demo.test", "user10@demo.test"
MESSAGE = f"From: {OWNER}\r\nTo: {RECIPIENT}\r\nSubject: later\r\nMessage-ID: <later@demo.test>\r\n\r\nx\r\n".encode()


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
    original = demo.cluster_file.read_text()
    demo.cluster_file.write_text("".join(line for line in original.splitlines(True) if not line.startswith("webmail_")))
    assert [check["state"] for check in demo.tool_json("selftest")["checks"] if check["service"] == "jmap"] == ["ok"] * 3
    demo.cluster_file.write_text(original)
    page = client.opener.open(client.origin).read().decode()
    assert '(JMAP): <span class="good">works' in page and f"{client.origin}/.well-known/jmap" in page, page


def run(demo, _work):
    first, second = JmapClient(demo, 1, user=OWNER), JmapClient(demo, 2, user=OWNER)
    send_later(demo, first, second, import_at_one_node_and_read_at_the_others(demo, first, second))
    selftest_and_service_page_know_jmap(demo, first)
