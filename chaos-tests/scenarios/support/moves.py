"""What the scenarios of account moves share: moving an account, writing to it meanwhile, and checking the result."""

import concurrent.futures
import contextlib
import datetime
import threading
import time
from collections.abc import Callable, Iterator
from typing import NamedTuple, Self

from rig.demo import Demo
from rig.mail import large_message, message
from rig.wait import until

NOT_ALL_CHECKED = 1
# The largest difference between log time and this script's clock.
TOLERANCE_S = 0.1


class Write(NamedTuple):
    subject: str
    data: bytes
    began: float
    ended: float


def group_of(site: Demo, address: str) -> int:
    return site.tool_json("account", "show", address)["group"]


def run_move(site: Demo, address: str, group: int, *options: str) -> None:
    run = site.attempt("account", "move", address, "--to-group", str(group), *options)
    assert run.returncode == 0, run


def move(site: Demo, address: str) -> None:
    """Moves an account to the other of the two groups."""
    target = 3 - group_of(site, address)
    run_move(site, address, target)
    assert group_of(site, address) == target


def assert_check_is_clean(site: Demo) -> None:
    run = until(
        "all is checked", lambda: (run := site.attempt("check", "--mail")).returncode != NOT_ALL_CHECKED and run
    )
    assert run.returncode == 0, run


class Writer:
    """Passes one new message after the other to `store`. Every tenth has several pieces."""

    future: concurrent.futures.Future[None]

    def __init__(self, store: Callable[[bytes], object]) -> None:
        self.store = store
        self.writes: list[Write] = []
        self.lock = threading.Lock()

    @contextlib.contextmanager
    def running(self) -> Iterator[Self]:
        stop = threading.Event()

        def run() -> None:
            while not stop.wait(0.05):
                with self.lock:
                    self.write()

        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            self.future = thread.submit(run)
            try:
                self.wait_for(3)
                yield self
            finally:
                stop.set()
            self.future.result()

    def write(self) -> None:
        subject = f"busy {len(self.writes)}"
        data = large_message(subject, 300_000) if len(self.writes) % 10 == 9 else message(subject)
        began = time.time()
        self.store(data)
        self.writes.append(Write(subject, data, began, time.time()))

    def wait_for(self, count: int) -> None:
        """Waits for so many more writes."""
        goal = len(self.writes) + count
        until("the writes go on", lambda: self.future.result() if self.future.done() else len(self.writes) >= goal)

    def subjects(self) -> list[str]:
        return [write.subject for write in self.writes]


def format_moment(moment: float) -> str:
    return datetime.datetime.fromtimestamp(moment, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


def assert_once_and_whole(found: list[bytes], writes: list[Write], moment: float) -> None:
    """The writes came one after the other, so the account must have the first ones, and no others."""
    certain = sum(write.ended < moment - TOLERANCE_S for write in writes)
    possible = sum(write.began < moment + TOLERANCE_S for write in writes)
    assert 0 < certain <= len(found) <= possible, (format_moment(moment), certain, len(found), possible)
    wrong = [write.subject for write, data in zip(writes, found, strict=False) if data != write.data]
    assert not wrong, (format_moment(moment), wrong)
