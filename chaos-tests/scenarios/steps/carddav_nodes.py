"""vdirsyncer syncs both ways at two nodes of a demo while the third is killed. A step of `features.py`."""

from support.address_books import Vdirsyncer, assert_same, changed, two_writers_give_one_412
from support.cards import APPLE, AWKWARD, card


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


def run(site, work):
    sync_both_ways(site, Vdirsyncer(site, work / "first", 1), Vdirsyncer(site, work / "second", 2))
    two_writers_give_one_412(site, [1, 2], rounds=10)
