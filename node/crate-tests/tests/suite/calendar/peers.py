"""Generates recurring events, and prints each with the instances that another program gives it, as a line of JSON.

Usage: peers.py recurring-ical-events|libical FIRST_SEED COUNT. Exits with 3 if that program is not installed.
peers.rs lists where the programs depart from RFC 5545, and how the cases avoid that.
"""

import ctypes
import importlib.util
import itertools
import json
import sys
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
    """Writes the times of one event, whose form is DATE, FLOATING or ZONED."""

    def __init__(self, form: str, zone: str) -> None:
        self.form = form
        self.zone = ZoneInfo(zone if form == "ZONED" else "UTC")

    def utc(self, wall: datetime) -> datetime:
        return wall.replace(tzinfo=self.zone).astimezone(UTC).replace(tzinfo=None)

    def value(self, wall: datetime) -> str:
        """As UNTIL has it."""
        return {"DATE": wall_text(wall)[:8], "FLOATING": wall_text(wall)}.get(
            self.form, f"{wall_text(self.utc(wall))}Z"
        )

    def line(self, name: str, wall: datetime, in_utc: bool = False) -> str:
        if self.form == "ZONED" and not in_utc:
            return f"{name};TZID={self.zone.key}:{wall_text(wall)}"
        return f"{name}{';VALUE=DATE' if self.form == 'DATE' else ''}:{self.value(wall)}"

    def times(self, random: Random, start: datetime) -> list[str]:
        is_date = self.form == "DATE"
        length = random.choice([DAY, 3 * DAY] if is_date else [timedelta(minutes=it) for it in [0, 30, 90, 1500]])
        if random.random() < 0.5 and self.utc(start + length) - self.utc(start) == length:
            return [self.line("DTSTART", start), self.line("DTEND", start + length)]
        duration = f"P{length.days}D" if is_date else f"PT{int(length.total_seconds())}S"
        return [self.line("DTSTART", start), f"DURATION:{duration}"]


def add_exceptions(random: Random, clock: Clock, walls: list[datetime], items: list[list[str]]) -> None:
    """`walls` are the instances of the rule, and `items` has the series."""
    step = DAY if clock.form == "DATE" else timedelta(minutes=30)
    added = [random.choice(walls) + random.randint(1, 99) * step for _ in range(random.choice([0, 0, 1, 2]))]
    items[0] += [clock.line("RDATE", wall) for wall in added]
    walls = sorted({*walls, *added})
    names = [name for wall in walls for name in {wall, clock.utc(wall)}]
    distinct = [wall for wall in walls if names.count(wall) == 1 and names.count(clock.utc(wall)) == 1]
    # Where two instances have one instant, an override of the following ones would not say which of them it moves.
    may_have_range = len({clock.utc(wall) for wall in walls}) == len(walls)
    for wall in random.sample(distinct, min(len(distinct), random.randint(0, 4))):
        kind = random.choice(
            ["EXDATE", "EXDATE", "RECURRENCE-ID", "RECURRENCE-ID", "RECURRENCE-ID;RANGE=THISANDFUTURE"]
        )
        if kind == "EXDATE":
            items[0].append(clock.line(kind, wall, in_utc=random.random() < 0.3))
        elif kind == "RECURRENCE-ID" or may_have_range:
            name = clock.line(kind, wall, in_utc=kind == "RECURRENCE-ID" and random.random() < 0.3)
            items.append([name, *clock.times(random, wall + random.randint(-60, 60) * step)])


def case_of_python(random: Random) -> dict[str, Any]:
    import icalendar
    import recurring_ical_events
    from dateutil.rrule import rrulestr

    zone = random.choice(ZONES)
    change = random.choice(days_of_change(zone, random.randint(2008, 2018)))
    frequency = random.choice([*REACH, "MONTHLY", "WEEKLY", "WEEKLY", "DAILY"])
    clock = Clock(random.choice(["ZONED"] * 6 + ["FLOATING"] + ["DATE"] * (frequency not in INTERVALS)), zone)
    reach = REACH[frequency]
    start = random_start(random, change, reach)
    if clock.form == "DATE":
        start = start.replace(hour=0, minute=0)
    rule = random_rule(random, frequency, start, clock.form != "DATE")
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
    items = [[*clock.times(random, start), f"RRULE:{rule_text(rule)}"]]
    add_exceptions(random, clock, walls[:200], items)

    text = calendar_text(items)
    window = [seconds(change - random.randint(0, reach) * DAY), seconds(end)]
    series = recurring_ical_events.of(icalendar.Calendar.from_ical(text))
    instances = {}
    for event in series.between(change.date() - (reach + 3) * DAY, end.date() + 3 * DAY):
        begins, ends = event["DTSTART"].dt, event["DTEND"].dt
        length = int((ends - begins).total_seconds())
        if seconds(begins) < window[1] and window[0] < seconds(begins) + max(length, 1):
            instances[seconds(begins), seconds(begins) + length] = None
    return {"text": text, "window": window, "instances": sorted(instances)}


def names_a_day_twice(rule: Rule) -> bool:
    """As 31 and -1 do in January."""
    days = rule.get("BYMONTHDAY", rule.get("BYYEARDAY", []))
    lengths = [28, 29, 30, 31] if "BYMONTHDAY" in rule else [365, 366]
    return any(length + 1 + day in days for day in days for length in lengths if -length <= day < 0)


def libical_starts_a_week_early(rule: Rule, start: datetime) -> bool:
    """For a weekly rule. libical numbers the days from Sunday, whatever WKST says."""
    from_sunday = ["SU", *WEEKDAYS[:6]]
    days = [from_sunday.index(day) for day in rule.get("BYDAY", [])]
    return bool(days) and max(days) < from_sunday.index(rule["WKST"]) and min(days) < start.isoweekday() % 7


def suits_libical(rule: Rule, start: datetime) -> bool:
    frequency = rule["FREQ"]
    has_times = any(name in rule for name in ["BYHOUR", "BYMINUTE", "BYSECOND"])
    has_many_days = frequency in ["MONTHLY", "YEARLY"]
    return not (
        "BYWEEKNO" in rule
        or ("BYSETPOS" in rule and (has_times or not has_many_days))
        or (min(rule.get("BYSETPOS", [1])) < 0 and "BYDAY" not in rule and names_a_day_twice(rule))
        or (frequency == "WEEKLY" and rule["INTERVAL"] > 1 and libical_starts_a_week_early(rule, start))
        or (not has_many_days and min(rule.get("BYMONTHDAY", [1])) < 0)
        or (frequency in INTERVALS and len(rule) > 2)
    )


def case_of_libical(random: Random, library: ctypes.CDLL) -> dict[str, Any]:
    while True:
        frequency = random.choice(list(REACH))
        start = random_start(random, datetime(2010, 1, 1) + random.randint(0, 5000) * DAY, 1)
        rule = random_rule(random, frequency, start, True)
        if suits_libical(rule, start):
            break
    rule["COUNT"] = random.randint(1, 40)
    array = (ctypes.c_int64 * rule["COUNT"])()
    library.icalrecur_expand_recurrence(rule_text(rule).encode(), ctypes.c_int64(seconds(start)), len(array), array)
    window = [0, seconds(date(2100, 1, 1))]
    starts = [it for it in array if 0 < it < window[1]]
    # With BYSETPOS the start may not match, and libical then leaves it out.
    if starts and "BYSETPOS" in rule:
        start = datetime.fromtimestamp(starts[0], UTC)
    text = calendar_text([[f"DTSTART:{wall_text(start)}", f"RRULE:{rule_text(rule)}"]])
    return {"text": text, "window": window, "instances": [[it, it] for it in starts]}


def main(program: str, first_seed: str, count: str) -> None:
    library = None
    if program == "libical":
        try:
            library = ctypes.CDLL("libical.so.3")
        except OSError:
            sys.exit(3)
    elif importlib.util.find_spec("recurring_ical_events") is None:
        sys.exit(3)
    for seed in range(int(first_seed), int(first_seed) + int(count)):
        case = case_of_libical(Random(seed), library) if library else case_of_python(Random(seed))
        print(json.dumps({"seed": seed, **case}))


if __name__ == "__main__":
    main(*sys.argv[1:])
