"""Thunderbird, Evolution and vdirsyncer share a calendar at different nodes of a demo, while nodes are killed.

To run it alone, in `chaos-tests/scenarios`: python3 -B -m steps.caldav_clients PROGRAMS

Also a step of `carddav_clients.py`. Needs root.
"""

import re
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Protocol

from peers.desktop import SCRIPTS, Evolution, Thunderbird, evolution, thunderbird
from rig.demo import ANN, PASSWORD, Demo
from rig.host import workplace
from rig.wait import until
from steps import desktop_meetings
from steps.caldav_nodes import ENTRIES, CalendarSyncer, entry
from support.address_books import assert_same, root_url
from support.cards import by_uid
from support.meetings import Person

START = "DTSTART;TZID=Europe/Berlin:20700106T090000"
COMPONENTS = {"event": "VEVENT", "task": "VTODO"}


class Client(Protocol):
    """A client of the default calendar. The UID of a task ends with `task`."""

    def titles(self) -> dict[str, str]:
        """Syncs, and returns the titles by UID."""

    def create(self, uid: str, text: str) -> None: ...

    def rename(self, uid: str, title: str) -> None: ...

    def remove(self, uid: str) -> None: ...


class InThunderbird:
    def __init__(self, bird: Thunderbird) -> None:
        self.call = bird.call

    def titles(self) -> dict[str, str]:
        return self.call("titles", "calendar")

    def create(self, _uid: str, text: str) -> None:
        self.call("create", "calendar", text)

    def rename(self, uid: str, title: str) -> None:
        self.call("rename", "calendar", uid, title)

    def remove(self, uid: str) -> None:
        self.call("remove", "calendar", uid)


class InEvolution:
    """It shows one collection as a calendar and as a list of tasks."""

    def __init__(self, backend: Evolution) -> None:
        self.call = backend.call

    @staticmethod
    def place(uid: str) -> str:
        return "Task List/calendar" if uid.endswith("task") else "Calendar/calendar"

    def titles(self) -> dict[str, str]:
        return self.call("titles", self.place("event")) | self.call("titles", self.place("task"))

    def create(self, uid: str, text: str) -> None:
        self.call("create", self.place(uid), text)

    def rename(self, uid: str, title: str) -> None:
        self.call("rename", self.place(uid), uid, title)

    def remove(self, uid: str) -> None:
        self.call("remove", self.place(uid), uid)


class InFiles(CalendarSyncer):
    def titles(self) -> dict[str, str]:
        self.sync()
        texts = {uid: re.sub(r"\r?\n ", "", data.decode()) for uid, data in self.cards().items()}
        return {uid: re.findall(r"(?im)^SUMMARY:(.*?)\r?$", text)[0] for uid, text in texts.items()}

    def create(self, uid: str, text: str) -> None:
        self.change({uid: text.encode()})

    def rename(self, uid: str, title: str) -> None:
        self.change({uid: re.sub(rb"(?m)^SUMMARY:[^\r\n]*", f"SUMMARY:{title}".encode(), self.cards()[uid])})

    def remove(self, uid: str) -> None:
        self.change({uid: None})


class SharedCalendar:
    """What the clients have written."""

    def __init__(self, titles: dict[str, str]) -> None:
        self.titles = titles
        self.turns = 0

    def change(self, client: Client) -> None:
        """It creates an event and a task, renames those of the last turn, and deletes those of the turn before."""
        self.turns += 1
        for kind, component in COMPONENTS.items():
            new, last, older = (f"{self.turns - age}-{kind}" for age in range(3))
            self.titles[new] = f"Zoë <&> {new}"
            client.create(new, entry(component, new, START, f"SUMMARY:{self.titles[new]}").decode())
            if last in self.titles:
                self.titles[last] = f"Renamed in turn {self.turns}"
                client.rename(last, self.titles[last])
            if self.titles.pop(older, None):
                client.remove(older)

    def reaches(self, clients: Sequence[Client]) -> None:
        for client in clients:
            until(f"{type(client).__name__} has {self.titles}", lambda client=client: client.titles() == self.titles)

    def take_turns(self, clients: Sequence[Client]) -> None:
        for client in clients:
            self.change(client)
            self.reaches([client, *(other for other in clients if other is not client)])


def kill(site: Demo, node: int) -> None:
    """Also waits for the failover."""
    site.recover()
    site.kill(node)
    Person(site, ANN).copy()


def sync_while_nodes_are_killed(site: Demo, files: InFiles, bird: InThunderbird, backend: InEvolution) -> None:
    """vdirsyncer begins at n1, Thunderbird at n2, and Evolution at n3."""
    calendar, clients = SharedCalendar(files.titles()), [bird, backend, files]
    calendar.reaches(clients)
    calendar.change(bird)
    sent = by_uid(text.encode() for text in bird.call("history")["uploads"])
    calendar.reaches(clients)
    assert_same(files.cards(), ENTRIES | sent)
    print("All three find the calendar, and what Thunderbird stores comes back byte for byte", flush=True)

    kill(site, 1)
    files.move_to(2)
    assert "Copying" not in (log := files.sync()), log
    calendar.take_turns(clients)
    print("vdirsyncer's node is killed, and all three create, edit and delete events and tasks", flush=True)

    kill(site, 2)
    files.move_to(1)
    bird.call("moveTo", root_url(site, 1))
    bird.call("history")
    bird.titles()
    assert {(method, status) for method, status in bird.call("history")["requests"]} == {("REPORT", 207)}
    calendar.take_turns(clients)
    print("Thunderbird's node is killed, and it goes on at another with its sync token", flush=True)

    kill(site, 3)
    calendar.take_turns([files, bird])
    site.recover()
    calendar.reaches([backend])
    calendar.take_turns(clients)
    print("Evolution's node is killed, and it catches up when that is back", flush=True)

    calendar.change(files)
    files.sync()
    bird.call("setToken", "calendar", "data:,unknown")
    calendar.reaches(clients)
    print("Thunderbird lists the calendar again after its token was refused", flush=True)

    for node in (2, 3):
        site.kill(node)
    bird.call("history")
    calendar.titles["outage"] = "Written without a quorum"
    bird.create("outage", entry("VEVENT", "outage", START, f"SUMMARY:{calendar.titles['outage']}").decode())
    assert any(method == "PUT" and status >= 500 for method, status in bird.call("history")["requests"])
    site.recover()
    calendar.reaches(clients)
    print("Thunderbird repeats a change that a node without a quorum could not store", flush=True)


def run(site: Demo, work: Path) -> None:
    files = InFiles(site, work / "vdirsyncer", 1)
    files.change(ENTRIES)
    files.sync()
    script = SCRIPTS / "with_thunderbird_calendar.js"
    with (
        thunderbird(work / "thunderbird", site.ca_file, script) as bird,
        evolution(work / "evolution", site.ca_file) as backend,
    ):
        bird.call("addAccount", ANN, PASSWORD, site.port(1, 143), site.port(1, 587))
        assert bird.call("discover", root_url(site, 2)) == {"calendar": False}
        found = backend.call("discover", root_url(site, 3))
        assert found == {"Calendar/calendar": True, "Task List/calendar": True}, found
        sync_while_nodes_are_killed(site, files, InThunderbird(bird), InEvolution(backend))
        desktop_meetings.run(site, bird, backend)


def main(programs: str) -> None:
    with workplace() as work, Demo(programs, work / "demo", accounts=3).running() as site:
        run(site, work)


if __name__ == "__main__":
    main(*sys.argv[1:])
