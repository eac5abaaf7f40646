"""vdirsyncer at its defaults finds and syncs a book that another person shares. Also a step of `carddav_clients.py`.

To run it alone, in `chaos-tests/scenarios`: python3 -B -m steps.shared_books PROGRAMS
"""

import subprocess
import sys
from pathlib import Path

from rig.demo import Demo
from rig.host import workplace
from support.address_books import OWNER, Vdirsyncer, assert_same
from support.cards import card

SHARER = "user2@demo.test"


def run(site: Demo, work: Path) -> None:
    theirs = card("theirs", "Supplier")
    (work / "theirs.vcf").write_bytes(theirs)
    site.tool(f"contacts import {SHARER} {work / 'theirs.vcf'}")
    grant = f"shared grant {SHARER} {OWNER} --book contacts --rights"
    site.tool(f"{grant} read")

    reader = Vdirsyncer(site, work / "reader", site.nodes[-1])
    [reader.book] = (work / "reader/books").glob("shared-*")
    reader.sync()
    assert reader.cards().keys() == {"theirs"}, reader.cards()

    mine = {"mine": card("mine", "Added by the reader")}
    reader.change(mine | {"theirs": None})
    refused = subprocess.run(
        ["vdirsyncer", "--config", work / "reader/config", "sync"], capture_output=True, text=True, timeout=120
    )
    assert refused.returncode != 0 and "403" in refused.stderr, refused
    assert "Supplier" in site.tool(f"contacts list {SHARER}")

    site.tool(f"{grant} write")
    reader.sync()
    assert_same(reader.cards(), mine)
    listed = site.tool(f"contacts list {SHARER}")
    assert "Added by the reader" in listed and "Supplier" not in listed, listed
    [deleted] = site.tool_json("contacts", "deleted", SHARER)["latest"]
    assert deleted["deleted_by"] == OWNER, deleted

    site.tool(f"shared revoke {SHARER} {OWNER}")
    assert reader.book.name not in reader.run("discover").split("there:")[-1]
    print("vdirsyncer finds a shared book, changes it only with the right to, and loses it with the share", flush=True)


def main(programs: str) -> None:
    with workplace() as work, Demo(programs, work / "demo", nodes=1).running() as site:
        run(site, work)


if __name__ == "__main__":
    main(*sys.argv[1:])
