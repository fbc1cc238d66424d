"""What a range query over a month costs: computed, with the results that were kept, and when its range has moved on.

    make bench NAME=months    # 20 minutes
    Benchmarks/Serving/run months --days 2

A sample every 30 s for each series. The queries wait until the blocks are merged, and each answer is checked.
"""

import argparse
import json
import math
import statistics
import time
import urllib.parse
import urllib.request

from counters import INTERVAL, SPEEDS, scrape
from server import Server

# Scrapes in one request.
TOGETHER = 120
HOUR = 3600
DAY = 24 * HOUR


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--days", type=int, default=30)
    parser.add_argument("--series", type=int, default=20_000)
    options = parser.parse_args()
    # Late in a day, when a refreshed dashboard has the most to compute.
    end = int(time.time()) // DAY * DAY - DAY - 2 * HOUR
    start = end - options.days * DAY
    arguments = ["--limits-max-series", "0", "--compactor-interval", "10s"]
    with Server([*arguments, "--telemetry-self-monitoring-interval", "0"]) as server:
        for day in range(options.days):
            print(f"day {day + 1}", flush=True)
            # Scrapes are numbered every 15 s.
            for first in range(day * DAY // 15, (day + 1) * DAY // 15, 2 * TOGETHER):
                scrape(server, options.series, range(first, first + 2 * TOGETHER, 2), start * 1000)
        print(f"flush (once): {server.client().request('/ingester/flush', b''):.0f} s", flush=True)
        wait_for_merges(server)
        for selector, operations in (('{operation=~"operation-0[01]"}', 2), ("", 20)):
            growth = sum(number % SPEEDS + 1 for number in range(options.series) if number % 20 < operations)
            query = f"sum by (service) (rate(requests_total{selector}[5m]))"
            measure(server, query, start, end, rate=growth * 1000 / INTERVAL)


def measure(server: Server, query: str, start: int, end: int, rate: float) -> None:
    """Prints what a query takes with a step of an hour; all its values must be near the rate."""

    def ask(earlier: int = 0, **more: int) -> float:
        parameters = {"query": query, "start": start - earlier, "end": end - earlier, "step": HOUR} | more
        client = server.client()
        seconds = client.request("/prometheus/api/v1/query_range?" + urllib.parse.urlencode(parameters))
        values = [float(value) for one in json.loads(client.answer)["data"]["result"] for _, value in one["values"]]
        if sum(math.isclose(value, rate, rel_tol=0.02) for value in values) != (end - earlier - start) // HOUR:
            raise RuntimeError(f"{query} should be about {rate} at each step: {client.answer[:300]!r}")
        return seconds

    fresh, *computed = (ask(nocache=1) for _ in range(8))
    # As a dashboard that is shown again each hour.
    ask(earlier=5 * HOUR)
    moved = statistics.median(ask(earlier=hours * HOUR) for hours in reversed(range(5)))
    kept = (ask() for _ in range(3))
    print(
        f"{query}: first (once) {fresh:.2f} s; medians: computed again {statistics.median(computed):.2f} s,"
        f" moved on by an hour {moved * 1000:.0f} ms, kept {statistics.median(kept) * 1000:.0f} ms",
        flush=True,
    )


def wait_for_merges(server: Server) -> None:
    """Returns when the compactor has looked several times and found nothing to merge."""
    idle = 0
    while idle < 6:
        time.sleep(5)
        with urllib.request.urlopen(f"http://127.0.0.1:{server.port}/metrics") as response:
            idle = idle + 1 if b"\nengram_compactor_queue_days 0\n" in response.read() else 0


if __name__ == "__main__":
    main()
