"""What the scenarios of invitations share: a meeting to which people are invited while leaders are killed."""

import base64
import concurrent.futures
import http.client
import re
import ssl
from collections.abc import Callable, Iterable
from xml.etree import ElementTree

from rig.demo import ANN, PASSWORD, Demo
from rig.wait import until

UID = "lab-meeting"
CALDAV = "urn:ietf:params:xml:ns:caldav"
QUERY = f"""<calendar-query xmlns="{CALDAV}" xmlns:D="DAV:"><D:prop><D:getetag/><calendar-data/></D:prop>
<filter><comp-filter name="VCALENDAR"><comp-filter name="VEVENT"><prop-filter name="UID">
<text-match>{{uid}}</text-match></prop-filter></comp-filter></comp-filter></filter></calendar-query>"""
ANSWERS = ("ACCEPTED", "TENTATIVE", "DECLINED")
CLIENTS = 4


def meeting(attendees: Iterable[str], uid: str = UID, organizer: str = ANN) -> str:
    lines = ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//test//EN", "BEGIN:VEVENT", f"UID:{uid}"]
    lines += ["DTSTAMP:20260101T000000Z", "DTSTART:20700303T090000Z", "DURATION:PT1H", "SUMMARY:Lab meeting"]
    lines += [f"ORGANIZER:mailto:{organizer}"]
    lines += [f"ATTENDEE;PARTSTAT=NEEDS-ACTION;RSVP=TRUE:mailto:{address}" for address in attendees]
    return "\r\n".join([*lines, "END:VEVENT", "END:VCALENDAR", ""])


def answers_in(lines: list[str]) -> dict[str, str]:
    """The PARTSTAT of each attendee."""
    attendees = (line for line in lines if line.startswith("ATTENDEE"))
    return {line.rsplit(":", 1)[1]: re.findall(r"PARTSTAT=([A-Z-]+)", line)[0] for line in attendees}


class Person:
    """A CalDAV client that uses any running node, and repeats a request until it has a definite answer."""

    def __init__(self, demo: Demo, address: str, uid: str = UID) -> None:
        self.demo, self.address, self.uid = demo, address, uid
        self.calendar = f"/dav/calendars/{address}/calendar/"
        self.tls = ssl.create_default_context(cafile=demo.ca_file)

    def request(self, method: str, path: str, body: str, headers: dict[str, str]) -> tuple[int, bytes]:
        login = "Basic " + base64.b64encode(f"{self.address}:{PASSWORD}".encode()).decode()

        def attempt() -> tuple[int, bytes] | None:
            nodes = [node for node in self.demo.nodes if node not in self.demo.killed]
            port = self.demo.port(nodes[sum(self.address.encode()) % len(nodes)], 443)
            connection = http.client.HTTPSConnection("localhost", port, context=self.tls, timeout=60)
            try:
                connection.request(method, path, body.encode(), {"Authorization": login, **headers})
                response = connection.getresponse()
                return None if response.status in (429, 500, 503) else (response.status, response.read())
            except (OSError, http.client.HTTPException):
                return None
            finally:
                connection.close()

        return until(f"{method} {path} is answered", attempt)

    def copy(self) -> tuple[str, str, list[str]] | None:
        """The path, the ETag and the unfolded lines of the meeting, or `None`."""
        query = QUERY.format(uid=self.uid)
        status, body = self.request("REPORT", self.calendar, query, {"Content-Type": "application/xml", "Depth": "1"})
        assert status == 207, (status, body)
        found = ElementTree.fromstring(body).findall("{DAV:}response")
        assert len(found) <= 1, f"{self.address} has the meeting twice"
        if not found:
            return None
        lines = re.sub(r"\r?\n[ \t]", "", found[0].findtext(f".//{{{CALDAV}}}calendar-data")).splitlines()
        return found[0].findtext("{DAV:}href"), found[0].findtext(".//{DAV:}getetag"), lines

    def lines(self) -> list[str]:
        return (self.copy() or (None, None, []))[2]

    def put(self, path: str, text: str, condition: dict[str, str]) -> bool:
        """Returns false if the condition does not hold, which may be the effect of an earlier attempt."""
        status, body = self.request("PUT", path, text, {"Content-Type": "text/calendar", **condition})
        assert status in (201, 204, 412), (status, body)
        return status != 412

    def edit(self, change: Callable[[str], str]) -> None:
        """Passes each line of the meeting through `change`."""

        def attempt() -> bool:
            path, tag, lines = until(f"{self.address} has the meeting", self.copy)
            return self.put(path, "".join(f"{change(line)}\r\n" for line in lines), {"If-Match": tag})

        until(f"{self.address} has changed the meeting", attempt)

    def answer(self, status: str) -> None:
        def change(line: str) -> str:
            is_own = line.startswith("ATTENDEE") and line.endswith(f":{self.address}")
            return re.sub(r"PARTSTAT=[A-Z-]+", f"PARTSTAT={status}", line) if is_own else line

        self.edit(change)


def mails_about_the_meeting(demo: Demo, address: str) -> int:
    node = min(set(demo.nodes) - demo.killed)
    return sum(b"text/calendar" in mail and b"Lab meeting" in mail for mail in demo.inbox(node, address))


def all_copies_agree(demo: Demo, invited: int, kills: int) -> None:
    """Invites people, lets them answer, and renames the meeting. The first `kills` of these steps kill a leader."""
    organizer = Person(demo, ANN)
    people = [Person(demo, f"user{number}@demo.test") for number in range(2, 2 + invited)]
    expected = {person.address: ANSWERS[index % len(ANSWERS)] for index, person in enumerate(people)}

    def with_kill(step: int, action: Callable[[], object]) -> None:
        """Kills the leader of the organizer's group after `action`, while its messages are on their way."""
        if step >= kills:
            action()
            return
        demo.recover()
        leader = demo.leader_of(ANN)
        action()
        demo.kill(leader)

    def each(action: Callable[[Person], None], among: list[Person]) -> None:
        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            list(pool.map(action, among))

    def answer(person: Person) -> None:
        person.answer(expected[person.address])

    def has_new_title(person: Person) -> None:
        until(f"{person.address} has the new title", lambda: "SUMMARY:Lab meeting in room 4" in person.lines())
        assert answers_in(person.lines()) == expected, person.address
        assert mails_about_the_meeting(demo, person.address) == 2, person.address

    def rename(line: str) -> str:
        return "SUMMARY:Lab meeting in room 4" if line.startswith("SUMMARY") else line

    with_kill(0, lambda: organizer.put(f"{organizer.calendar}meeting.ics", meeting(expected), {"If-None-Match": "*"}))
    with_kill(1, lambda: each(answer, people[: invited // 2]))
    each(answer, people[invited // 2 :])
    until("the organizer has all answers", lambda: answers_in(organizer.lines()) == expected)
    assert mails_about_the_meeting(demo, ANN) == invited
    with_kill(2, lambda: organizer.edit(rename))
    each(has_new_title, people)
