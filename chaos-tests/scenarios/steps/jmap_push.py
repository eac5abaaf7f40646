"""A device is woken for new mail, also after its group's leader is killed. A step of `features.py`."""

import json
import subprocess
from pathlib import Path
from typing import Any

from rig.demo import Demo
from rig.host import background
from rig.wait import until
from rig.web import JmapClient

# No other step uses this account.
OWNER = "user11@demo.test"
VAPID = "urn:ietf:params:jmap:webpush-vapid"


def make_certificate(work: Path) -> list[str | Path]:
    """Makes the certificate of the push service, and returns the options with which a demo trusts it."""
    command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
    command += " -subj /CN=push -keyout push.key -out push.pem"
    extensions = ["-addext", "subjectAltName=IP:127.0.0.1", "-addext", "basicConstraints=critical,CA:FALSE"]
    subprocess.run([*command.split(), *extensions], cwd=work, check=True, capture_output=True)
    return ["--push", "--push-ca", work / "push.pem"]


def lines_of(log: Path) -> list[Any]:
    return [json.loads(line) for line in log.read_text().splitlines(True) if line.endswith("\n")]


def messages_in(log: Path, client: JmapClient) -> list[Any]:
    """All requests so far. Each must be valid, and signed with the key that the client's node announces."""
    vapid_key = client.session["capabilities"][VAPID]["applicationServerKey"]
    requests = lines_of(log)[1:]
    assert all(request.get("vapidKey") == vapid_key for request in requests), requests
    return [request["message"] for request in requests]


def client_at(demo: Demo, node: int) -> JmapClient:
    def attempt() -> JmapClient | None:
        client = JmapClient(demo, node, user=OWNER)
        return client if VAPID in client.session["capabilities"] else None

    return until(f"n{node} has the key", attempt)


def subscribe(client: JmapClient, log: Path) -> None:
    [endpoint] = until("the push service listens", lambda: lines_of(log))
    subscription = {"deviceClientId": "phone", "types": ["Email", "EmailDelivery"], **endpoint}
    created = client.call("PushSubscription/set", create={"a": subscription})["created"]["a"]["id"]
    [verification] = until("the verification arrives", lambda: messages_in(log, client))
    assert verification["pushSubscriptionId"] == created, verification
    patch = {"verificationCode": verification["verificationCode"]}
    assert client.call("PushSubscription/set", update={created: patch})["updated"]


def send_and_wait(demo: Demo, node: int, log: Path, subject: str) -> list[str]:
    """Sends a message, and waits for its notice. Returns the states of all notices so far."""
    demo.submit(node, OWNER, subject, OWNER)
    client = client_at(demo, node)
    until("the message is stored", lambda: client.call("Email/query", filter={"subject": subject})["ids"])
    state = client.call("Email/get", ids=[])["state"]

    def states() -> list[str]:
        return [message["changed"][client.account]["Email"] for message in messages_in(log, client)[1:]]

    until("the device is woken", lambda: state in states())
    return states()


def selftest_knows_push(demo: Demo) -> None:
    def states() -> list[str]:
        return [
            check["state"]
            for check in json.loads(demo.attempt("selftest").stdout)["checks"]
            if check["service"] == "push"
        ]

    until("all nodes can push", lambda: states() == ["ok"] * len(demo.nodes))


def run(demo: Demo, work: Path) -> None:
    log, script = work / "requests", Path(__file__).resolve().parents[2] / "clients/jmap/push_service.mjs"
    command: list[str | Path] = ["node", script, work.parent / "push.pem", work.parent / "push.key"]
    with log.open("w") as output, background(command, stdout=output):
        selftest_knows_push(demo)
        subscribe(client_at(demo, 1), log)
        [first] = send_and_wait(demo, 2, log, "first")
        leader = demo.leader_of(OWNER)
        demo.kill(leader)
        *earlier, second = send_and_wait(demo, leader % len(demo.nodes) + 1, log, "second")
        # The first notice is repeated if the leader was killed before it had recorded it.
        assert earlier in ([first], [first, first]) and second != first, (earlier, second)
    logs = "".join((demo.directory / f"n{node}/log").read_text() for node in demo.nodes)
    assert lines_of(log)[0]["url"] not in logs
