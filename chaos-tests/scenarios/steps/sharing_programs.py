"""Roundcube, Thunderbird, mutt and neomutt use shared folders at their default settings.

Each function needs Bob to have write access to the whole account `OFFICE`, and takes the port of an IMAP server.
"""

import subprocess
from pathlib import Path

from peers.desktop import thunderbird
from peers.roundcube import AclEditor
from rig.chromium import Chromium
from rig.demo import ANN, BOB, PASSWORD
from rig.imap_lines import LineClient, append_command
from rig.mail import log_in, message, subjects_in
from rig.wait import PATIENCE_S, until

OFFICE = "office@demo.test"
OFFICE_INBOX = f"Shared/{OFFICE}/INBOX"
SCRIPT = Path(__file__).resolve().parents[2] / "clients/sharing/with_thunderbird.js"


def subjects(port: int, folder: str) -> list[str]:
    """What Bob finds in a folder."""
    with log_in(port, BOB, PASSWORD) as server:
        return subjects_in(server, folder)


def my_rights(port: int, folder: str) -> str:
    """Bob's rights, or the empty string."""
    with LineClient(port, BOB, PASSWORD) as bob:
        *lines, _ = bob.ask(f'MYRIGHTS "{folder}"')
    return "".join(sorted(lines[0].split()[-1])) if lines else ""


def roundcube_edits_rights(browser: Chromium, port: int, team: str) -> None:
    shared = f"Shared/{ANN}/Plans"
    with LineClient(port, ANN, PASSWORD) as ann:
        ann.ok("CREATE Plans")
    editor = AclEditor(browser, ANN)
    assert editor.open("Plans") == {}
    assert editor.add(BOB, "read", "write") == "confirmation"
    assert (rights := my_rights(port, shared)) == "ilrsw", rights
    assert editor.remove(BOB) == "confirmation"
    assert my_rights(port, shared) == ""
    for identifier, columns in [("anyone", ["read"]), (f"${team}", ["read", "write", "delete", "other"])]:
        editor.open("Plans")
        assert editor.add(identifier, *columns) == "confirmation", identifier
    table = editor.open("Plans")
    assert table == {"anyone": ["enabled", *["disabled"] * 3], f"${team}": ["enabled"] * 4}, table
    assert editor.remove("anyone") == "confirmation"
    assert editor.add("typo@demo.test", "read") == "error"
    folders = AclEditor(browser, BOB).folders()
    assert OFFICE_INBOX in folders, folders


def thunderbird_reads_and_deletes(home: Path, ca: Path, port: int) -> None:
    read_only = f"Shared/{ANN}/Minutes"
    with LineClient(port, ANN, PASSWORD) as ann, LineClient(port, BOB, PASSWORD) as bob:
        ann.ok("CREATE Minutes")
        ann.ok(append_command("Minutes", message("minutes")))
        ann.ok(f"SETACL Minutes {BOB} lr")
        bob.ok(f'SUBSCRIBE "{read_only}"')
        bob.ok(append_command("INBOX", message("own")))
        bob.ok(append_command(OFFICE_INBOX, message("for Thunderbird")))
    with thunderbird(home, ca, SCRIPT) as bird:
        bird.call("logIn", BOB, PASSWORD, port)
        until("Thunderbird has all folders", lambda: {OFFICE_INBOX, read_only, "Trash"} <= bird.call("folders").keys())
        assert bird.call("open", read_only) == ["minutes"]
        until("Thunderbird knows the rights", lambda: not bird.call("folders")[read_only]["canDelete"])
        assert "for Thunderbird" in bird.call("open", OFFICE_INBOX)
        folders = bird.call("folders")
        assert folders[OFFICE_INBOX] == {"isOfOtherUser": True, "isSpecial": False, "canDelete": True}, folders
        assert not any(folder["isSpecial"] for path, folder in folders.items() if path.startswith("Shared")), folders
        bird.call("remove", OFFICE_INBOX, "for Thunderbird")
        until("it has left the shared INBOX", lambda: "for Thunderbird" not in subjects(port, OFFICE_INBOX))
    assert "for Thunderbird" in subjects(port, "Trash") and "own" in subjects(port, "INBOX")


def mutt_saves(program: str, home: Path, ca: Path, port: int, user: str, folder: str, target: str) -> None:
    """Logs in as `user`, and moves every message of `folder`, which is the INBOX of `OFFICE`, to `target`."""
    with LineClient(port, BOB, PASSWORD) as bob:
        bob.ok(append_command(OFFICE_INBOX, message(f"for {target}")))
        if user == BOB:
            bob.ok(f"CREATE {target}")
    (home / "Mail").mkdir(parents=True)
    keys = f"<tag-pattern>~A<enter><tag-prefix><save-message><kill-line>={target}<enter><enter><quit><enter>"
    # By default, mutt takes each dot in a name for a separator. neomutt does not.
    dots = "set imap_delim_chars=/\n" if program == "mutt" else ""
    (home / "muttrc").write_text(
        f"{dots}set imap_user='{user}' imap_pass={PASSWORD} ssl_ca_certificates_file={ca}\n"
        f"set folder=imap://localhost:{port}/\npush '{keys}'\n"
    )
    # Both programs read mail only on a terminal.
    command = ["timeout", str(PATIENCE_S), "script", "-qec", f"{program} -n -F muttrc -f '={folder}'", "/dev/null"]
    environment = {"PATH": "/usr/bin:/bin", "HOME": str(home), "TERM": "vt100"}
    run = subprocess.run(command, cwd=home, env=environment, stdin=subprocess.DEVNULL, capture_output=True)
    assert run.returncode == 0, run.stdout[-2000:]
    saved = subjects(port, target if user == BOB else f"Shared/{OFFICE}/{target}")
    assert f"for {target}" in saved and not subjects(port, OFFICE_INBOX), run.stdout[-2000:]
