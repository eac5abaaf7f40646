"""An account moves there and back while mail arrives and a backup runs. Then the account, and the whole cluster, are restored to
moments of that time. For `tests/system/account_move.rs`; needs root.

account_move_restores.py PROGRAMS few|all    three moments, or every second and several moments of each copy
"""

import math
import shutil
import socket
import sys
import time

from rig.demo import ANN, PASSWORD, Demo
from rig.host import workplace
from rig.mail import large_message, log_in, messages_in, ok
from rig.wait import PATIENCE_S, until
from support.moves import Write, Writer, assert_check_is_clean, assert_once_and_whole, format_moment, move


def move_under_load(site):
    """Returns the writes, and the times at which the first move began, and at which each move had switched."""
    # Unlike a delivery, an APPEND is never queued: the message is in the account when it is acknowledged.
    with log_in(site.port(1, 143), ANN, PASSWORD) as server:
        large, began = large_message("large", 4_000_000), time.time()
        ok(server.append("INBOX", None, None, large))
        first = Write("large", large, began, time.time())
        with Writer(lambda data: ok(server.append("INBOX", None, None, data))).running() as writer:
            times = [time.time()]
            for _ in range(2):
                move(site, ANN)
                times.append(time.time())
            writer.wait_for(5)
    return [first, *writer.writes], times


def choose_moments(extent, start, there, back):
    if extent == "few":
        return [start, (start + there) / 2, back]
    while_copying = [start + (there - start) * fifth / 5 for fifth in range(5)] + [back - fifth / 5 for fifth in range(5)]
    return sorted([*range(math.ceil(start), math.ceil(back)), *while_copying])


def restore_account(site, archive, moment):
    """Returns the messages of the restored INBOX."""
    report = site.tool_json("backup", "restore", archive, "--account", ANN, "--at", format_moment(moment))
    [folder] = [folder["into"] for folder in report["folders"] if folder["name"] == "INBOX"]
    with log_in(site.port(1, 143), ANN, PASSWORD) as server:
        return [data for _, data in messages_in(server, folder)]


def restore_cluster(programs, work, archive, key, moment):
    """Returns the messages of the INBOX in a new cluster, which must also accept another one."""
    work.mkdir()
    site = Demo(programs, work / "demo", nodes=1, accounts=0)
    site.options += ["--restore-from", archive, "--key", key, "--at", format_moment(moment)]
    with site.running():
        found = site.inbox(1, ANN)
        with log_in(site.port(1, 143), ANN, PASSWORD) as server:
            ok(server.append("INBOX", None, None, b"Subject: later\r\n\r\n"))
        until("the account has one more message", lambda: site.tool_json("account", "show", ANN)["messages"] == len(found) + 1)
        assert_check_is_clean(site)
        site.discard()
    shutil.rmtree(work)
    return found


def main(programs, work, extent):
    site, archive = Demo(programs, work / "demo", nodes=1, accounts=2), work / "archive"
    with site.running():
        site.tool_json("backup", "run", "--to", archive)
        site.tool_json("backup", "schedule", "--log-every", "1")
        writes, times = move_under_load(site)
        site.tool_json("backup", "run")
        moments = choose_moments(extent, *times)
        for moment in moments:
            assert_once_and_whole(restore_account(site, archive, moment), writes, moment)
    key = site.directory / "admin/backup.key"
    for moment in moments:
        assert_once_and_whole(restore_cluster(programs, work / "restored", archive, key, moment), writes, moment)


if __name__ == "__main__":
    socket.setdefaulttimeout(PATIENCE_S)
    with workplace() as directory:
        main(sys.argv[1], directory, sys.argv[2])
