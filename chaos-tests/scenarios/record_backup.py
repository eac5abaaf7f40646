"""Records a backup of a release, for `tests/system/released/backups.rs`: every later release has to replay it. Needs root.

record_backup.py PROGRAMS VERSION

Writes `chaos-tests/released/backups/VERSION.tar.zst`, unless that exists. Whoever adds a level uses it in `change`, which runs once
before the base and once in the log. Likewise, one office is stored in the base and one in the log.
"""

import json
import pathlib
import shutil
import subprocess
import sys

from recording.office import Office
from rig.demo import ANN, BOB, PASSWORD, Demo
from rig.host import workplace
from rig.mail import expunge, log_in, message, ok
from rig.wait import until
from support.moves import move

RELEASED = pathlib.Path(__file__).parent.parent / "released"
# What `change` leaves in an account.
MESSAGES = 4
# The messages of an office: invitations, answers, notices and shared mail.
OFFICE_MESSAGES = 7


def change(site, user):
    with log_in(site.port(1, 143), user, PASSWORD) as server:
        for subject, lines in [("small", 1), ("several pieces", 30_000), ("deleted", 1)]:
            ok(server.append("INBOX", r"(\Seen red)", None, message(subject, "\r\n".join(["One line."] * lines))))
        ok(server.select("INBOX"))
        ok(server.copy("2", "Archive"))
        expunge(server, "3")
        ok(server.append("Drafts", r"(\Draft)", None, message("replaced draft")))
        ok(server.select("Drafts"))
        expunge(server, "1")
        site.tool(f"sieve put {user} rules - --activate", "keep;")
        # The second move waits until the first has deleted its source.
        for _ in range(2):
            move(site, user)
        ok(server.append("INBOX", None, None, message("after the moves")))


def check(site, work):
    """Runs the check as the test does."""
    command = [site.tool_path, "backup", "check", work / "archive", "--key", "backup.key", "--json"]
    return subprocess.run(command, cwd=work, capture_output=True, text=True)


def is_complete(run):
    return run.returncode == 0 and json.loads(run.stdout)["replayed"]["messages"] == 2 * (MESSAGES + OFFICE_MESSAGES)


def record(programs, work, packed):
    with Demo(programs, work / "demo", nodes=1, accounts=2).running() as site:
        offices = {"base": Office(site, "base").store()}
        change(site, BOB)
        site.tool_json("backup", "run", "--to", work / "archive")
        site.tool_json("backup", "schedule", "--log-every", "1")
        shutil.copy(site.directory / "admin/backup.key", work)
        offices["log"] = Office(site, "log").store()
        change(site, ANN)
        until("the archive has all mail", lambda: is_complete(check(site, work)))
    checked = check(site, work)
    assert is_complete(checked), checked
    (work / "checked.json").write_text(checked.stdout)
    (work / "offices.json").write_text(json.dumps(offices))
    files = ["archive", "backup.key", "checked.json", "offices.json"]
    options = ["--zstd", "--sort=name", "--owner=root:0", "--group=root:0", "--directory", work]
    subprocess.run(["tar", *options, "--create", "--file", packed, *files], check=True)
    print(f"{packed}: {packed.stat().st_size} bytes")


if __name__ == "__main__":
    path = RELEASED.resolve() / "backups" / f"{sys.argv[2]}.tar.zst"
    if path.exists():
        sys.exit(f"{path} exists, and what is recorded stays as it is")
    with workplace() as directory:
        record(sys.argv[1], directory, path)
