"""A token restores mail into another account, by an address that has changed hands. The job checks the token's rights
against the owner of that mail, and notifies the owner. A step of `features.py`.
"""

import time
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


def restore(demo: Demo, token: str, **options: Any) -> str | None:
    """Returns why the job or its one account has failed, or None."""

    def call(path: str, body: dict[str, Any]) -> Any:
        status, reply = request(demo, f"{path}?node=n1", body, token)
        assert status == 200, reply
        return reply

    def final_report() -> Any:
        report = call("backup/restore/progress", {"job": job, "known": 0})
        return report["is_over"] and report

    key = (demo.directory / "admin/backup.key").read_text().strip()
    switches = dict.fromkeys(["accept_gap", "copies", "dry_run", "over_quota", "show"], False)
    defaults = {"key_password": key, "folders": [], "keep_days": 14, "in_place": True, **switches}
    job = call("backup/restore", defaults | options)
    report = until("the restore has ended", final_report)
    if report["trouble"]:
        return report["trouble"]
    [account] = report["accounts"]
    return account["trouble"]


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
    # Only the last one copies mail to another account, so only it sends a notice.
    for change in ({"dry_run": True}, {"to": BOB}, {}):
        refusal = restore(demo, token, **options | change)
        assert refusal is None, (change, refusal)
    until("the mail is restored", lambda: "for the desk" in subjects(CID))
    until("somebody has the notice", lambda: NOTICE in subjects(BOB) + subjects(CID))
    notices = [subjects(address).count(NOTICE) for address in (ANN, BOB, CID)]
    assert notices == [0, 1, 0], notices
    assert "confidential" not in subjects(CID)
