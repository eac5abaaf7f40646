"""A reader uses another account at all nodes while rights are revoked, nodes are killed and the owner moves.

`run` is a step of `features.py`. `sharing_clients.py` repeats the parts.
"""

import contextlib
import itertools
import json
import random
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import IO

from rig.demo import PASSWORD, Demo
from rig.imap_lines import LineClient, SessionEnded, append_command
from rig.mail import log_in, message, subjects_in
from rig.wait import until
from rig.web import JmapClient
from support.moves import group_of, move

OWNER, READER = "user4@demo.test", "user5@demo.test"
SHARED = f"Shared/{OWNER}"
MESSAGES_PER_MOVE, MOVES_PER_KILL = 3, 8


def connect(site: Demo, node: int, user: str) -> LineClient:
    return LineClient(site.port(node, 143), user, PASSWORD)


def select(client: LineClient, folder: str) -> None:
    """Waits for a share that this node has not yet seen, and for a failover."""
    until(f"{folder} is selected", lambda: client.ask(f'SELECT "{folder}"')[-1].startswith("OK"))


def share(site: Demo) -> None:
    site.tool(f"shared grant {OWNER} {READER} --rights write")


def wait_for_bye(client: LineClient) -> float:
    while not client.line().startswith("* BYE"):
        pass
    return time.monotonic()


def wait_for_end_of_account(events: IO[bytes], account: str) -> float:
    for line in events:
        if line.startswith(b"data:") and json.loads(line[5:]).get("changed", {}).get(account) == {}:
            return time.monotonic()
    raise AssertionError("the event source has ended")


def revoke_during_idle(site: Demo, folder: str, revoke: Callable[[], object], has_push: bool) -> float:
    """Returns the seconds from the confirmation of the revocation to the end of the last IDLE or push."""
    with contextlib.ExitStack() as stack:
        threads, ends = stack.enter_context(ThreadPoolExecutor(2 * len(site.nodes))), []
        for node in site.nodes:
            client = stack.enter_context(connect(site, node, READER))
            select(client, f"{SHARED}/{folder}")
            client.idle()
            ends.append(threads.submit(wait_for_bye, client))
            if has_push:
                jmap = JmapClient(site, node, user=READER)
                [account] = (key for key, value in jmap.session["accounts"].items() if value["name"] == OWNER)
                events = stack.enter_context(jmap.open("eventSourceUrl", types="*", closeafter="no", ping=0))
                ends.append(threads.submit(wait_for_end_of_account, events, account))
        assert not any(end.done() for end in ends)
        revoke()
        answered = time.monotonic()
        seconds = max(answered, *(end.result() for end in ends)) - answered
    for node in site.nodes:
        with connect(site, node, READER) as client:
            assert client.ask(f'SELECT "{SHARED}/{folder}"')[-1].startswith("NO [NONEXISTENT]")
    return seconds


def revoke_share(site: Demo) -> float:
    """The account must be shared."""
    return revoke_during_idle(site, "INBOX", lambda: site.tool(f"shared revoke {OWNER} {READER}"), True)


def revoke_grant(site: Demo) -> float:
    with connect(site, 1, OWNER) as owner:
        owner.ok(f"SETACL Drafts {READER} lr")
        return revoke_during_idle(site, "Drafts", lambda: owner.ok(f"DELETEACL Drafts {READER}"), False)


def owner_moves_while_a_folder_is_open(site: Demo) -> None:
    with connect(site, 2, READER) as reader, connect(site, 1, OWNER) as owner:
        select(reader, f"{SHARED}/Archive")
        reader.idle()
        move(site, OWNER)
        owner.ok(append_command("Archive", message("after the move")))
        while not reader.line().endswith("EXISTS"):
            pass
        reader.send("DONE")
        assert reader.reply()[-1].startswith("OK")
        assert "Subject: after the move" in reader.ok("FETCH * BODY[HEADER]")
        reader.ok("MOVE * Archive")


def kill_during_move(site: Demo, name: str, node: int, victim: int, moment: float) -> int:
    """The reader moves all messages of a new folder, first at `node`. Returns how many were doubled.

    The kill comes in the third MOVE, after the fraction `moment` of the time that the second has taken.
    """
    subjects = [f"{name} {number}" for number in range(MESSAGES_PER_MOVE * MOVES_PER_KILL)]
    with connect(site, node, OWNER) as owner, connect(site, node, READER) as reader:
        owner.ok(f"CREATE {name}")
        owner.ok(append_command(name, *map(message, subjects)))
        reader.ok(f"CREATE {name}")
    survivor = next(other for other in site.nodes if other != victim)
    killer = threading.Timer(0, site.kill, [victim])

    def move_all(node: int) -> bool:
        with contextlib.suppress(SessionEnded, OSError), connect(site, node, READER) as reader:
            select(reader, f"{SHARED}/{name}")
            for first in range(1, len(subjects), MESSAGES_PER_MOVE):
                last = first + MESSAGES_PER_MOVE - 1
                if last == len(subjects):
                    # The kill must not come after all moves.
                    killer.join()
                started = time.monotonic()
                if not reader.ask(f"UID MOVE {first}:{last} {name}")[-1].startswith("OK"):
                    return False
                if first > 1 and not killer.ident:
                    killer.interval = moment * (time.monotonic() - started)
                    killer.start()
            return True
        return False

    nodes = itertools.chain([node], itertools.repeat(survivor))
    until("a repeated MOVE succeeds", lambda: move_all(next(nodes)))
    killer.join()

    def read(user: str) -> list[list[str]]:
        with contextlib.suppress(AssertionError), log_in(site.port(survivor, 143), user, PASSWORD) as server:
            return [subjects_in(server, name)]
        return []

    [left], [moved] = (until("the folder is read", lambda user=user: read(user)) for user in (OWNER, READER))
    assert not left and set(moved) == set(subjects), (left, moved)
    return len(moved) - len(subjects)


def kills_during_moves(site: Demo, kills: int, draw: random.Random) -> int:
    """Returns how many messages were doubled."""
    assert group_of(site, OWNER) != group_of(site, READER)
    doubled = 0
    for number in range(kills):
        node, victim = draw.choices(site.nodes, k=2)
        doubled += kill_during_move(site, f"kill{number}", node, victim, draw.random())
        site.recover()
    return doubled


def share_and_move_apart(site: Demo) -> None:
    """Afterwards the owner and the reader are in different groups."""
    share(site)
    owner_moves_while_a_folder_is_open(site)
    if group_of(site, OWNER) == group_of(site, READER):
        owner_moves_while_a_folder_is_open(site)


def run(site: Demo, _work: Path) -> None:
    revoke_grant(site)
    share_and_move_apart(site)
    revoke_share(site)
    share(site)
    kill_during_move(site, "killed", node=3, victim=3, moment=0.6)
