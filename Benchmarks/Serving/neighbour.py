"""How long small queries of one tenant take beside 100 heavy ones of another.

    make bench NAME=neighbour

Prints the times of 100 small queries alone and beside the heavy ones, and how many heavy ones end in a second with and
without the small ones. The figures are the medians of three rounds.
"""

import argparse
import statistics
import threading
import time
import urllib.parse

import medians
from server import Mesh, Server

ROUNDS = 3
HOURS = 6
INTERVAL = 30


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, default=20_000, help="series of the tenant with heavy queries")
    parser.add_argument("--heavy", type=int, default=100, help="heavy queries under way at the same time")
    parser.add_argument("--seconds", type=int, default=20, help="duration of each part")
    options = parser.parse_args()
    with Server(["--auth-mode", "header", "--telemetry-self-monitoring-interval", "0"]) as server:
        end = int(time.time()) // INTERVAL * INTERVAL
        write(server, "heavy", options.series, end)
        write(server, "small", 1000, end)
        small = path('sum by (code) (rate(requests_total{service=~"service-1.*"}[5m]))', end, 3600)
        heavy = path("sum by (pod) (rate(requests_total[5m]))", end, HOURS * 3600)
        one = statistics.median(server.client(**{"X-Scope-OrgID": "heavy"}).request(heavy) for _ in range(3))
        print(f"a heavy query alone: {one * 1000:.0f} ms")
        ask(server, small, 2)
        report("small queries alone", medians.of_columns(ask(server, small, 5) for _ in range(ROUNDS)))
        load = Load(server, heavy, options.heavy)
        time.sleep(5)

        def beside_load() -> list[float]:
            alone = load.rate(options.seconds)
            before, started = load.ended, time.monotonic()
            times = ask(server, small, options.seconds)
            return [alone, (load.ended - before) / (time.monotonic() - started), *times]

        alone, beside, *times = medians.of_columns(beside_load() for _ in range(ROUNDS))
        report(f"small queries beside {options.heavy} heavy ones", times)
        print(f"heavy queries in a second: {alone:.2f} alone, {beside:.2f} beside small ones ({beside / alone:.2f})")
        load.stop()


def path(query: str, end: int, duration: int) -> str:
    parameters = {"query": query, "start": end - duration, "end": end, "step": 60, "nocache": 1}
    return "/prometheus/api/v1/query_range?" + urllib.parse.urlencode(parameters)


def write(server: Server, tenant: str, series: int, end: int) -> None:
    client = server.client(**{"X-Scope-OrgID": tenant})
    mesh = Mesh(series)
    count = HOURS * 3600 // INTERVAL
    times = [(end - (count - 1 - number) * INTERVAL) * 1000 for number in range(count)]
    for first in range(0, series, 100):
        client.request("/api/v1/push", mesh.request(range(first, min(series, first + 100)), times))


def ask(server: Server, query: str, seconds: int) -> list[float]:
    """Sends 100 queries, evenly over the time, and returns the figures of `report`."""
    client = server.client(**{"X-Scope-OrgID": "small"})
    times = []
    for _ in range(100):
        times.append(client.request(query) * 1000)
        time.sleep(seconds / 100)
    times.sort()
    return [times[50], times[98], times[99]]


def report(title: str, times: list[float]) -> None:
    median, high, worst = times
    print(f"{title}: median {median:.1f} ms, 99th {high:.1f} ms, worst {worst:.1f} ms", flush=True)


class Load:
    """Clients that repeat the same heavy query."""

    def __init__(self, server: Server, query: str, count: int) -> None:
        self.ended = 0
        self.is_stopped = False
        self.threads = [threading.Thread(target=self.repeat, args=(server, query)) for _ in range(count)]
        for thread in self.threads:
            thread.start()

    def repeat(self, server: Server, query: str) -> None:
        client = server.client(**{"X-Scope-OrgID": "heavy"})
        while not self.is_stopped:
            client.request(query)
            self.ended += 1

    def rate(self, seconds: int) -> float:
        before = self.ended
        time.sleep(seconds)
        return (self.ended - before) / seconds

    def stop(self) -> None:
        self.is_stopped = True
        for thread in self.threads:
            thread.join()


if __name__ == "__main__":
    main()
