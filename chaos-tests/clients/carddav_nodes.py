"""vdirsyncer syncs both ways at two nodes of a demo while the third is killed. For `tests/suite/carddav_nodes.rs`; needs a network
namespace of its own.

carddav_nodes.py PROGRAMS
"""

import pathlib
import sys
import tempfile

from address_books import Vdirsyncer, assert_same, changed, two_writers_give_one_412
from cards import APPLE, AWKWARD, card
from list_site import Site


def sync_both_ways(site, first, second):
    first.change(AWKWARD)
    first.sync()
    site.kill(3)
    second.sync()
    assert_same(second.cards(), AWKWARD)
    changes = {"new": card("new", "New"), "apple": APPLE.replace(b"boat", b"barge"), "photo": None}
    second.change(changes)
    second.sync()
    first.sync()
    assert_same(first.cards(), changed(AWKWARD, changes))


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="holdfast-") as directory:
        work = pathlib.Path(directory)
        with Site(sys.argv[1], work, accounts=1).running() as site:
            sync_both_ways(site, Vdirsyncer(site, work / "first", 1), Vdirsyncer(site, work / "second", 2))
            two_writers_give_one_412(site, [1, 2], rounds=10)
