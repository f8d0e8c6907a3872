"""firings.py N prints N random jobs with calendars and their firings in 2023 and 2024, by dateutil: a JSON object a line."""
import json
import random
import sys
from datetime import date, datetime, timedelta

from dateutil import tz
from dateutil.rrule import DAILY, MONTHLY, WEEKLY, rrule, weekdays

ZONES = ("Europe/Berlin America/New_York Australia/Lord_Howe America/Santiago Asia/Kolkata Pacific/Chatham Africa/Cairo "
         "America/Havana Europe/London UTC").split()
NAMES = "MON TUE WED THU FRI SAT SUN".split()
START, END = datetime(2022, 10, 5), datetime(2025, 3, 1)
pick = random.Random(1)


def some_day():
    return date(2023, 1, 1) + timedelta(pick.randrange(730))


def days():
    """The three last fields of a schedule, every_weeks, and the days that they mean."""
    def rule(frequency, **by):
        return rrule(frequency, START, until=END, **by)

    def nearest(day):
        month = rrule(DAILY, day.replace(day=1), count=23, byweekday=range(5))
        return min((other for other in month if other.month == day.month), key=lambda other: abs(other - day))

    w, n, d = pick.randrange(7), pick.randint(1, 5), pick.choice([1, 15, 30, 31])
    return pick.choice([
        ("* * *", 1, rule(DAILY)),
        ("* * 7", 1, rule(WEEKLY, byweekday=6)),
        ("* * FRI-SUN", n, rule(WEEKLY, interval=n, byweekday=(4, 5, 6))),
        ("L * *", 1, rule(MONTHLY, bymonthday=-1)),
        (f"1,L-{n} * ?", 1, rule(MONTHLY, bymonthday=(1, -1 - n))),
        ("LW * *", 1, rule(MONTHLY, byweekday=range(5), bysetpos=-1)),
        (f"{d}W * *", 1, map(nearest, rule(MONTHLY, bymonthday=d))),
        (f"? * {NAMES[w]}#{n}", 1, rule(MONTHLY, byweekday=weekdays[w](n))),
        (f"* * {NAMES[w]}L", 1, rule(MONTHLY, byweekday=weekdays[w](-1))),
    ])


def calendar(closed):
    day, other = some_day(), some_day()
    return {"timezone": pick.choice(["", "", pick.choice(ZONES)]), "weekdays": pick.sample(NAMES, closed),
            "days": ["12-25", "02-29"] + [str(some_day()) for _ in range(40)], "work": [str(some_day()) for _ in range(20)],
            "ranges": [{"from": str(day), "to": str(day + timedelta(12))},
                       {"from": f"{other}T12:00", "to": f"{other + timedelta(3)}T02:15"}]}


def instant(local, zone):
    while not tz.datetime_exists(local, zone):
        local += timedelta(minutes=1)
    return local.replace(tzinfo=zone)


def free(at, calendars):
    verdicts = []
    for field, one in calendars.items():
        seen = at.astimezone(tz.gettz(one["timezone"])) if one["timezone"] else at
        day, (dates, times) = str(seen.date()), one["ranges"]
        if day in one["work"]:
            return True
        listed = (day in one["days"] or day[5:] in one["days"] or NAMES[seen.weekday()] in one["weekdays"]
                  or dates["from"] <= day <= dates["to"] or times["from"] <= seen.isoformat()[:16] < times["to"])
        verdicts.append(listed == (field == "only"))
    return all(verdicts)


for number in range(int(sys.argv[1])):
    name = ZONES[number % len(ZONES)]
    zone = tz.gettz(name)
    fields, weeks, dates = days()
    hours, minute = pick.sample([0, 1, 2, 3, 14, 23], pick.randint(1, 2)), pick.choice([0, 15, 50])
    move = pick.choice(["skip", "before", "after"])
    calendars = {"exclude": calendar(pick.randint(0, 2)), **({"only": calendar(5)} if number % 3 == 0 else {})}
    firings = set()
    for local in (day.replace(hour=hour, minute=minute) for day in dates for hour in hours):
        while move != "skip" and not free(instant(local, zone), calendars):
            local += timedelta(1 if move == "after" else -1)
        at = instant(local, zone)
        if at.astimezone(tz.UTC).year in (2023, 2024) and free(at, calendars):
            firings.add(int(at.timestamp()))
    job = {"name": "a", "schedule": f"0 {minute} {','.join(map(str, hours))} {fields}", "timezone": name, "on_excluded": move,
           "every_weeks": weeks, "starts_at": instant(START, zone).isoformat(), **{field: [field] for field in calendars}}
    print(json.dumps({"job": job, "calendars": calendars, "firings": sorted(firings)}))
