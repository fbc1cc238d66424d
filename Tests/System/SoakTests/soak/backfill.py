"""Writes past days for a second tenant.

Compactors merge a window only an hour after its end, and move only finished days. No setting shortens these times, so
the samples of Prometheus alone would never reach the bucket during a run.
"""

import json
import time

import remote_write

from commands import expect, run

from . import samples
from .layout import ENGRAM, POSTGRES, PROCESSES, WORK

TENANT = "backfill"
DAY = 86_400
SERIES_COUNT = 100


class Backfill:
    def __init__(self) -> None:
        # The start of each written day, in seconds.
        self.days: list[int] = []

    def write_day(self) -> None:
        day = self.days[-1] - DAY if self.days else (int(time.time()) // DAY - 3) * DAY
        write = import_day if len(self.days) % 2 else push_day
        write(day)
        self.days.append(day)


def push_day(day: int) -> None:
    """Each replica flushes its blocks, and a compactor merges them directly into the bucket."""
    parts = [remote_write.series(labels, points) for labels, points in series_of(day)]
    status = remote_write.send(f"http://{PROCESSES['distributor-2']}", parts, {"X-Scope-OrgID": TENANT})
    expect(status == 204, f"the backfill of the day at {day} got status {status}")


def import_day(day: int) -> None:
    """The import is not told of the bucket, so it stores a block in the database, which a compactor has to move."""
    path = WORK / "day.json"
    with path.open("w") as file:
        for labels, points in series_of(day):
            timestamps, values = [second * 1000 for second, _ in points], [value for _, value in points]
            print(json.dumps({"metric": labels, "values": values, "timestamps": timestamps}), file=file)
    flags = ["--tenant", TENANT, "--interleave", "--store-url", f"postgres://engram@{POSTGRES}/engram"]
    run("env", "-i", f"HOME={WORK}", f"XDG_CACHE_HOME={WORK}", ENGRAM, "import", path, *flags)


def verify_day(day: int) -> int:
    expected: set[samples.Sample] = {
        (frozenset(labels.items()), second, value.hex())
        for labels, points in series_of(day)
        for second, value in points
    }
    return samples.verify(expected, TENANT, "backfilled", day, day + DAY)


def series_of(day: int) -> list[tuple[dict[str, str], list[tuple[int, float]]]]:
    seconds = range(day, day + 240, 5)
    return [
        ({"__name__": "backfilled", "pod": f"pod-{day}-{index}"}, [(second, second / 7 + index) for second in seconds])
        for index in range(SERIES_COUNT)
    ]
