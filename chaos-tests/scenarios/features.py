"""Runs short scenarios as steps on one cluster, whose bootstrap would otherwise be most of each. Needs root.

features.py PROGRAMS STEP...

Each step starts with all nodes up, and may kill some. `tests/system/features.rs` runs all but `opendmarc`, which
`make routes` runs.
"""

import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from rig.host import workplace
from steps import (
    caldav_nodes,
    carddav_nodes,
    invitation_nodes,
    jmap_nodes,
    jmap_push,
    list_post,
    reports_incoming,
    restore_by_token,
    sharing_nodes,
    sieve,
    sign_in,
    snooze,
    websites,
)
from support.list_site import SINK_PORT, Site


class Step(NamedTuple):
    run: Callable[[Site, Path], None]
    # The number of the last demo account that it uses. Each costs a password hash.
    accounts: int
    # A relay turns on outgoing mail and DKIM, and the start then waits for a key.
    needs_relay: bool = False


# Steps run in this order, in which none disturbs a later one. The comments say what each leaves behind.
STEPS = {
    # Mail of user5 and user10.
    "jmap": Step(jmap_nodes.run, accounts=10, needs_relay=True),
    # Mail and a push subscription of user11.
    "push": Step(jmap_push.run, accounts=11),
    # Mail of user1.
    "snooze": Step(snooze.run, accounts=1),
    # Mail of user2 to user4.
    "lists": Step(list_post.run, accounts=4, needs_relay=True),
    # Mail and scripts of user6 to user9.
    "sieve": Step(sieve.run, accounts=9, needs_relay=True),
    # Cards of user1.
    "carddav": Step(carddav_nodes.run, accounts=1),
    # Events and a task of user1.
    "caldav": Step(caldav_nodes.run, accounts=1),
    # Mail and a meeting of user1 to user4.
    "invitations": Step(invitation_nodes.run, accounts=4),
    # Mail of user4 and user5, a share between them, and user4 in another group.
    "sharing": Step(sharing_nodes.run, accounts=5),
    # 200 more people, and a new password of user4.
    "websites": Step(websites.run, accounts=4),
    # Mail and a new password of user1.
    "sign-in": Step(sign_in.run, accounts=1),
    # A backup, mail of user1 to user3, a further address of user3, a role of user1, and a case. It removes user4.
    "restore-by-token": Step(restore_by_token.run, accounts=4),
    # The account for reports, and sums. These two switch on the checks of senders, so run them without the others.
    "reports-incoming": Step(reports_incoming.run, accounts=1),
    "opendmarc": Step(reports_incoming.run_opendmarc, accounts=1),
}


def site_for(programs: str, work: Path, names: list[str], accounts: int, relay: int | None) -> Site:
    site = Site(programs, work, accounts=accounts, relay=relay)
    if "push" in names:
        site.options += jmap_push.make_certificate(work)
    if {"reports-incoming", "opendmarc"} & set(names):
        site.options.append("--screen")
    return site


def main(programs: str, names: list[str]) -> None:
    if not names or not set(names) <= STEPS.keys():
        sys.exit(f"usage: features.py PROGRAMS STEP..., where a step is one of: {' '.join(STEPS)}")
    steps = {name: step for name, step in STEPS.items() if name in names}
    accounts = max(step.accounts for step in steps.values())
    relay = SINK_PORT if any(step.needs_relay for step in steps.values()) else None
    with workplace() as work, site_for(programs, work, names, accounts, relay).running() as site:
        for name, step in steps.items():
            started = time.monotonic()
            (work / name).mkdir()
            try:
                site.recover()
                step.run(site, work / name)
            except Exception as error:
                raise AssertionError(f"the step {name} has failed") from error
            print(f"the step {name} has passed in {time.monotonic() - started:.1f} s", flush=True)


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:])
