"""A token restores mail into another account, by an address that has changed hands. A step of `features.py`."""

import json
import time
import urllib.request
from pathlib import Path
from typing import Any

from rig.demo import ANN, BOB, CID, Demo
from rig.mail import message, send, subject_of
from rig.wait import until
from rig.web import CONSOLE_HOST, https_opener

DESK = "desk@demo.test"
NOTICE = "Your mail is being copied to another account"


def restore(demo: Demo, token: str, **options: Any) -> None:
    def call(path: str, body: dict[str, Any]) -> Any:
        url = f"https://localhost:{demo.port(1, 443)}/api/v1/{path}?node=n1"
        headers = {"Host": CONSOLE_HOST, "Authorization": f"Bearer {token}"}
        request = urllib.request.Request(url, json.dumps(body).encode(), headers)
        with https_opener(demo.ca_file).open(request, timeout=60) as response:
            return json.load(response)

    def final_report() -> Any:
        report = call("backup/restore/progress", {"job": job, "known": 0})
        return report["is_over"] and report

    key = (demo.directory / "admin/backup.key").read_text().strip()
    switches = dict.fromkeys(["accept_gap", "copies", "over_quota", "show"], False)
    job = call("backup/restore", {"key_password": key, "folders": [], "keep_days": 14, **switches, **options})
    report = until("the restore has ended", final_report)
    assert [account["trouble"] for account in report["accounts"]] == [None], report


def run(demo: Demo, work: Path) -> None:
    def subjects(address: str) -> list[str]:
        return [subject_of(data) for data in demo.inbox(1, address)]

    demo.tool(f"account address add {ANN} {DESK}")
    demo.wait_until_applied()
    # An account that was never used gets no notices.
    for address, subject in [(BOB, "first"), (CID, "first"), (DESK, "for the desk")]:
        send(demo.port(1, 25), "zoe@example.net", address, message(subject))
    until("the mail has arrived", lambda: "for the desk" in subjects(ANN))
    archive = str(work / "archive")
    demo.tool(f"backup run --to {archive}")
    before_handover_ms = time.time_ns() // 1_000_000
    # Log time has a resolution of one millisecond.
    time.sleep(0.01)
    demo.tool(f"account address remove {DESK}")
    demo.tool(f"account address add {BOB} {DESK}")
    demo.tool("backup run")
    token = demo.tool("token create restores --role administrator").strip()
    demo.wait_until_applied()

    options = {"place": archive, "accounts": [DESK], "at_ms": before_handover_ms, "to": CID, "in_place": True}
    for dry_run in (True, False):
        restore(demo, token, dry_run=dry_run, **options)
    until("the mail is restored", lambda: "for the desk" in subjects(CID))
    until("somebody has the notice", lambda: NOTICE in subjects(ANN) + subjects(BOB))
    notices = [subjects(address).count(NOTICE) for address in (ANN, BOB, CID)]
    assert notices == [1, 0, 0], notices
