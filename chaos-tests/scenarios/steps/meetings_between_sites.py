"""An organizer and two attendees at another site change meetings by CalDAV. After each step their copies must agree."""

import copy
import datetime
import time
from collections.abc import Callable
from zoneinfo import ZoneInfo

import icalendar
import recurring_ical_events
from caldav.calendarobjectresource import CalendarObjectResource
from caldav.davclient import DAVClient

from rig.wait import until

BERLIN = ZoneInfo("Europe/Berlin")
HOUR, DAY, WEEK = datetime.timedelta(hours=1), datetime.timedelta(days=1), datetime.timedelta(weeks=1)
# The clocks change during the series. Neither server sends mail about the past, and Cyrus ends in 2038.
START = datetime.datetime(datetime.date.today().year + 1, 3, 10, 9, tzinfo=BERLIN)
TITLE = "Tea with Zoë; 山田, and a title that is so long that its line has to be folded 🙂"
STARTS = [START + number * WEEK for number in range(5)]

Start = datetime.datetime | datetime.date
# The title and one attendee's answer, by the start of each instance.
View = dict[Start, tuple[str, str]]


def attendees_of(event: icalendar.Event) -> dict[str, icalendar.vCalAddress]:
    return {attendee.email.lower(): attendee for attendee in event.attendees}


def series_of(calendar: icalendar.Calendar) -> icalendar.Event:
    return next(event for event in calendar.events if "RECURRENCE-ID" not in event)


def override_of(calendar: icalendar.Calendar, start: Start) -> icalendar.Event:
    return next(event for event in calendar.events if event.RECURRENCE_ID == start)


def set_start(event: icalendar.Event, start: Start) -> None:
    event.DTSTART, event.DTEND = start, start + (HOUR if isinstance(start, datetime.datetime) else DAY)


def add_override(calendar: icalendar.Calendar, start: Start) -> icalendar.Event:
    event = copy.deepcopy(series_of(calendar))
    for name in ("RRULE", "EXDATE"):
        event.pop(name, None)
    event.add("RECURRENCE-ID", start)
    set_start(event, start)
    calendar.add_component(event)
    return event


class Person:
    """A CalDAV client of the default calendar. It leaves all mail to its server."""

    def __init__(self, client: DAVClient, address: str) -> None:
        self.client, self.address = client, address
        [self.calendar] = client.principal().calendars()

    def copy(self, uid: str) -> CalendarObjectResource | None:
        found = [event for event in self.calendar.events() if event.id == uid]
        assert len(found) <= 1, f"{self.address} has {uid} twice"
        return found[0] if found else None

    def view(self, uid: str, attendee: "Person") -> View:
        """The instances to which `attendee` is invited, and which are neither cancelled nor declined."""
        stored = self.copy(uid)
        events = recurring_ical_events.of(stored.icalendar_instance).all() if stored else []
        view = {}
        for event in events:
            line = attendees_of(event).get(attendee.address)
            answer = line.params.get("PARTSTAT", "NEEDS-ACTION") if line else "DECLINED"
            if answer != "DECLINED" and event.get("STATUS") != "CANCELLED":
                view[event.start] = (str(event["SUMMARY"]), answer)
        return view

    def put(self, url: str, calendar: icalendar.Calendar, condition: dict[str, str]) -> None:
        headers = {"Content-Type": "text/calendar; charset=utf-8", **condition}
        response = self.client.put(url, calendar.to_ical(), headers)
        assert response.status in (201, 204), (response.status, response.raw)

    def create(self, calendar: icalendar.Calendar) -> None:
        self.put(f"{self.calendar.url}{series_of(calendar).uid}.ics", calendar, {"If-None-Match": "*"})

    def edit(self, uid: str, change: Callable[[icalendar.Calendar], object]) -> None:
        url = str(self.copy(uid).url)
        response = self.client.request(url)
        calendar = icalendar.Calendar.from_ical(response.raw)
        change(calendar)
        self.put(url, calendar, {"If-Schedule-Tag-Match": response.headers["Schedule-Tag"]})

    def answer_in(self, event: icalendar.Event, answer: str) -> None:
        attendees_of(event)[self.address].params["PARTSTAT"] = answer

    def answer(self, uid: str, answer: str) -> None:
        self.edit(uid, lambda calendar: [self.answer_in(event, answer) for event in calendar.events])


def invite(event: icalendar.Event, person: Person) -> None:
    event.add("ATTENDEE", f"mailto:{person.address}", {"CN": "Müller, A.", "PARTSTAT": "NEEDS-ACTION", "RSVP": "TRUE"})


def meeting(uid: str, organizer: Person, attendees: list[Person], start: Start = START) -> icalendar.Calendar:
    event = icalendar.Event.new(uid=uid, summary=TITLE, sequence=0, organizer=f"mailto:{organizer.address}")
    set_start(event, start)
    event.add("ATTENDEE", f"mailto:{organizer.address}", {"PARTSTAT": "ACCEPTED"})
    for person in attendees:
        invite(event, person)
    calendar = icalendar.Calendar({"VERSION": "2.0", "PRODID": "-//Holdfast//Test//EN"})
    calendar.add_component(event)
    calendar.add_missing_timezones(first_date=START.date() - 60 * WEEK, last_date=START.date() + 60 * WEEK)
    return calendar


def weekly_meeting(uid: str, organizer: Person, attendee: Person) -> icalendar.Calendar:
    calendar = meeting(uid, organizer, [attendee])
    # With COUNT, Cyrus 3.6 drops answers for single instances.
    series_of(calendar).add("RRULE", {"FREQ": "WEEKLY", "UNTIL": STARTS[-1].astimezone(datetime.UTC)})
    return calendar


class Meeting:
    """`carry_mail` moves the mail that is waiting between the sites."""

    def __init__(self, uid: str, organizer: Person, carry_mail: Callable[[], None]) -> None:
        self.uid, self.organizer, self.carry_mail = uid, organizer, carry_mail

    def change(self, change: Callable[[icalendar.Calendar], object]) -> None:
        """Like a client, the organizer raises SEQUENCE with a change."""

        def with_sequence(calendar: icalendar.Calendar) -> None:
            change(calendar)
            for event in calendar.events:
                event.sequence += 1

        # Cyrus may have sent this SEQUENCE already, and DTSTAMP counts only seconds.
        time.sleep(1)
        self.organizer.edit(self.uid, with_sequence)

    def expect(self, step: str, attendee: Person, view: View) -> None:
        """Waits until the organizer and the attendee both have this view."""

        def views() -> list[View]:
            self.carry_mail()
            return [person.view(self.uid, attendee) for person in (self.organizer, attendee)]

        try:
            until(f"{self.uid}: {step}", lambda: views() == [view, view])
        except AssertionError:
            for person in (self.organizer, attendee):
                print(f"The copy of {person.address}:", getattr(person.copy(self.uid), "data", None), sep="\n")
            raise
        print(f"  {self.uid}: {step}", flush=True)


def single_meeting(it: Meeting, first: Person, second: Person) -> None:
    it.organizer.create(meeting(it.uid, it.organizer, [first]))
    it.expect("invited", first, {START: (TITLE, "NEEDS-ACTION")})
    first.answer(it.uid, "ACCEPTED")
    it.expect("accepted", first, {START: (TITLE, "ACCEPTED")})
    it.organizer.edit(it.uid, lambda calendar: series_of(calendar).update(SUMMARY="Coffee"))
    it.expect("a new title keeps the answer", first, {START: ("Coffee", "ACCEPTED")})
    later = START + DAY

    def move(calendar: icalendar.Calendar) -> None:
        set_start(series_of(calendar), later)
        # Cyrus resets the answer only in its mail, and not in the organizer's copy.
        first.answer_in(series_of(calendar), "NEEDS-ACTION")

    it.change(move)
    it.expect("a new time asks again", first, {later: ("Coffee", "NEEDS-ACTION")})
    first.answer(it.uid, "TENTATIVE")
    it.expect("tentative", first, {later: ("Coffee", "TENTATIVE")})

    it.organizer.edit(it.uid, lambda calendar: invite(series_of(calendar), second))
    it.expect("a second attendee", second, {later: ("Coffee", "NEEDS-ACTION")})
    second.answer(it.uid, "ACCEPTED")
    it.expect("the second accepts", second, {later: ("Coffee", "ACCEPTED")})
    it.change(lambda calendar: series_of(calendar)["ATTENDEE"].remove(f"mailto:{first.address}"))
    it.expect("the first is removed", first, {})
    it.expect("the second stays", second, {later: ("Coffee", "ACCEPTED")})
    it.organizer.copy(it.uid).delete()
    it.expect("cancelled", second, {})


def whole_day(it: Meeting, first: Person, second: Person) -> None:
    day = START.date()
    it.organizer.create(meeting(it.uid, it.organizer, [first, second], day))
    for person in (first, second):
        it.expect("invited", person, {day: (TITLE, "NEEDS-ACTION")})
    first.answer(it.uid, "DECLINED")
    it.expect("declined", first, {})
    second.copy(it.uid).delete()
    it.expect("deleting declines", second, {})
    first.answer(it.uid, "ACCEPTED")
    it.expect("accepted after all", first, {day: (TITLE, "ACCEPTED")})
    it.organizer.copy(it.uid).delete()
    it.expect("cancelled without an earlier change", first, {})


def series(it: Meeting, first: Person, _second: Person) -> None:
    it.organizer.create(weekly_meeting(it.uid, it.organizer, first))
    it.expect("invited", first, dict.fromkeys(STARTS, (TITLE, "NEEDS-ACTION")))
    first.answer(it.uid, "ACCEPTED")
    view = dict.fromkeys(STARTS, (TITLE, "ACCEPTED"))
    it.expect("accepted", first, view)

    first.edit(it.uid, lambda calendar: first.answer_in(add_override(calendar, STARTS[1]), "TENTATIVE"))
    view[STARTS[1]] = (TITLE, "TENTATIVE")
    it.expect("another answer for one instance", first, view)
    first.edit(it.uid, lambda calendar: series_of(calendar).add("EXDATE", STARTS[2]))
    del view[STARTS[2]]
    it.expect("deleting one instance declines it", first, view)

    moved = STARTS[3] + 2 * HOUR
    it.organizer.edit(it.uid, lambda calendar: set_start(add_override(calendar, STARTS[3]), moved))
    del view[STARTS[3]]
    view[moved] = (TITLE, "NEEDS-ACTION")
    it.expect("one instance is moved", first, view)
    first.edit(it.uid, lambda calendar: first.answer_in(override_of(calendar, STARTS[3]), "ACCEPTED"))
    view[moved] = (TITLE, "ACCEPTED")
    it.expect("the moved instance is accepted", first, view)
    it.change(lambda calendar: series_of(calendar).add("EXDATE", STARTS[4]))
    del view[STARTS[4]]
    it.expect("one instance is cancelled", first, view)
    it.organizer.copy(it.uid).delete()
    it.expect("cancelled", first, {})


def guest_at_one_instance(it: Meeting, first: Person, guest: Person) -> None:
    it.organizer.create(weekly_meeting(it.uid, it.organizer, first))
    view = dict.fromkeys(STARTS, (TITLE, "NEEDS-ACTION"))
    it.expect("invited", first, view)
    start = STARTS[3]
    it.organizer.edit(it.uid, lambda calendar: invite(add_override(calendar, start), guest))
    it.expect("the guest is invited", guest, {start: (TITLE, "NEEDS-ACTION")})
    guest.answer(it.uid, "ACCEPTED")
    it.expect("the guest accepts", guest, {start: (TITLE, "ACCEPTED")})
    it.organizer.edit(it.uid, lambda calendar: override_of(calendar, start).update(SUMMARY="Coffee"))
    it.expect("the instance has a new title", guest, {start: ("Coffee", "ACCEPTED")})
    it.expect("so it has in the series", first, view | {start: ("Coffee", "NEEDS-ACTION")})
    it.change(lambda calendar: [event.update(STATUS="CANCELLED") for event in calendar.events])
    for person in (first, guest):
        it.expect("marked as cancelled", person, {})


STORIES = [single_meeting, whole_day, series, guest_at_one_instance]


def exchange(name: str, organizer: Person, attendees: list[Person], carry_mail: Callable[[], None]) -> None:
    for story in STORIES:
        story(Meeting(f"{name}-{story.__name__}", organizer, carry_mail), *attendees)
