"""vdirsyncer syncs a calendar both ways at two nodes of a demo while the third is killed. A step of `features.py`."""

from pathlib import Path

from rig.demo import Demo
from support.address_books import Vdirsyncer, assert_same, changed


class CalendarSyncer(Vdirsyncer):
    PROTOCOL, EXTENSION, COLLECTION = "caldav", ".ics", "calendar"


def entry(component: str, uid: str, *lines: str) -> bytes:
    head = ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//Holdfast//Test//EN", f"BEGIN:{component}"]
    body = [f"UID:{uid}", "DTSTAMP:20270101T000000Z", *lines]
    return "\r\n".join([*head, *body, f"END:{component}", "END:VCALENDAR", ""]).encode()


ENTRIES = {
    "series": entry(
        "VEVENT", "series", "DTSTART;TZID=Europe/Berlin:20270104T090000", "RRULE:FREQ=WEEKLY", "SUMMARY:Tea"
    ),
    "day": entry("VEVENT", "day", "DTSTART;VALUE=DATE:20270105", "summary:Zoë <&> is", " away", 'X-ODD;a="b:c":\\,'),
    "task": entry("VTODO", "task", "SUMMARY:Write it up"),
}


def run(site: Demo, work: Path) -> None:
    first, second = CalendarSyncer(site, work / "first", 1), CalendarSyncer(site, work / "second", 2)
    first.change(ENTRIES)
    first.sync()
    site.kill(3)
    second.sync()
    assert_same(second.cards(), ENTRIES)
    changes = {
        "new": entry("VEVENT", "new", "DTSTART:20270106T120000Z"),
        "series": ENTRIES["series"].replace(b"Tea", b"Coffee"),
        "day": None,
    }
    second.change(changes)
    second.sync()
    first.sync()
    assert_same(first.cards(), changed(ENTRIES, changes))
