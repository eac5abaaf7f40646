"""Accounts move while mail arrives and backups run. Then the cluster is restored many times: from the archive or from a copy
that was made meanwhile, and mostly with one file damaged or removed. For `make restores` and `tests/system/account_move.rs`; needs root.

restore_campaign.py PROGRAMS SEED RUNS

Every account must have its mail up to the time that the tool states, or the tool must name it and exit with 3. Three fixed cases come
before the random ones. The seed fixes the choices, but not the timing.
"""

import collections
import contextlib
import itertools
import json
import random
import shutil
import socket
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from rig.demo import PASSWORD, Demo
from rig.host import workplace
from rig.mail import log_in, ok
from rig.wait import PATIENCE_S, until
from support.moves import Write, Writer, assert_check_is_clean, assert_once_and_whole, group_of, run_move

ACCOUNTS = [f"user{number}@demo.test" for number in (1, 2, 3)]
MAIL_GROUPS = [1, 2, 3]
LOSSES = {"incomplete", "damaged"}
Report = dict[str, Any]


@dataclass
class Recording:
    """An archive, and how it came about. Its files never change, so a list of names is its state at one moment."""

    site: Demo
    archive: Path
    listings: list[list[str]]
    writes: dict[str, list[Write]]
    # The group to which the first account has moved last.
    target: int


@dataclass
class Case:
    name: str
    files: list[str]
    victim: str = ""
    damage: str = ""


def new_site(programs: str, work: Path, accounts: int) -> Demo:
    return Demo(programs, work / "demo", nodes=1, groups=len(MAIL_GROUPS), accounts=accounts)


def list_files(archive: Path) -> list[str]:
    """Lists in the reverse order of writing, since the node is adding files."""
    patterns = ["receipts/*/*", "holdfast-*", "groups/*/bases/*", "groups/*/log/*", "groups/*/packs/*"]
    return [str(file.relative_to(archive)) for pattern in patterns for file in sorted(archive.glob(pattern)) if ".part" not in file.name]


def record(programs: str, work: Path, rng: random.Random, rounds: int) -> Recording:
    site, archive, listings = new_site(programs, work, len(ACCOUNTS)), work / "archive", []
    with site.running(), contextlib.ExitStack() as stack:
        sessions = itertools.cycle([stack.enter_context(log_in(site.port(1, 143), address, PASSWORD)) for address in ACCOUNTS])

        def have_moves_ended() -> bool:
            listings.append(list_files(archive))
            return not site.tool_json("account", "move", "--status")

        with Writer(lambda data: ok(next(sessions).append("INBOX", None, None, data))).running() as writer:
            writer.wait_for(3 * len(ACCOUNTS))
            site.tool_json("backup", "run", "--to", archive)
            site.tool_json("backup", "schedule", "--log-every", "1")
            listings.append(list_files(archive))
            for _ in range(rounds):
                for address in [ACCOUNTS[0], *rng.sample(ACCOUNTS[1:], rng.randrange(len(ACCOUNTS)))]:
                    home = group_of(site, address)
                    run_move(site, address, rng.choice([group for group in MAIL_GROUPS if group != home]), "--no-wait")
                site.tool_json("backup", "run")
                until("the sources are deleted", have_moves_ended)
        site.tool_json("backup", "run")
        target = group_of(site, ACCOUNTS[0])
    writes = {address: writer.writes[number :: len(ACCOUNTS)] for number, address in enumerate(ACCOUNTS)}
    return Recording(site, archive, [*listings, list_files(archive)], writes, target)


def slow_copy(recording: Recording, rng: random.Random) -> list[str]:
    """A copy that takes the receipts first, as the manual says, and then one folder after the other."""
    groups = rng.sample([0, *MAIL_GROUPS], len(MAIL_GROUPS) + 1)
    folders = ["receipts/", "holdfast-", *(f"groups/{group}/{kind}/" for group in groups for kind in ("bases", "log", "packs"))]
    # Few long pauses put the groups further apart than many short ones.
    pauses = rng.choices(range(len(recording.listings)), k=3)
    moments = sorted(rng.choices(pauses, k=len(folders)))
    return [name for folder, moment in zip(folders, moments) for name in recording.listings[moment] if name.startswith(folder)]


def random_case(recording: Recording, rng: random.Random) -> Case:
    case = Case("copy", slow_copy(recording, rng)) if rng.random() < 0.6 else Case("archive", rng.choice(recording.listings))
    if case.name == "archive" or rng.random() < 0.7:
        kind = rng.choice(["/log/", "/log/", "/packs/", "/packs/", "/bases/", "receipts/", "holdfast-"])
        case.victim = rng.choice([name for name in case.files if kind in name] or case.files)
        case.damage = rng.choice(["flipped", "cut", "removed"])
    return case


def assemble(recording: Recording, case: Case, place: Path, rng: random.Random) -> None:
    for name in case.files:
        file = place / name
        file.parent.mkdir(parents=True, exist_ok=True)
        if name != case.victim:
            file.hardlink_to(recording.archive / name)
        elif case.damage != "removed":
            data = bytearray((recording.archive / name).read_bytes())
            offset = rng.randrange(len(data))
            data[offset] ^= 1 << rng.randrange(8)
            file.write_bytes(data if case.damage == "flipped" else data[:offset])


def assert_mail_is_as_stated(recording: Recording, site: Demo, report: Report) -> None:
    group_times = {row["group"]: row["time_ms"] for row in report["groups"]}
    for address in ACCOUNTS:
        findings = {row["outcome"]: row for row in report["accounts"] if row["address"] == address}
        if "damaged" in findings:
            continue
        found = site.inbox(1, address)
        time_ms = next((row["time_ms"] for row in findings.values()), group_times[group_of(site, address)])
        if time_ms is None:
            assert "incomplete" in findings and not found, (address, report)
        else:
            assert "incomplete" in findings or time_ms >= min(group_times.values()), (address, report)
            assert_once_and_whole(found, recording.writes[address], time_ms / 1000)
        with log_in(site.port(1, 143), address, PASSWORD) as server:
            ok(server.append("INBOX", None, None, b"Subject: later\r\n\r\n"))


def restore(recording: Recording, case: Case, rng: random.Random) -> tuple[int, Report]:
    """Restores a cluster, checks it, and returns the exit status and the report of the tool."""
    work = recording.archive.with_name("restored")
    site, place = new_site(str(recording.site.tool_path.parent), work, 0), work / "archive"
    site.directory.mkdir(parents=True)
    shutil.copy(recording.site.cluster_file, site.directory)
    assemble(recording, case, place, rng)
    key = recording.site.directory / "admin/backup.key"
    run = site.attempt("backup", "restore", place, "--cluster", "--key", key, "--accept-gap")
    report = json.loads(run.stdout or '{"accounts": []}')
    outcomes = [f"{row['address']} {row['outcome']}" for row in report["accounts"]]
    print(f"{case.name} {case.victim} {case.damage}: exit {run.returncode} {outcomes}", flush=True)
    if run.returncode == 1:
        assert case.victim.startswith(("groups/0/bases/", "groups/0/packs/")) and "another copy" in run.stderr, run
    else:
        losses = [row["address"] for row in report["accounts"] if row["outcome"] in LOSSES]
        has_group_loss = any(row["ends_early"] or row["missing_pieces"] for row in report["groups"])
        assert run.returncode == (3 if losses or has_group_loss else 0) and all(address in run.stderr for address in losses), run
        assert case.victim or all(row["time_ms"] for row in report["accounts"]), report
        with site.running():
            assert_mail_is_as_stated(recording, site, report)
            if not any(row["missing_pieces"] for row in report["groups"]):
                assert_check_is_clean(site)
            site.discard()
    shutil.rmtree(work)
    return run.returncode, report


def restore_fixed_cases(recording: Recording, rng: random.Random) -> None:
    def restore_first_account(case: Case) -> tuple[int, list[str]]:
        status, report = restore(recording, case, rng)
        return status, [row["outcome"] for row in report["accounts"] if row["address"] == ACCOUNTS[0]]

    first, last, target = recording.listings[0], recording.listings[-1], f"groups/{recording.target}/"
    # The directory names a target that was copied before the move, and the source has deleted the account.
    early_target = [name for name in last if name in first or not name.startswith((target, "receipts/"))]
    assert restore_first_account(Case("early target", early_target)) == (0, ["moved"])

    [base] = [name for name in early_target if name.startswith(f"{target}bases/")]
    assert restore_first_account(Case("early target", early_target, base, "cut")) == (3, ["incomplete"])

    # Only the log has the move.
    first_bases = [name for name in last if name in first or "/bases/" not in name]
    segments = [name for name in last if name.startswith(f"{target}log/") and name not in first]
    oldest = min(segments, key=lambda name: int(name.rsplit("-", 1)[1]))
    assert restore_first_account(Case("first bases", first_bases, oldest, "flipped")) == (3, ["moved"])


def main(programs: str, work: Path, seed: int, runs: int) -> None:
    recording = record(programs, work, random.Random(seed), rounds=min(4, 1 + runs // 10))
    restore_fixed_cases(recording, random.Random(seed))
    statuses: collections.Counter[int] = collections.Counter()
    for run in range(runs):
        rng = random.Random(f"{seed} {run}")
        statuses[restore(recording, random_case(recording, rng), rng)[0]] += 1
    print(f"seed {seed}: {runs} random restores, by exit status: {dict(statuses)}")


if __name__ == "__main__":
    socket.setdefaulttimeout(PATIENCE_S)
    with workplace() as directory:
        main(sys.argv[1], directory, int(sys.argv[2]), int(sys.argv[3]))
