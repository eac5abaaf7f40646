"""Records what a release stores, for `tests/system/released.rs`: every later release has to open it.

record.py PROGRAMS NAME [BASE_PORT]

PROGRAMS is the directory with `holdfast` and `holdfast-node` of the release, NAME its commit or version. The script runs
a demo with them, stores what the package `recording` has, and writes three files to `chaos-tests/released`. It replaces none.

  NAME.tar.zst       the data directory of the demo
  NAME.txt           what has to be found in it, one fact a line
  NAME.offices.json  the record for `check_recording.py`

The demo runs three times, so that the databases have files of every kind.
"""

import json
import pathlib
import subprocess
import sys
import tempfile

from recording import days
from recording.office import Office
from rig.demo import BASE_PORT, Demo
from rig.mail import ok
from rig.remember import remember

RELEASED = pathlib.Path(__file__).parent.parent / "released"
# What would go after a while is kept for as long as can be: ten years.
LIMITS = "removed_mail_days = 3650\ndelivery_log_days = 3650\n"
# These commands tell what the administrator can remember, but for the fields that are named here: they change.
ADMINISTRATOR = {
    "policy show": [],
    "domain list": [],
    "alias list": [],
    "account list": ["last_login_ms"],
    "account list --removed": [],
    "events --after 0": [],
    "trace @ --limit 1000": ["detail", "detail_by_name"],
    "team list": [],
    "ldap application list": [],
    "queue": ["attempts", "next_ms"],
    "list show --all": [],
    f"sieve list {days.ANN}": [],
    f"sieve list {days.BOB}": [],
    f"contacts list {days.ANN}": [],
    f"contacts deleted {days.ANN}": [],
    f"mailing-list member list {days.LIST}": [],
}
# These commands print what a user has stored.
EXPORTS = [f"sieve get {days.ANN} rules", f"contacts export {days.ANN}"]
# Searches in Dora's Archive. A release that has an index answers them from it.
SEARCHES = ["SUBJECT 2", "TEXT comet", "NOT BODY quasars"]
# Logs tell of the machine; the others are of a running process.
LEFT_OUT = ["log", "LOG*", "pid", "demo.lock"]


def facts(demo):
    """What the administrator can remember, one row a line."""
    yield f"recovery key {demo.recovery_key}"
    if demo.knows("upgrade status"):
        yield f"level {json.loads(demo.attempt('upgrade', 'status').stdout)['level']}"
    for command, changing in ADMINISTRATOR.items():
        for row in demo.told(command) if demo.knows(command) else []:
            # An event without a number is not stored yet.
            if row.get("number", 0) is not None:
                row = {key: value for key, value in row.items() if key not in changing}
                yield f"holdfast {command} {json.dumps(row)}"
    for command in filter(demo.knows, EXPORTS):
        yield f"export {json.dumps([command, demo.tool(command).splitlines()])}"


def searches(demo):
    """The UIDs that each search finds."""
    with days.imap(demo, 2, days.DORA) as server:
        ok(server.select("Archive", readonly=True))
        for query in SEARCHES:
            [uids] = ok(server.uid("SEARCH", query))
            yield f"search {json.dumps([days.DORA, 'Archive', query, uids.decode()])}"


def record(programs, name, base_port):
    archive, text = RELEASED / f"{name}.tar.zst", RELEASED / f"{name}.txt"
    offices_file = RELEASED / f"{name}.offices.json"
    for path in (archive, text, offices_file):
        if path.exists():
            sys.exit(f"{path} exists, and what is recorded stays as it is")
    RELEASED.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="holdfast-") as work:
        demo = Demo(programs, pathlib.Path(work) / "data", shelves=2, base_port=base_port)
        if demo.knows("account forward"):
            # Nothing listens there.
            demo.options += ["--relay", f"127.0.0.1:{base_port}"]
        with demo.running():
            offices = {"office": Office(demo, "office").store()} if demo.knows("hold add") else {}
            days.first(demo)
        demo.cluster_file.write_text(demo.cluster_file.read_text().replace("[limits]\n", f"[limits]\n{LIMITS}"))
        with demo.running():
            days.second(demo)
        with demo.running():
            remembered = list(remember(demo.port(2, 143), demo.port(2, 110), days.PASSWORD, days.PEOPLE))
            remembered += searches(demo)
            days.last(demo)
            remembered = [*facts(demo), *remembered]
        left_out = [f"--exclude={name}" for name in LEFT_OUT]
        # Three replicas of everything are as small as one where the compressor sees that far back.
        subprocess.run(
            ["tar", "--use-compress-program=zstd --ultra -22 --long=27", "--sort=name", "--owner=root:0", "--group=root:0"]
            + [*left_out, "--directory", work, "--create", "--file", archive, "data"],
            check=True,
        )
    text.write_text("".join(f"{fact}\n" for fact in remembered))
    if offices:
        offices_file.write_text(json.dumps(offices, indent=1) + "\n")
    print(f"{archive}: {archive.stat().st_size} bytes\n{text}: {len(remembered)} facts")


if __name__ == "__main__":
    record(pathlib.Path(sys.argv[1]), sys.argv[2], int(sys.argv[3]) if len(sys.argv) > 3 else BASE_PORT)
