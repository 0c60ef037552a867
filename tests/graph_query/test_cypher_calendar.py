"""Dates and zones against Python's calendar and the system's zone database."""

import datetime
import random
import zoneinfo

import pytest

# The node reads these rules. A Python that is not Debian's may bring those of another release.
zoneinfo.reset_tzpath(["/usr/share/zoneinfo"])


def test_dates_have_pythons_components(graph):
    rng = random.Random(1)
    days = [datetime.date.fromordinal(rng.randrange(400, 3_650_000)) for _ in range(500)]
    days += [datetime.date(year, 12, 27) + datetime.timedelta(i) for year in range(1996, 2028) for i in range(10)]
    rows = graph.rows(
        "UNWIND $texts AS text WITH date(text) AS d RETURN d, d.weekYear, d.week, d.dayOfWeek, d.ordinalDay, "
        "duration.inDays(date('0001-01-01'), d).days + 1, "
        "date({year: d.weekYear, week: d.week, dayOfWeek: d.dayOfWeek})",
        texts=[day.isoformat() for day in days],
    )
    assert rows == [
        [d.isoformat(), *d.isocalendar(), d.timetuple().tm_yday, d.toordinal(), d.isoformat()] for d in days
    ]


@pytest.mark.parametrize(
    ("name", "day"),
    [
        ("Europe/Berlin", "2021-03-28"),
        ("Europe/Berlin", "2021-10-31"),
        ("America/St_Johns", "2015-11-01"),
        ("Australia/Lord_Howe", "2019-10-06"),
        ("Australia/Lord_Howe", "2019-04-07"),
        ("Pacific/Apia", "2011-12-30"),
    ],
)
def test_local_times_around_a_change_of_offset(graph, name, day):
    zone = zoneinfo.ZoneInfo(name)
    start = datetime.datetime.fromisoformat(day).replace(tzinfo=zone)
    times = [start + datetime.timedelta(minutes=15 * i) for i in range(-100, 120)]
    rows = graph.rows(
        "UNWIND $texts AS text WITH datetime(text) AS t "
        "RETURN t.epochSeconds, datetime({epochSeconds: t.epochSeconds, timezone: t.timezone}).offsetSeconds",
        texts=[f"{time:%Y-%m-%dT%H:%M}[{name}]" for time in times],
    )
    instants = [int(time.timestamp()) for time in times]
    assert rows == [[i, datetime.datetime.fromtimestamp(i, zone).utcoffset().total_seconds()] for i in instants]
    assert len({offset for _, offset in rows}) == 2


def test_the_duration_between_two_datetimes_leads_from_one_to_the_other(graph):
    rng = random.Random(2)
    pairs = [[rng.randrange(-(10**12), 2 * 10**12) for _ in range(2)] for _ in range(300)]
    rows = graph.rows(
        "UNWIND $pairs AS pair WITH [ms IN pair | datetime({epochMillis: ms, timezone: 'America/New_York'})] AS t "
        "RETURN (t[0] + duration(toString(duration.between(t[0], t[1])))).epochMillis, "
        "duration.inSeconds(t[0], t[1]).milliseconds",
        pairs=pairs,
    )
    assert rows == [[end, end - start] for start, end in pairs]


def test_every_zone_has_the_systems_offsets(graph):
    names = sorted(zoneinfo.available_timezones() - {"localtime", "Factory"})
    for month in (1, 7):
        noon = datetime.datetime(2026, month, 15, 12)
        found = graph.value(
            "RETURN [name IN $names | datetime($at + '[' + name + ']').offsetSeconds]", names=names, at=noon.isoformat()
        )
        expected = [zoneinfo.ZoneInfo(name).utcoffset(noon).total_seconds() for name in names]
        assert dict(zip(names, found, strict=True)) == dict(zip(names, expected, strict=True))
