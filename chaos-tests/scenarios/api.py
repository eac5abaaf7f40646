"""Uses the HTTP API of a demo with other people's tools and with `holdfast --token`, times the audit record of a
change, and kills nodes between that record and its outcome. Needs root.

api.py PROGRAMS PYTHON [PART...]

PYTHON is the interpreter of a virtual environment with the tools that the Makefile names.
"""

import contextlib
import http.client
import itertools
import json
import os
import statistics
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from rig.admin_api import REQUEST_TIMEOUT_S, connect, create_token, exchange, request
from rig.demo import ANN, BOB, CID, Demo
from rig.host import is_listening, resolve_on_loopback, workplace
from rig.wait import until
from rig.web import CONSOLE_HOST

NEW_PASSWORD = "lantern gravel mitten orbit"
EXAMPLES_PER_CALL = 3
TIMED_CALLS = 100
KILLS = 6
CLIENTS = 6
CHANGES_BETWEEN_KILLS = 40

GENERATED_CLIENT = """
import ssl, sys
from holdfast_client import AuthenticatedClient
from holdfast_client.api.account import account_add, account_list
from holdfast_client.models import AddAccount, FailureCode, ListAccounts

url, host, authority, token, password = sys.argv[1:]
context = ssl.create_default_context(cafile=authority)
client = AuthenticatedClient(url, token=token, verify_ssl=context, headers={"Host": host})
request = AddAccount(address="generated@demo.test", password=password)
assert account_add.sync(client=client, body=request).account > 0
assert account_add.sync(client=client, body=request).code == FailureCode.EXISTS
assert request.address in [row.addresses[0] for row in account_list.sync(client=client, body=ListAccounts()).rows]
"""

# Replies contain ids and times. Inputs that were derived from them would differ between runs, despite the seed.
SCHEMATHESIS_CONFIG = """
hooks = "hooks"

[phases.fuzzing]
extra-data-sources.responses = false
error-feedback.enabled = false
"""
SCHEMATHESIS_HOOKS = """
import os, schemathesis

@schemathesis.hook
def before_call(context, case, kwargs):
    # A random backup destination could name any host or directory, should the node ever fail to refuse it.
    if isinstance(case.body, dict) and isinstance(case.body.get("place"), str):
        case.body["place"] = os.path.abspath("no-archive")
"""


def failure(reply: tuple[int, Any]) -> tuple[int, str]:
    return reply[0], reply[1]["code"]


def check_statuses(demo: Demo) -> None:
    demo.tool("domain add other.test")
    token = create_token(demo, "provisioning --role domain-administrator --domain demo.test")
    far = create_token(demo, "far --permission view-accounts --from 192.0.2.0/24")
    add = {"address": "dora@demo.test", "password": NEW_PASSWORD}
    assert request(demo, "account/add", add, token)[0] == 200
    for reply, expected in [
        (request(demo, "account/add", add, token), (409, "exists")),
        (request(demo, "account/add", {"address": 7}, token), (400, "invalid")),
        (request(demo, "account/add", add | {"address": "eve@other.test"}, token), (404, "not-found")),
        (request(demo, "account/find", {"address": "nobody@demo.test"}, token), (404, "not-found")),
        (request(demo, "account/add", None, token), (405, "invalid")),
        (request(demo, "no/such/call", {}, token), (404, "not-found")),
        (request(demo, "domain/add", {"domain": "third.test"}, token), (403, "forbidden")),
        (request(demo, "token/create", {"name": "more", "permissions": ["accounts"]}, token), (403, "forbidden")),
        (request(demo, "account/list", {}, Cookie=f"session={token}"), (401, "unauthorized")),
        (request(demo, "account/list", {}, far), (401, "unauthorized")),
    ]:
        assert failure(reply) == expected, (reply, expected)
    assert request(demo, "account/list", {}, token, Host="localhost")[0] == 404, "only the console's names have the API"
    statuses = [request(demo, "account/list", {}, "hfapi_revoked", source="127.0.0.2")[0] for _ in range(15)]
    assert statuses[0] == 401 and 429 in statuses, statuses
    assert request(demo, "account/list", {}, token, source="127.0.0.2")[0] == 200, "a neighbour is not locked out"
    records = demo.told("audit --limit 0")
    assert {"provisioning", "far"} == {row["actor"].split()[-1] for row in records if row["kind"] == "refusal"}, records
    log = demo.directory / "n1/log"
    until("the node has logged the last record", lambda: records[-1]["hash"] in log.read_text())
    for secret in [NEW_PASSWORD, token, far]:
        assert secret not in json.dumps(records) and secret not in log.read_text()


def check_tool(demo: Demo, work: Path) -> None:
    """The tool gets nothing but the token, the URL and the CA. The demo's second account is at the help desk."""
    (work / "token").write_text(create_token(demo, f"desk --account {BOB} --role administrator"))
    options = {"HOLDFAST_API_URL": f"https://{CONSOLE_HOST}:{demo.port(1, 443)}/", "HOLDFAST_API_CA": str(demo.ca_file)}

    def run(command: str, token: str = "@token", status: int = 0) -> str:
        environment = os.environ | options | {"HOLDFAST_TOKEN": token}
        done = subprocess.run(
            [demo.tool_path, *command.split()], cwd=work, env=environment, capture_output=True, text=True
        )
        assert done.returncode == status, done
        return done.stdout + done.stderr

    demo.tool(f"account lock {CID}")
    assert CID in run("account list") and "is unlocked" in run(f"account unlock {CID}")
    assert "needs the permission" in run(f"account quota {CID} 1G", status=1)
    assert "needs the permission queue" in run("queue list", status=1)
    assert "needs the permission view-cluster" in run("check", status=1)
    refusal = run(f"trace {CID}", create_token(demo, "machines --role operator"), status=1)
    assert refusal == "holdfast: this needs the permission trace\n", refusal
    assert "does not work with --token" in run(f"--dir {demo.directory} ca issue --admin eve --out eve", status=1)
    everything = create_token(demo, "everything --role administrator")
    demo.submit(1, CID, "exported")
    for command in ["status", "shelf list", f"trace --to {CID}", "audit verify", f"export {CID} {work / 'export'}"]:
        run(command, everything)
    calls = [row["call"] for row in demo.told(f"audit --account {CID}") if row["via"] == "token"]
    assert calls.count("mail/transfer") == 1 and "account/unlock" in calls, calls
    demo.tool(f"backup run --to {work / 'archive'}")
    options_of_restore = f"--key {demo.directory / 'admin/backup.key'} --account {CID} --dry-run"
    assert CID in run(f"backup restore {work / 'archive'} {options_of_restore}", everything)
    assert "does not write to" in run(f"backup restore {work / 'other'} {options_of_restore}", everything, status=1)
    refusal = run(f"backup restore s3://other/mail {options_of_restore}", everything, status=1)
    assert "does not write to" in refusal and "@versions" not in refusal, refusal
    demo.tool("backup stop")
    demo.tool(f"account lock {BOB}")
    assert "needs the permission" in run("account list", status=1)
    demo.tool("token revoke everything")
    for command in ["account list", "queue list"]:
        assert "revoked" in run(command, everything, status=1)


def usage(programs: str, work: Path, _: Path) -> None:
    with Demo(programs, work / "usage", nodes=1).running() as demo:
        check_statuses(demo)
        check_tool(demo, work)


def tools(programs: str, work: Path, python: Path) -> None:
    with Demo(programs, work / "tools", nodes=1).running() as demo:
        token, url = create_token(demo, "tools --role administrator"), f"https://localhost:{demo.port(1, 443)}"
        document = request(demo, "openapi.json", None)[1]
        assert document == json.loads(demo.tool("api openapi"))
        (work / "openapi.json").write_text(json.dumps(document))

        def run(program: str, *arguments: str | Path) -> None:
            environment = os.environ | {"PATH": f"{python.parent}:{os.environ['PATH']}"}
            subprocess.run([python.with_name(program), *arguments], cwd=work, env=environment, check=True)

        run("openapi-spec-validator", "openapi.json")
        (work / "client.json").write_text('{"post_hooks": []}')
        options = "--path openapi.json --config client.json --meta none --output-path holdfast_client --fail-on-warning"
        run("openapi-python-client", "generate", *options.split())
        run("python", "-c", GENERATED_CLIENT, url, CONSOLE_HOST, demo.ca_file, token, NEW_PASSWORD)
        (work / "schemathesis.toml").write_text(SCHEMATHESIS_CONFIG)
        (work / "hooks.py").write_text(SCHEMATHESIS_HOOKS)
        run(
            "schemathesis",
            *f"run openapi.json --url {url} --tls-verify {demo.ca_file} --phases fuzzing --seed 1 --no-shrink".split(),
            *("-H", f"Host: {CONSOLE_HOST}", "-H", f"Authorization: Bearer {token}", "-n", str(EXAMPLES_PER_CALL)),
            *("--request-timeout", str(REQUEST_TIMEOUT_S)),
            # A string that fits the schema need not be an address.
            *"--exclude-checks positive_data_acceptance --suppress-health-check all --warnings off".split(),
        )
        demo.tool("audit verify")


def cost(programs: str, work: Path, _: Path) -> None:
    """A read of private data gets no audit record if it repeats an earlier one. The reads differ only in that."""
    numbers = range(1, TIMED_CALLS + 1)
    reads = [{"address": CID, "filter": {"since_ms": number}, "limit": 1} for number in numbers]
    aliases = [{"address": f"alias-{number}@demo.test", "targets": [ANN]} for number in numbers]
    with Demo(programs, work / "cost", nodes=1).running() as demo, contextlib.closing(connect(demo)) as connection:
        token = create_token(demo, "timed --role administrator")
        for name, path, bodies in [
            ("read with a record", "mailbox/deleted", reads),
            ("read without a record", "mailbox/deleted", reads),
            ("change with a record", "alias/add", aliases),
        ]:
            times_ms = []
            for body in bodies:
                start = time.perf_counter()
                reply = exchange(connection, path, body, token)
                times_ms.append(1000 * (time.perf_counter() - start))
                assert reply[0] == 200, (path, reply)
            print(f"{name}: median {statistics.median(times_ms):.2f} ms")
        assert len(demo.told("audit --actor timed --limit 0")) == 2 * TIMED_CALLS


def change_until(is_done: Callable[[], bool], demo: Demo, token: str, prefix: str, confirmed: set[str]) -> None:
    """Adds aliases through all nodes in turn."""
    for number in itertools.count():
        if is_done():
            return
        address = f"{prefix}-{number}@demo.test"
        try:
            status, _ = request(demo, "alias/add", {"address": address, "targets": [ANN]}, token, node=number % 3 + 1)
        except (OSError, http.client.HTTPException):
            continue
        if status == 200:
            confirmed.add(address)


def kill_under_load(demo: Demo, token: str, kill: int, confirmed: set[str]) -> None:
    """The load ends with the kill, so that the node restarts on an idle machine."""
    done, goal = threading.Event(), len(confirmed) + CHANGES_BETWEEN_KILLS
    clients = [
        threading.Thread(target=change_until, args=(done.is_set, demo, token, f"alias-{kill}-{client}", confirmed))
        for client in range(CLIENTS)
    ]
    for client in clients:
        client.start()
    try:
        until("changes succeed", lambda: len(confirmed) >= goal)
        demo.kill(kill % 3 + 1)
    finally:
        done.set()
        for client in clients:
            client.join()


def kill_during_changes(demo: Demo) -> None:
    token = create_token(demo, "busy --permission accounts")
    confirmed: set[str] = set()
    for kill in range(KILLS):
        kill_under_load(demo, token, kill, confirmed)
        demo.recover()
    demo.wait_until_applied()
    existing = {row["address"] for row in demo.told("alias list") if row["address"].startswith("alias-")}
    outcomes = {
        json.loads(row["arguments"])["address"]: row["outcome"] for row in demo.told("audit --actor busy --limit 0")
    }
    assert confirmed <= existing <= set(outcomes), (confirmed - existing, existing - set(outcomes))
    for address, outcome in outcomes.items():
        assert outcome == "outcome-unknown" or (outcome == "done") == (address in existing), (address, outcome)
    unknown = {address for address, outcome in outcomes.items() if outcome == "outcome-unknown"}
    print(f"{len(existing)} changes, {len(outcomes)} records")
    print(f"{len(unknown)} records have no outcome, and {len(unknown & existing)} of those calls took effect")


def act_without_quorum(demo: Demo) -> None:
    """Only the certificate can act. Its record survives the death of the one node that has it."""
    token = create_token(demo, "operator --role operator")
    demo.kill(2)
    demo.kill(3)
    until("n2 and n3 have ended", lambda: not any(is_listening(demo.port(node, 443)) for node in (2, 3)))
    assert failure(request(demo, "shelf/scrub", {"shelf": "shelf1"}, token)) == (503, "unavailable")
    demo.tool("shelf scrub n1/shelf1")
    assert demo.told("audit --call token/create"), "the audit log can be read"
    until("n1 has saved the record", (demo.directory / "n1/pending-audit").exists)
    demo.kill(1)
    demo.recover()
    until("the queue's file is gone", lambda: not (demo.directory / "n1/pending-audit").exists())
    demo.wait_until_applied()
    # If n1 was the leader, the record of the token's attempt may have been in its log, and is committed now.
    records = demo.told("audit --call shelf/scrub")
    assert [row["via"] for row in records].count("certificate") == 1, records
    assert all(row["outcome"] != "done" for row in records if row["via"] == "token"), records


def kills(programs: str, work: Path, _: Path) -> None:
    with Demo(programs, work / "kills").running() as demo:
        kept = demo.told("audit verify")[0]
        kill_during_changes(demo)
        act_without_quorum(demo)
        demo.tool(f"audit verify --entry {kept['last']} --hash {kept['hash']}")
        demo.tool_json("audit", "verify", "--entry", "1", "--hash", kept["hash"], status=3)
        demo.tool("audit retention --size 64K")
        until("the status warns", lambda: "audit-log" in demo.attempt("status").stdout)
        demo.tool("audit verify")


def main(programs: str, python: str, *names: str) -> None:
    parts = {part.__name__: part for part in [usage, tools, cost, kills]}
    if not set(names) <= parts.keys():
        sys.exit(f"usage: api.py PROGRAMS PYTHON [PART...], where a part is one of: {' '.join(parts)}")
    with workplace() as work:
        resolve_on_loopback(work)
        for name, part in parts.items():
            if not names or name in names:
                start = time.monotonic()
                part(programs, work, Path(python).absolute())
                print(f"{name}: passed in {time.monotonic() - start:.0f} s", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
