"""A token restores mail into another account, by an address that has changed hands. The job checks the token's rights
against the owner of that mail, notifies the owner, and stops when the token is revoked. A step of `features.py`.
"""

import fcntl
import signal
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

from rig.admin_api import create_token, request
from rig.demo import ANN, BOB, CID, EVE, Demo
from rig.mail import message, send, subject_of
from rig.wait import until
from rig.web import CONSOLE_HOST, Browser

DESK = "desk@demo.test"
LEGAL = "legal@demo.test"
NOTICE = "Your mail is being copied to another account"


def call(demo: Demo, token: str, path: str, body: dict[str, Any]) -> Any:
    status, reply = request(demo, f"{path}?node=n1", body, token)
    assert status == 200, reply
    return reply


def start_restore(demo: Demo, token: str, **options: Any) -> int:
    key = (demo.directory / "admin/backup.key").read_text().strip()
    switches = dict.fromkeys(["accept_gap", "copies", "dry_run", "over_quota", "show"], False)
    defaults = {"key_password": key, "folders": [], "keep_days": 14, "in_place": True, **switches}
    return call(demo, token, "backup/restore", defaults | options)


def wait_for_job(demo: Demo, token: str, job: int) -> str | None:
    """Returns why the job or its one account has failed, or None."""

    def final_report() -> Any:
        report = call(demo, token, "backup/restore/progress", {"job": job, "known": 0})
        return report["is_over"] and report

    report = until("the restore has ended", final_report)
    if report["trouble"]:
        return report["trouble"]
    [account] = report["accounts"]
    return account["trouble"]


def restore(demo: Demo, token: str, **options: Any) -> str | None:
    return wait_for_job(demo, token, start_restore(demo, token, **options))


@contextmanager
def blocked_reads(directory: Path) -> Iterator[None]:
    """Holds a lease on each file below `directory`, so that another process that opens one has to wait."""
    paths = [path for path in directory.rglob("*") if path.is_file()]
    assert paths, f"{directory} has no files"
    with ExitStack() as files:
        for path in paths:
            file = files.enter_context(path.open("rb"))
            # The default signal would end this process. This one is ignored.
            fcntl.fcntl(file, fcntl.F_SETSIG, signal.SIGURG)
            fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_WRLCK)
        yield


def open_case(demo: Demo) -> None:
    demo.tool("case enable")
    demo.tool(f"case open inquiry --reason Inquiry --auditor {EVE} --account {CID} --word first")
    console = Browser(demo, 1, CONSOLE_HOST)
    console.sign_in("Overview")
    assert console.open("/do/approve-case?name=inquiry") == 200
    console.submit("The case is approved", "/do/approve-case", name="inquiry", confirmed="yes")
    demo.tool("case show inquiry --wait")


def run(demo: Demo, work: Path) -> None:
    def subjects(address: str) -> list[str]:
        return [subject_of(data) for data in demo.inbox(1, address)]

    demo.tool(f"role add compliance-officer {ANN}")
    demo.tool(f"account address add {ANN} {LEGAL}")
    demo.tool(f"account address add {BOB} {DESK}")
    demo.wait_until_applied()
    # An account that was never used gets no notices.
    for address, subject in [(LEGAL, "confidential"), (CID, "first"), (DESK, "for the desk")]:
        send(demo.port(1, 25), "zoe@example.net", address, message(subject))
    until("the mail has arrived", lambda: "for the desk" in subjects(BOB) and "confidential" in subjects(ANN))
    open_case(demo)
    archive = str(work / "archive")
    demo.tool(f"backup run --to {archive}")
    before_handover_ms = time.time_ns() // 1_000_000
    # Log time has a resolution of one millisecond.
    time.sleep(0.01)
    demo.tool(f"account address remove {LEGAL}")
    demo.tool(f"account address remove {DESK}")
    demo.tool(f"account address add {CID} {DESK}")
    demo.tool(f"account remove {EVE}")
    demo.tool("backup run")
    token = create_token(demo, "restores --role administrator")

    options = {"place": archive, "accounts": [DESK], "at_ms": before_handover_ms, "to": CID}
    # The token lacks the permissions of a compliance officer or an auditor, also if no account has their address now.
    for address in (LEGAL, EVE):
        refusal = restore(demo, token, **options | {"accounts": [address]})
        assert refusal and "permissions that you lack" in refusal, (address, refusal)
    refusal = restore(demo, token, **options | {"folders": ["Missing"]})
    assert refusal and "Missing" in refusal, refusal
    leaked = create_token(demo, "leaked --role administrator")
    with blocked_reads(Path(archive, "groups/0/bases")):
        job = start_restore(demo, leaked, **options)
        demo.tool("token revoke leaked")
        refusal = wait_for_job(demo, token, job)
    assert refusal and "has lost access" in refusal, refusal
    # Only the last one copies mail to another account, so only it sends a notice.
    for change in ({"dry_run": True}, {"to": BOB}, {}):
        refusal = restore(demo, token, **options | change)
        assert refusal is None, (change, refusal)
    until("the mail is restored", lambda: "for the desk" in subjects(CID))
    until("somebody has the notice", lambda: NOTICE in subjects(BOB) + subjects(CID))
    notices = [subjects(address).count(NOTICE) for address in (ANN, BOB, CID)]
    assert notices == [0, 1, 0], notices
    assert "confidential" not in subjects(CID)
