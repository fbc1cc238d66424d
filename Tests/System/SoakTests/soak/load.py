"""Drives the cluster minute by minute, and records what it uses."""

import collections
import time

from commands import say

from . import activity, backfill, resources, samples
from .client import get
from .dashboards import Dashboards
from .layout import WORK, addresses

# Prometheus sends a sample within five seconds; the rest allows for a busy machine.
DELIVERY_SECONDS = 30


class Load:
    def __init__(self) -> None:
        """Create it before Prometheus starts, so that its first minute includes the first scrape."""
        self.start = int(time.time())
        self.backfill = backfill.Backfill()
        self.dashboards = Dashboards()
        self.readings: dict[resources.Resource, list[float]] = collections.defaultdict(list)
        # The totals of the work at the start, and after each minute.
        self.work: list[dict[str, int]] = [{}]

    def run_minute(self, minute: int) -> None:
        start = self.start + 60 * minute
        self.backfill.write_day()
        for querier, seconds in zip(addresses("querier"), [(10, 20, 30), (40, 50, 60)], strict=True):
            for second in seconds:
                sleep_until(start + second)
                self.record_resources()
            self.dashboards.refresh(querier)
        # These reads race with flushes, merges and moves.
        if minute > 0:
            samples.verify_scraped(start - 60)
        for day in self.backfill.days[-3:]:
            backfill.verify_day(day)
        results = {f"results of dashboard {name}": count for name, count in self.dashboards.results.items()}
        self.work.append(activity.work() | results)

    def read_back(self, minutes: int) -> None:
        """Verifies every sample of the run, once all of them are in the database or the bucket."""
        end = self.start + 60 * minutes
        sleep_until(end + DELIVERY_SECONDS)
        for ingester in addresses("ingester"):
            get(ingester, "/ingester/flush")
        scraped = sum(map(samples.verify_scraped, range(self.start, end, 60)))
        backfilled = sum(map(backfill.verify_day, self.backfill.days))
        say(f"each querier returned all {scraped:,} scraped and {backfilled:,} backfilled samples")

    def record_resources(self) -> None:
        with (WORK / "readings.csv").open("a") as file:
            for resource, value in resources.measure().items():
                self.readings[resource].append(value)
                print(int(time.time()) - self.start, *resource, round(value, 1), sep=",", file=file)


def sleep_until(moment: float) -> None:
    time.sleep(max(0, moment - time.time()))
