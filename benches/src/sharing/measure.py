"""The measurements of `bench sharing`, which explains the options.

Compared sessions take turns, and a ratio is the median of the ratios of the rounds. CPU time is that of the node.
"""

import argparse
import contextlib
import ctypes
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "chaos-tests/scenarios"))
from rig.demo import ANN, BASE_PORT, BOB, CID, PASSWORD, Demo
from rig.imap_lines import LineClient, append_command
from rig.mail import message
from rig.wait import until

FOLDER, BATCH, TURN_S, LISTS = "Measured", 100, 0.1, 50
TEXT = "\r\n".join(["The samples have arrived, and the first results are in the usual place."] * 50)
WORK: dict[str, Callable[[str], list[str]]] = {
    "SELECT": lambda folder: [f'SELECT "{folder}"'],
    "STATUS": lambda folder: [f'STATUS "{folder}" (MESSAGES UNSEEN)'],
    "FETCH ENVELOPE of 100": lambda _: ["FETCH 1:100 (FLAGS ENVELOPE)"],
    "FETCH BODY[] of one": lambda _: ["FETCH 1 BODY.PEEK[]"],
    "SEARCH": lambda _: ['SEARCH UNSEEN SUBJECT "77"'],
    "STORE": lambda _: ["STORE 1 +FLAGS (\\Flagged)", "STORE 1 -FLAGS (\\Flagged)"],
    "APPEND": lambda folder: [append_command(f"{folder}/New", message("new", TEXT))],
}
WITHOUT_SHARES = {**WORK, "LIST": lambda _: ['LIST "" "*"']}


class Session(NamedTuple):
    site: Demo
    client: LineClient
    folder: str


class Cost(NamedTuple):
    seconds: float
    cpu_seconds: float


def cpu_clock(site: Demo) -> int:
    clock = ctypes.c_int()
    assert ctypes.CDLL(None).clock_getcpuclockid(site.pid(1), ctypes.byref(clock)) == 0
    return clock.value


def measure(session: Session, commands: list[str]) -> Cost:
    """Repeats the commands for one turn. Returns the median time and the mean CPU time."""
    clock, end, times = cpu_clock(session.site), time.perf_counter() + TURN_S, []
    cpu_before = time.clock_gettime(clock)
    while (start := time.perf_counter()) < end or not times:
        for command in commands:
            session.client.ok(command)
        times.append(time.perf_counter() - start)
    return Cost(statistics.median(times), (time.clock_gettime(clock) - cpu_before) / len(times))


def compare(
    title: str, base: Session, other: Session, work: dict[str, Callable[[str], list[str]]], rounds: int
) -> None:
    print(f"| {title} | ms | × time | × CPU |\n|---|---|---|---|")
    for name, commands in work.items():
        costs = []
        for number in range(rounds):
            order = -1 if number % 2 else 1
            costs.append([measure(session, commands(session.folder)) for session in [base, other][::order]][::order])
        milliseconds = 1e3 * statistics.median(theirs.seconds for _, theirs in costs)
        wall, cpu = (statistics.median(theirs[field] / ours[field] for ours, theirs in costs) for field in (0, 1))
        print(f"| {name} | {milliseconds:.2f} | {wall:.2f} | {cpu:.2f} |", flush=True)
    print()


def open_session(stack: contextlib.ExitStack, site: Demo, user: str, folder: str) -> Session:
    client = stack.enter_context(LineClient(site.port(1, 143), user, PASSWORD))
    client.ok(f'SELECT "{folder}"')
    return Session(site, client, folder)


def start(stack: contextlib.ExitStack, programs: Path, directory: Path, base_port: int, messages: int) -> Demo:
    """Starts one node, where Ann has the measured folder."""
    site = stack.enter_context(Demo(programs, directory, nodes=1, accounts=3, base_port=base_port).running())
    with LineClient(site.port(1, 143), ANN, PASSWORD) as ann:
        ann.ok(f"CREATE {FOLDER}")
        ann.ok(f"CREATE {FOLDER}/New")
        for first in range(0, messages, BATCH):
            ann.ok(append_command(FOLDER, *(message(f"number {first + n}", TEXT) for n in range(BATCH))))
    return site


def list_many_owners(site: Demo, owners: int) -> None:
    site.tool("team add readers")
    site.tool(f"team member add readers {CID}")
    for number in range(owners):
        site.tool(f"shared add shared{number}@demo.test --team readers")
    with LineClient(site.port(1, 143), CID, PASSWORD) as reader:
        command, times = 'LIST "" "*"', []
        until("all are listed", lambda: sum(line.endswith("/INBOX") for line in reader.ok(command)) >= owners)
        for _ in range(LISTS):
            started = time.perf_counter()
            names = len(reader.ok(command))
            times.append(time.perf_counter() - started)
    print(f"LIST of {names} names, {owners} owners: median {1e3 * statistics.median(times):.1f} ms (goal 50 ms)\n")


def main() -> None:
    parser = argparse.ArgumentParser()
    for name in ("programs", "dir", "--beside"):
        parser.add_argument(name, type=Path)
    for name in ("--owners", "--messages", "--rounds"):
        parser.add_argument(name, type=int, required=True)
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        work = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="holdfast-", dir=options.dir)))
        site = start(stack, options.programs, work / "this", BASE_PORT, options.messages)
        own = open_session(stack, site, ANN, FOLDER)
        if options.beside:
            second = start(stack, options.beside, work / "second", BASE_PORT + 5_000, options.messages)
            theirs = open_session(stack, second, ANN, FOLDER)
            compare("without shares, against the second build", theirs, own, WITHOUT_SHARES, options.rounds)
            return
        for folder in (FOLDER, f"{FOLDER}/New"):
            own.client.ok(f"SETACL {folder} {BOB} lrswite")
        shared = open_session(stack, site, BOB, f"Shared/{ANN}/{FOLDER}")
        compare("shared, against its owner (goal ≤ 1.1)", own, shared, WORK, options.rounds)
        list_many_owners(site, options.owners)


if __name__ == "__main__":
    main()
