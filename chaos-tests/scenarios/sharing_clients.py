"""Compares ACL with Dovecot, uses shared folders with other programs, and kills nodes. Needs root.

sharing_clients.py PROGRAMS [SEED [PARTS]]
"""

import random
import sys
from pathlib import Path

from peers.roundcube import serve_roundcube
from rig.chromium import Chromium
from rig.demo import BOB, CID, Demo
from rig.host import workplace
from steps import case_search, sharing_nodes, sharing_programs
from steps.acl_dovecot import TEAM, compare, dovecot
from steps.sharing_programs import OFFICE, OFFICE_INBOX

ROUNDS, REVOCATIONS, KILLS = 30, 5, 15
REVOCATION_GOAL_S = 2


def with_dovecot(site: Demo, work: Path, seed: int) -> None:
    with dovecot(work / "dovecot") as port:
        outcomes = compare([site.port(1, 143), port], seed, ROUNDS)
    print(f"Dovecot gives the same answers to {outcomes.total()} commands: {dict(outcomes)}", flush=True)


def with_roundcube(site: Demo, work: Path, _seed: int) -> None:
    with serve_roundcube(work / "roundcube", site.port(2, 143)), Chromium(site, work) as browser:
        sharing_programs.roundcube_edits_rights(browser, site.port(2, 143), TEAM)
    print("Roundcube grants and revokes rights of a person, a team and anyone", flush=True)


def with_thunderbird(site: Demo, work: Path, _seed: int) -> None:
    sharing_programs.thunderbird_reads_and_deletes(work / "thunderbird", site.ca_file, site.port(3, 143))
    print("Thunderbird finds shared folders, respects read-only access, and deletes to its own Trash", flush=True)


def with_mutt(site: Demo, work: Path, _seed: int) -> None:
    port, save = site.port(1, 143), sharing_programs.mutt_saves
    for program in ("mutt", "neomutt"):
        save(program, work / program, site.ca_file, port, BOB, OFFICE_INBOX, f"Saved-{program}")
    save("neomutt", work / "as-office", site.ca_file, port, f"{OFFICE}*{BOB}", "INBOX", "Archive")
    print("mutt and neomutt save from a shared folder to their own, and neomutt works as its account", flush=True)


def with_faults(site: Demo, _work: Path, seed: int) -> None:
    delays = []
    for _ in range(REVOCATIONS):
        delays.append(sharing_nodes.revoke_grant(site))
        sharing_nodes.share(site)
        delays.append(sharing_nodes.revoke_share(site))
    print(f"IDLE and push end at every node at most {max(delays):.2f} s after a revocation is confirmed", flush=True)
    assert max(delays) <= REVOCATION_GOAL_S, delays
    sharing_nodes.share_and_move_apart(site)
    print("The owner moves to another group while a reader is in IDLE", flush=True)
    doubled = sharing_nodes.kills_during_moves(site, KILLS, random.Random(seed))
    print(f"{KILLS} kills during MOVE between groups lose no message, and double {doubled}", flush=True)


def with_case(site: Demo, work: Path, seed: int) -> None:
    print(case_search.run(site.tool_path.parent, work, seed), flush=True)


PARTS = {
    "roundcube": with_roundcube,
    "thunderbird": with_thunderbird,
    "mutt": with_mutt,
    "dovecot": with_dovecot,
    "faults": with_faults,
    "case": with_case,
}


def main(programs: str, seed: str = "1", parts: str = ",".join(PARTS)) -> None:
    with workplace() as work, Demo(programs, work / "demo", accounts=5).running() as site:
        for team, member in [(TEAM, CID), ("office", BOB)]:
            site.tool(f"team add {team}")
            site.tool(f"team member add {team} {member}")
        site.tool(f"shared add {OFFICE} --team office")
        site.wait_until_applied()
        for name in parts.split(","):
            PARTS[name](site, work, int(seed))


if __name__ == "__main__":
    main(*sys.argv[1:])
