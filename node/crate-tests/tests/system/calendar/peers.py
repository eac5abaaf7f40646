"""Generates recurring events, and prints each with the instances that another program gives it, as a line of JSON.

Usage: peers.py recurring-ical-events|libical FIRST_SEED COUNT. Exits with 3 if that program is not installed.
peers.rs lists where the programs depart from RFC 5545, and how the cases avoid that.
"""

import ctypes
import importlib.util
import itertools
import json
import sys
from collections.abc import Iterator
from ctypes import c_int, c_int64, c_void_p
from datetime import UTC, date, datetime, timedelta
from functools import cache
from random import Random
from typing import Any
from zoneinfo import ZoneInfo

# They change by an hour or half an hour, at night or at midnight, in both hemispheres.
ZONES = ["Europe/Berlin", "America/New_York", "Australia/Lord_Howe", "America/Sao_Paulo", "America/Havana"]
WEEKDAYS = ["MO", "TU", "WE", "TH", "FR", "SA", "SU"]
# For each frequency, the days that a window reaches to each side of a change of the clock.
REACH = {"YEARLY": 1500, "MONTHLY": 300, "WEEKLY": 60, "DAILY": 15, "HOURLY": 3, "MINUTELY": 1, "SECONDLY": 1}
INTERVALS = {"HOURLY": [1, 2, 5, 7], "MINUTELY": [20, 30, 45, 97], "SECONDLY": [1800, 2701]}
DAY = timedelta(days=1)
LIBICAL = "libical"

Rule = dict[str, Any]


def wall_text(time: datetime) -> str:
    return time.strftime("%Y%m%dT%H%M%S")


def seconds(time: date) -> int:
    """Dates and floating times are in UTC."""
    if not isinstance(time, datetime):
        time = datetime(time.year, time.month, time.day)
    return int((time if time.tzinfo else time.replace(tzinfo=UTC)).timestamp())


@cache
def days_of_change(zone: str, year: int) -> list[datetime]:
    noons = [datetime(year, 1, 1, 12, tzinfo=ZoneInfo(zone)) + number * DAY for number in range(365)]
    return [noon.replace(tzinfo=None) for noon in noons if noon.utcoffset() != (noon - DAY).utcoffset()]


def rule_text(rule: Rule) -> str:
    texts = {name: ",".join(map(str, value)) if isinstance(value, list) else value for name, value in rule.items()}
    return ";".join(f"{name}={text}" for name, text in texts.items())


def day_parts(random: Random, frequency: str, start: datetime) -> Rule:
    """Parts that `start` matches, so that the rule matches something."""

    def some(own: int, others: list[int]) -> list[int]:
        return sorted({own, *random.sample(others, random.randint(0, 2))})

    def numbered(number: int) -> list[str]:
        return sorted({f"{number}{WEEKDAYS[start.weekday()]}", f"{random.choice([1, 2, -1, -2])}SU"})

    months = {"BYMONTH": some(start.month, [2, 3, 4, 10, 11])}
    month_days = {"BYMONTHDAY": some(start.day, [1, 15, 29, 30, 31, -1, -7, -31])}
    weekdays = {"BYDAY": [WEEKDAYS[day] for day in some(start.weekday(), [0, 2, 4, 5, 6])]}
    in_month = {"BYDAY": numbered((start.day + 6) // 7)}
    year_day = start.timetuple().tm_yday
    choices = [{}, weekdays, months, months | weekdays]
    if frequency == "YEARLY":
        weeks = {"BYWEEKNO": some(start.isocalendar().week, [1, 13, 43, -1])}
        year_days = {"BYYEARDAY": some(year_day, [1, 60, 366, -1, -306])}
        choices += [months | month_days, months | in_month, months | month_days | weekdays]
        choices += [weeks | weekdays, year_days, {"BYDAY": numbered((year_day + 6) // 7)}]
    elif frequency == "MONTHLY":
        choices += [month_days, in_month, months | in_month, month_days | weekdays]
    elif frequency != "WEEKLY":
        choices += [month_days]
    return random.choice(choices)


def random_rule(random: Random, frequency: str, start: datetime, has_times: bool) -> Rule:
    rule = {"FREQ": frequency, "INTERVAL": random.choice(INTERVALS.get(frequency, [1, 1, 1, 2, 3]))}
    rule |= day_parts(random, frequency, start)
    for name, own, others in [("BYHOUR", start.hour, [0, 1, 2, 3, 23]), ("BYMINUTE", start.minute, [0, 15, 30])]:
        if has_times and random.random() < 0.2:
            rule[name] = sorted({own, *random.sample(others, 2)})
    if has_times and random.random() < 0.05:
        rule["BYSECOND"] = [0, 30]
    if len(rule) > 2 and random.random() < 0.2:
        rule["BYSETPOS"] = sorted({random.choice([1, -1]), random.choice([1, 2, 3, -1, -2])})
    if frequency == "WEEKLY":
        rule["WKST"] = WEEKDAYS[start.weekday()] if "BYSETPOS" in rule else random.choice(WEEKDAYS)
    return rule


def random_start(random: Random, change: datetime, reach: int) -> datetime:
    day = change - random.choice([0, 1, 7, 364, random.randint(0, 2 * reach)]) % (2 * reach + 1) * DAY
    return day.replace(hour=random.choice([0, 1, 2, 2, 3, 9, 23]), minute=random.choice([0, 15, 30]))


def calendar_text(items: list[list[str]]) -> str:
    lines = [line for item in items for line in ["BEGIN:VEVENT", "UID:a", *item, "END:VEVENT"]]
    return "\r\n".join(["BEGIN:VCALENDAR", "VERSION:2.0", *lines, "END:VCALENDAR", ""])


class Clock:
    """Writes the times of one event, whose form is DATE, FLOATING or ZONED. `written` has all their wall times."""

    def __init__(self, form: str, zone: str) -> None:
        self.form = form
        self.zone = ZoneInfo(zone if form == "ZONED" else "UTC")
        self.written: list[datetime] = []

    def suits_libical(self, wall: datetime) -> bool:
        occurs_once = self.zone.utcoffset(wall) == self.zone.utcoffset(wall.replace(fold=1))
        return occurs_once and (self.zone.key, wall.year) != ("America/Sao_Paulo", 2014)

    def utc(self, wall: datetime) -> datetime:
        return wall.replace(tzinfo=self.zone).astimezone(UTC).replace(tzinfo=None)

    def value(self, wall: datetime) -> str:
        """As UNTIL has it."""
        return {"DATE": wall_text(wall)[:8], "FLOATING": wall_text(wall)}.get(
            self.form, f"{wall_text(self.utc(wall))}Z"
        )

    def line(self, name: str, wall: datetime, in_utc: bool = False) -> str:
        self.written.append(wall)
        if self.form == "ZONED" and not in_utc:
            return f"{name};TZID={self.zone.key}:{wall_text(wall)}"
        return f"{name}{';VALUE=DATE' if self.form == 'DATE' else ''}:{self.value(wall)}"

    def times(self, random: Random, start: datetime, program: str) -> list[str]:
        is_date = self.form == "DATE"
        length = random.choice([DAY, 3 * DAY] if is_date else [timedelta(minutes=it) for it in [0, 30, 90, 1500]])
        self.written.append(start + length)
        spans_a_change = self.utc(start + length) - self.utc(start) != length
        prefers_end = random.random() < 0.5
        has_end = program == LIBICAL if spans_a_change else prefers_end
        if has_end:
            return [self.line("DTSTART", start), self.line("DTEND", start + length)]
        duration = f"P{length.days}D" if is_date else f"PT{int(length.total_seconds())}S"
        return [self.line("DTSTART", start), f"DURATION:{duration}"]


def add_exceptions(random: Random, clock: Clock, walls: list[datetime], items: list[list[str]], program: str) -> None:
    """`walls` are the instances of the rule, and `items` has the series."""
    step = DAY if clock.form == "DATE" else timedelta(minutes=30)
    added = [random.choice(walls) + random.randint(1, 99) * step for _ in range(random.choice([0, 0, 1, 2]))]
    items[0] += [clock.line("RDATE", wall, in_utc=program == LIBICAL) for wall in added]
    walls = sorted({*walls, *added})
    names = [name for wall in walls for name in {wall, clock.utc(wall)}]
    distinct = [wall for wall in walls if names.count(wall) == 1 and names.count(clock.utc(wall)) == 1]
    # Where two instances have one instant, an override of the following ones would not say which of them it moves.
    may_have_range = program != LIBICAL and len({clock.utc(wall) for wall in walls}) == len(walls)
    for wall in random.sample(distinct, min(len(distinct), random.randint(0, 4))):
        kind = random.choice(
            ["EXDATE", "EXDATE", "RECURRENCE-ID", "RECURRENCE-ID", "RECURRENCE-ID;RANGE=THISANDFUTURE"]
        )
        if kind == "EXDATE":
            items[0].append(clock.line(kind, wall, in_utc=random.random() < 0.3))
        elif kind == "RECURRENCE-ID" or may_have_range:
            name = clock.line(kind, wall, in_utc=kind == "RECURRENCE-ID" and random.random() < 0.3)
            items.append([name, *clock.times(random, wall + random.randint(-60, 60) * step, program)])


def random_event(random: Random, program: str) -> tuple[str, list[int]] | None:
    """The text of a series, and a window around a change of the clock. `None` if `program` cannot judge it."""
    from dateutil.rrule import rrulestr

    zone = random.choice(ZONES)
    changes = days_of_change(zone, random.randint(2008, 2018))
    change = random.choice(changes)
    frequency = random.choice([*REACH, "MONTHLY", "WEEKLY", "WEEKLY", "DAILY"])
    clock = Clock(random.choice(["ZONED"] * 6 + ["FLOATING"] + ["DATE"] * (frequency not in INTERVALS)), zone)
    reach = REACH[frequency]
    start = random_start(random, change, reach)
    if clock.form == "DATE":
        start = start.replace(hour=0, minute=0)
    rule = random_rule(random, frequency, start, clock.form != "DATE")
    if program == LIBICAL and (not suits_libical(rule) or (frequency in INTERVALS and clock.form == "ZONED")):
        return None
    first_match = next(iter(rrulestr(rule_text(rule), dtstart=start)))
    if frequency != "WEEKLY" and random.random() < 0.8:
        start = first_match
    end = change + reach * DAY
    matches = itertools.takewhile(lambda wall: wall < end + 70 * DAY, rrulestr(rule_text(rule), dtstart=start))
    walls = sorted({start, *itertools.islice(matches, 400)})
    ending = random.choice(["COUNT", "UNTIL", None])
    number = random.randint(1, len(walls))
    if ending == "COUNT" and start == first_match:
        rule["COUNT"] = number
        walls = walls[:number]
    elif ending == "UNTIL" and all(clock.utc(a) < clock.utc(b) for a, b in itertools.pairwise(walls)):
        rule["UNTIL"] = clock.value(walls[number - 1])
        walls = walls[:number]
    items = [[*clock.times(random, start, program), f"RRULE:{rule_text(rule)}"]]
    add_exceptions(random, clock, walls[:200], items, program)
    # A skipped time misleads libical even on a day that the rule does not match.
    times = itertools.product(changes, rule.get("BYHOUR", [start.hour]), rule.get("BYMINUTE", [start.minute]))
    passed = [*walls, *clock.written, *(day.replace(hour=hour, minute=minute) for day, hour, minute in times)]
    if program == LIBICAL and (start != first_match or not all(map(clock.suits_libical, passed))):
        return None
    return calendar_text(items), [seconds(change - random.randint(0, reach) * DAY), seconds(end)]


def names_a_day_twice(rule: Rule) -> bool:
    """As 31 and -1 do in January."""
    days = rule.get("BYMONTHDAY", rule.get("BYYEARDAY", []))
    lengths = [28, 29, 30, 31] if "BYMONTHDAY" in rule else [365, 366]
    return any(length + 1 + day in days for day in days for length in lengths if -length <= day < 0)


def libical_starts_a_week_early(rule: Rule) -> bool:
    """For a weekly rule. libical numbers the days from Sunday, whatever WKST says."""
    from_sunday = ["SU", *WEEKDAYS[:6]]
    days = [from_sunday.index(day) for day in rule.get("BYDAY", [])]
    return bool(days) and max(days) < from_sunday.index(rule["WKST"])


def suits_libical(rule: Rule) -> bool:
    frequency = rule["FREQ"]
    has_times = any(name in rule for name in ["BYHOUR", "BYMINUTE", "BYSECOND"])
    has_many_days = frequency in ["MONTHLY", "YEARLY"]
    return not (
        "BYWEEKNO" in rule
        or ("BYSETPOS" in rule and (has_times or not has_many_days))
        or (min(rule.get("BYSETPOS", [1])) < 0 and "BYDAY" not in rule and names_a_day_twice(rule))
        or (frequency == "WEEKLY" and rule["INTERVAL"] > 1 and libical_starts_a_week_early(rule))
        or (not has_many_days and min(rule.get("BYMONTHDAY", [1])) < 0)
        or (frequency in INTERVALS and len(rule) > 2)
    )


def instances_of_python(text: str, window: list[int]) -> Iterator[tuple[int, int]]:
    import icalendar
    import recurring_ical_events

    first, last = (datetime.fromtimestamp(it, UTC).date() for it in window)
    for event in recurring_ical_events.of(icalendar.Calendar.from_ical(text)).between(first - 3 * DAY, last + 3 * DAY):
        start, end = event["DTSTART"].dt, event["DTEND"].dt
        yield seconds(start), seconds(start) + int((end - start).total_seconds())


class LibicalTime(ctypes.Structure):
    """`struct icaltimetype`."""

    _fields_ = (("date_and_time", c_int * 6), ("is_date", c_int), ("is_daylight", c_int), ("zone", c_void_p))


class LibicalPointer(c_void_p):
    """ctypes would turn a plain pointer into a number."""


@cache
def libical() -> ctypes.CDLL:
    library = ctypes.CDLL("libical.so.3")
    for name in ["new_from_string", "get_first_component", "get_next_component", "get_first_property"]:
        getattr(library, f"icalcomponent_{name}").restype = LibicalPointer
    for name in ["icaltime_from_string", "icalcomponent_get_dtstart", "icalproperty_get_datetime_with_component"]:
        getattr(library, name).restype = LibicalTime
    library.icaltime_as_timet_with_zone.argtypes = [LibicalTime, c_void_p]
    library.icaltime_as_timet_with_zone.restype = c_int64
    return library


def libical_instances_of_item(item: LibicalPointer, window: list[int]) -> list[tuple[int, int]]:
    library, instances = libical(), []
    excess = 86_399 if library.icalcomponent_get_dtstart(item).is_date else 0

    @ctypes.CFUNCTYPE(None, c_void_p, ctypes.POINTER(c_int64 * 2), c_void_p)
    def add(_item: int, span: Any, _data: int) -> None:
        instances.append((span.contents[0], span.contents[1] - excess))

    first, last = (datetime.fromtimestamp(it, UTC) for it in window)
    bounds = [library.icaltime_from_string(f"{wall_text(it)}Z".encode()) for it in [first - 3 * DAY, last + 3 * DAY]]
    library.icalcomponent_foreach_recurrence(item, *bounds, add, None)
    return instances


def instances_of_libical(text: str, window: list[int]) -> list[tuple[int, int]]:
    """libical expands each item by itself, and leaves it to its caller to drop the overridden instances."""
    library, any_kind = libical(), 1
    calendar = library.icalcomponent_new_from_string(text.encode())
    instances = libical_instances_of_item(library.icalcomponent_get_first_component(calendar, any_kind), window)
    overrides = []
    while item := library.icalcomponent_get_next_component(calendar, any_kind):
        name = library.icalcomponent_get_first_property(item, library.icalproperty_string_to_kind(b"RECURRENCE-ID"))
        original = library.icalproperty_get_datetime_with_component(name, item)
        instances = [it for it in instances if it[0] != library.icaltime_as_timet_with_zone(original, original.zone)]
        overrides += libical_instances_of_item(item, window)
    library.icalcomponent_free(calendar)
    return instances + overrides


def case_of(program: str, seed: int) -> dict[str, Any]:
    random, event = Random(seed), None
    while not event:
        event = random_event(random, program)
    text, window = event
    near = (instances_of_libical if program == LIBICAL else instances_of_python)(text, window)
    instances = {(start, end) for start, end in near if start < window[1] and window[0] < max(end, start + 1)}
    return {"seed": seed, "text": text, "window": window, "instances": sorted(instances)}


def main(program: str, first_seed: str, count: str) -> None:
    # Both programs need its dateutil, which finds the instances that get exceptions.
    if importlib.util.find_spec("recurring_ical_events") is None:
        sys.exit(3)
    if program == LIBICAL:
        try:
            libical()
        except OSError:
            sys.exit(3)
    for seed in range(int(first_seed), int(first_seed) + int(count)):
        print(json.dumps(case_of(program, seed)))


if __name__ == "__main__":
    main(*sys.argv[1:])
