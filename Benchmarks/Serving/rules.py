"""What recording rules cost beside the writes of the series that they read.

    make bench NAME=rules

Series are scraped every 15 seconds. After some minutes without rules, all rules are put in force, each with an interval
of a minute. Prints for both the CPU time and the times of the writes, and for the rules how evenly they are spread.
CPU times are the medians of the minutes.
"""

import argparse
import pathlib
import statistics
import tempfile
import threading
import time
import urllib.request

from server import Mesh, Server

INTERVAL = 15
PER_REQUEST = 2000
PER_GROUP = 20


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, default=100_000)
    parser.add_argument("--rules", type=int, default=10_000)
    parser.add_argument("--minutes", type=int, default=3, help="duration without rules, and with them")
    options = parser.parse_args()
    with (
        tempfile.TemporaryDirectory(prefix="engram-bench-rules-") as folder,
        Server(["--telemetry-self-monitoring-interval", "0", "--rules-directory", folder]) as server,
    ):
        scrapes = Scrapes(server, options.series)
        print(f"{options.series:,} series every {INTERVAL} s")
        measure(server, scrapes, options.minutes, "without rules")
        pathlib.Path(folder, "rules.yml").write_text(document(options.rules, options.series))
        # The first evaluation of a group is the next one that is due.
        wait(60 + 10)
        before = metrics(server)
        measure(server, scrapes, options.minutes, f"with {options.rules:,} rules")
        after = metrics(server)
        for name in ["evaluations_total", "evaluations_made_up_total", "evaluations_missed_total", "failures_total"]:
            print(f"  {name.replace('_', ' ')}: {after[name] - before[name]:.0f}")
        scrapes.stop()


def document(count: int, series: int) -> str:
    """Rules over the 20 series of a pod, and over the 100 series that a service has of one code."""
    groups = []
    pods, services = max(1, series // 20), min(200, max(1, series // 20))
    for number in range(count):
        if number % PER_GROUP == 0:
            groups.append(f"- name: group-{number // PER_GROUP}\n  interval: 1m\n  rules:\n")
        if number % 2 == 0:
            pod = number // 2 % pods
            selector, by = f'pod="service-{pod % 200}-7c9f8b{pod:05d}"', "code"
        else:
            service = number // 2 % services
            code = 200 + number // 2 // services % 5 * 100
            selector, by = f'service=~"service-{service}.team-.*",code="{code}"', "method"
        groups[-1] += (
            f"  - record: rule_{number}:requests:rate5m\n"
            f"    expr: 'sum by ({by}) (rate(requests_total{{{selector}}}[5m]))'\n"
        )
    return "groups:\n" + "".join(groups)


class Scrapes:
    """Writes all series every 15 seconds, evenly over this time."""

    def __init__(self, server: Server, series: int) -> None:
        self.times: list[float] = []
        self.is_stopped = False
        self.mesh = Mesh(series)
        self.client = server.client()
        self.parts = [range(first, min(series, first + PER_REQUEST)) for first in range(0, series, PER_REQUEST)]
        now = int(time.time())
        for at in range(now - 300, now, INTERVAL):
            for part in self.parts:
                self.client.request("/api/v1/push", self.mesh.request(part, [at * 1000]))
        self.thread = threading.Thread(target=self.run)
        self.thread.start()

    def run(self) -> None:
        due = time.monotonic()
        while not self.is_stopped:
            for part in self.parts:
                body = self.mesh.request(part, [int(time.time() * 1000)])
                self.times.append(self.client.request("/api/v1/push", body) * 1000)
                due += INTERVAL / len(self.parts)
                wait(due - time.monotonic())

    def stop(self) -> None:
        self.is_stopped = True
        self.thread.join()


def measure(server: Server, scrapes: Scrapes, minutes: int, title: str) -> None:
    """Prints the CPU time of the server, in each second of the minute too, and the times of the writes."""
    first = len(scrapes.times)
    # By second of the minute, over all minutes.
    cores: dict[int, list[float]] = {}
    totals = []
    for _ in range(minutes):
        started, began = server.cpu, time.time()
        for _ in range(60):
            second, before, start = int(time.time()) % 60, server.cpu, time.time()
            wait(int(start) + 1 - start)
            cores.setdefault(second, []).append((server.cpu - before) / (time.time() - start))
        totals.append((server.cpu - started) / (time.time() - began))
    total = statistics.median(totals)
    busiest = max(cores, key=lambda second: statistics.median(cores[second]))
    times = sorted(scrapes.times[first:])
    print(
        f"{title}: {total:.2f} cores; in the first second of a minute {statistics.median(cores[0]):.2f}, at most"
        f" {statistics.median(cores[busiest]):.2f} in second {busiest}\n"
        f"  writes of {PER_REQUEST} samples: median {times[len(times) // 2]:.1f} ms,"
        f" 99th {times[len(times) * 99 // 100]:.1f} ms; memory {server.memory / 1e6:,.0f} MB",
        flush=True,
    )


def metrics(server: Server) -> dict[str, float]:
    """The counters of rules, without the beginning of their names."""
    with urllib.request.urlopen(f"http://127.0.0.1:{server.port}/metrics") as page:
        lines = page.read().decode().splitlines()
    prefix = "engram_rules_"
    own = [line.removeprefix(prefix).split(" ") for line in lines if line.startswith(prefix) and "{" not in line]
    return {words[0]: float(words[1]) for words in own}


def wait(seconds: float) -> None:
    time.sleep(max(0, seconds))


if __name__ == "__main__":
    main()
