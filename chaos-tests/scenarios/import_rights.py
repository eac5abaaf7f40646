"""Imports random access control lists from Dovecot in each way, and compares the rights on both servers. Needs root.

Nobody may gain a right, and a folder on which somebody loses one must be named in the report.

import_rights.py PROGRAMS SEED FOLDERS
"""

import json
import random
import shutil
import sys
from pathlib import Path
from typing import Any

from peers import old_server
from peers.old_server import MASTER_PASSWORD, OldServer
from rig.demo import BASE_PORT, PASSWORD, Demo
from rig.host import workplace
from rig.mail import log_in, message, ok, quoted, subjects_in

READERS = [f"user{number}@demo.test" for number in range(1, 5)]
GROUPS = {"sales": READERS[:2], "lab": READERS[1:3]}
BY_FILES, BY_IMAP, BY_MIGRATION = OWNERS = [f"{name}@demo.test" for name in ("files", "imap", "migrates")]
LIMITED = "limited@demo.test"
# A line of the report names at most 20 folders, so each account has no more.
FOLDERS_PER_ROUND = 15
IDENTIFIERS = [
    "anyone",
    "authenticated",
    "group-override=lab",
    *(f"group={name}" for name in GROUPS),
    *(f"user={one}" for one in READERS),
]

ROUTE = f"""
[[outbound.smarthost]]
host = "127.0.0.1"
port = {old_server.SMTP}
tls = "optional"
domains = ["demo.test"]
"""

SETTINGS = """
mail_plugins = acl
protocol imap {{
  mail_plugins = acl imap_acl
}}
plugin {{
  acl = vfile:{dir}/global-acl
  acl_user = %u
}}
userdb {{
  driver = passwd-file
  args = {dir}/groups
  default_fields = uid=dovecot gid=dovecot home={dir}/mail/%u
}}
namespace others {{
  type = shared
  separator = /
  prefix = shared/%%u/
  location = maildir:{dir}/mail/%%u
  subscriptions = no
  list = children
}}
namespace public {{
  type = public
  separator = /
  prefix = Public/
  location = maildir:{dir}/mail/public
  subscriptions = no
}}
"""


def random_acl(dice: random.Random) -> list[str]:
    def line() -> str:
        letters = dice.choice(
            ["lr", "lrs", "lrwsti", "lrwstipekxa", "".join(one for one in "lrwstiekxa" if dice.random() < 0.5)]
        )
        return f"{'-' if dice.random() < 0.15 else ''}{dice.choice(IDENTIFIERS)} {letters}"

    return [line() for _ in range(dice.randrange(4))]


def write_folder(old: OldServer, owner: str, folder: str, acl: list[str]) -> None:
    directory = old.maildir(owner) / f".{folder}"
    for name in ("cur", "new", "tmp"):
        (directory / name).mkdir(parents=True, exist_ok=True)
    (directory / "cur" / "1.old:2,").write_bytes(message(folder))
    (directory / "dovecot-acl").write_text("".join(f"{line}\n" for line in acl))
    old.give_to_dovecot(owner)


def rights(port: int, reader: str, names: list[str]) -> list[set[str]]:
    with log_in(port, reader, PASSWORD) as server:
        answers = [server.myrights(quoted(name)) for name in names]
    return [
        set(data[0].decode().split()[-1]) & set("lrswikxtea") if status == "OK" else set() for status, data in answers
    ]


def compare(demo: Demo, account: str, old_prefix: str, folders: list[str], missing: list[str]) -> int:
    """Returns the number of folders on which everybody has the same rights as before."""
    reduced = set()
    for reader in READERS:
        there = rights(old_server.IMAP, reader, [old_prefix + folder for folder in folders])
        here = rights(demo.port(1, 143), reader, [f"Shared/{account}/{folder}" for folder in folders])
        for folder, before, after in zip(folders, there, here, strict=True):
            assert after <= before, f"{reader} gains {after - before} on {folder} of {account}"
            # Here a folder without `l` or `r` does not show its other rights.
            if before - after and before & set("lr"):
                assert any(f'"{folder}"' in line for line in missing), (
                    f"{reader} silently loses {before - after} on {folder} of {account}"
                )
                reduced.add(folder)
    return len(folders) - len(reduced)


def run_import(demo: Demo, *arguments: str | Path, password: str | None = None) -> dict[str, Any]:
    run = demo.attempt("import", *arguments, line=password)
    assert run.stdout, run
    report: dict[str, Any] = json.loads(run.stdout)["accounts"][0]
    assert (report["error"], run.returncode) == (None, 3 if report["missing"] else 0), run
    return report


def random_round(demo: Demo, old: OldServer, dice: random.Random, number: int) -> list[int]:
    """Earlier folders go, so that the report names all of this round."""
    folders = [f"r{number}f{index}" for index in range(FOLDERS_PER_ROUND)]
    global_file = old.dir / "global-acl"
    global_file.write_text(
        "".join(f"*/r{number}f1? {line}\n" for line in random_acl(dice)[:2]) + "Public/* user=importer lrwstipekxa\n"
    )
    for owner in (BY_FILES, BY_IMAP, "public"):
        for earlier in old.maildir(owner).glob(".r*"):
            shutil.rmtree(earlier)
        for folder in folders:
            write_folder(old, owner, folder, random_acl(dice))
    (old.maildir("public") / "dovecot-acl").write_text("authenticated lr\n" if number % 2 else "")
    with_global = ["--global-acl", global_file, "--acl-prefix"]
    url, *options = old.options()
    imports: list[tuple[str, str, list[str | Path]]] = [
        (BY_FILES, f"shared/{BY_FILES}/", [old.maildir(BY_FILES), *with_global, "shared/{address}/"]),
        (BY_IMAP, f"shared/{BY_IMAP}/", [url, *options, *with_global, "shared/{address}/"]),
        ("public-files@demo.test", "Public/", [old.maildir("public"), "--public", *with_global, "Public/"]),
    ]
    # GETACL does not show the default of a namespace.
    if number % 2 == 0:
        imports.append(("public-imap@demo.test", "Public/", [url.replace("//", "//importer@"), *options, "--public"]))
    exact = []
    for account, prefix, arguments in imports:
        first, second = (run_import(demo, account, *arguments, password=MASTER_PASSWORD) for _ in range(2))
        assert first["missing"] == second["missing"] and not any(
            "grants on folders" in note for note in second["notes"]
        ), second
        exact.append(
            compare(demo, account, prefix, folders, [line for line in first["missing"] if '"importer"' not in line])
        )
    return exact


def a_repeat_adds_late_grantees_and_no_revoked_right(demo: Demo, old: OldServer, work: Path) -> None:
    owner, here = "repeat@demo.test", "Shared/repeat@demo.test/Work"
    demo.tool_json("account", "import", "-", line=f"address,password\n{owner},")
    write_folder(old, owner, "Work", ["user=user1 lr", "user=user2 lrw", "user=late lr"])
    assert '"late"' in run_import(demo, owner, old.maildir(owner))["missing"][0]
    demo.tool_json("shared", "revoke", owner, READERS[0])
    demo.tool_json("account", "import", "-", line="address,password\nlate@demo.test,")
    write_folder(old, owner, "Work.Private", [])
    assert run_import(demo, owner, old.maildir(owner))["missing"] == []
    assert [rights(demo.port(1, 143), reader, [here, f"{here}/Private"]) for reader in READERS[:2]] == [
        [set(), set()],
        [set("lrw"), set()],
    ]
    with log_in(demo.port(1, 143), READERS[1], PASSWORD) as server:
        assert subjects_in(server, here) == ["Work"]

    # The way back.
    demo.tool_json("export", owner, work / "export")
    shutil.rmtree(old.maildir(owner))
    shutil.move(work / "export", old.maildir(owner))
    old.give_to_dovecot(owner)
    assert [rights(old_server.IMAP, reader, [f"shared/{owner}/Work"]) for reader in READERS[:2]] == [
        [set()],
        [set("lrw")],
    ]
    refusal = demo.attempt("import", owner, old.maildir("public"), "--public")
    assert refusal.returncode == 1 and "shared account" in refusal.stdout, refusal


def a_migration_gives_rights_at_the_switch_and_the_finish(demo: Demo, old: OldServer) -> None:
    with log_in(old_server.IMAP, BY_MIGRATION, PASSWORD) as server:
        ok(server.create("Work"))
        ok(server.setacl("Work", READERS[3], "lrs"))
        ok(server.setacl("Work", "$board", "l"))
    demo.tool_json("migrate", "server", *old.options(), line=MASTER_PASSWORD)
    demo.tool_json("migrate", "start", BY_MIGRATION)
    assert '"board"' in demo.tool_json("migrate", "switch", BY_MIGRATION, status=3)[0]["migration"]["notes"][0]
    assert compare(demo, BY_MIGRATION, f"shared/{BY_MIGRATION}/", ["Work"], []) == 1
    demo.tool("team add board")
    demo.tool_json("migrate", "verify", BY_MIGRATION, status=3)
    demo.tool_json("migrate", "finish", BY_MIGRATION)
    demo.tool_json("migrate", "verify", BY_MIGRATION)


def a_migration_gives_nothing_that_the_global_file_takes(demo: Demo, old: OldServer) -> None:
    folders = ["INBOX", "Open", "Secret", "Team"]
    (old.dir / "global-acl").write_text(f"shared/*/Secret user={READERS[3]} l\nshared/*/Team -user={READERS[0]} r\n")
    with log_in(old_server.IMAP, LIMITED, PASSWORD) as server:
        for folder in folders[1:]:
            ok(server.create(folder))
        for folder in folders:
            ok(server.setacl(folder, "$sales" if folder == "Team" else READERS[3], "lrs"))
    demo.tool_json("account", "import", "-", line=f"address,password\n{LIMITED},")
    demo.tool_json("migrate", "start", LIMITED)
    notes = demo.tool_json("migrate", "switch", LIMITED, status=3)[0]["migration"]["notes"]
    assert compare(demo, LIMITED, f"shared/{LIMITED}/", folders, notes) == 3


def main(programs: str, seed: str, folders: str) -> None:
    with workplace() as work:
        users = [*READERS, *OWNERS, "importer", "repeat@demo.test", LIMITED]
        old = OldServer(work / "old", dict.fromkeys(users, PASSWORD), SETTINGS.format(dir=work / "old"))
        groups = {user: ",".join(name for name, members in GROUPS.items() if user in members) for user in users}
        (old.dir / "groups").write_text(
            "".join(f"{user}:::::::userdb_acl_groups={names}\n" for user, names in groups.items())
        )
        (old.dir / "global-acl").touch()
        for owner in (BY_FILES, BY_IMAP):
            old.deliver(owner, message("inbox"))
        demo = Demo(programs, work / "demo", nodes=1, relay=BASE_PORT, settings=ROUTE)
        with old.running(), demo.running():
            demo.tool_json(
                "account", "import", "-", line="\n".join(["address,password", *(f"{owner}," for owner in OWNERS)])
            )
            for name, members in GROUPS.items():
                demo.tool(f"team add {name}")
                demo.tool(f"team member add {name} {' '.join(members)}")
            for name in ("public-files", "public-imap"):
                demo.tool(f"shared add {name}@demo.test")
            dice = random.Random(seed)
            exact = [
                count
                for number in range(-(-int(folders) // FOLDERS_PER_ROUND))
                for count in random_round(demo, old, dice, number)
            ]
            print(f"folders: {len(exact) * FOLDERS_PER_ROUND}, with the same rights for all: {sum(exact)}")
            (old.dir / "global-acl").write_text("")
            a_repeat_adds_late_grantees_and_no_revoked_right(demo, old, work)
            a_migration_gives_rights_at_the_switch_and_the_finish(demo, old)
            a_migration_gives_nothing_that_the_global_file_takes(demo, old)
            demo.tool_json("check")


if __name__ == "__main__":
    main(*sys.argv[1:])
