"""What large queries cost on four, two and one queriers, each of which has one core.

    make bench NAME=sharing

Two queries read merged blocks, which the queriers have in their caches, and one reads five minutes of many series from
the ingesters. On two cores, four queriers show how the work is divided, and only two show the time. All answers must
have the same bytes.
"""

import argparse
import os
import sys
import time
import urllib.parse

import counters
import medians
import usage
from connection import Connection
from local_cluster import LocalCluster

DAY = 86_400
# Scrapes in one request.
TOGETHER = 120
# Scrapes are numbered every 15 s; every fourth is sent.
STRIDE = 4
REPEATS = 7
RATES = "sum by (operation) (rate(requests_total[5m]))"
SETTINGS = {
    "ENGRAM_AUTH_MODE": "none",
    "ENGRAM_CLUSTER_QUERIERS": "4",
    "ENGRAM_COMPACTOR_INTERVAL": "5s",
    "ENGRAM_LIMITS_MAX_SERIES": "0",
    "ENGRAM_PROCESS_CORES": "1",
    "ENGRAM_QUERIER_CACHE_SIZE": str(2 << 30),
}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--days", type=int, default=8)
    parser.add_argument("--series", type=int, default=10_000)
    parser.add_argument("--recent-series", type=int, default=500_000)
    parser.add_argument("--port-base", type=int, default=19000)
    options = parser.parse_args()
    end = int(time.time()) // DAY * DAY - DAY
    start = end - options.days * DAY
    by_days = {"query": RATES, "start": start + 120, "end": end, "step": 120}
    # This function needs all samples. A query that summaries can answer is too small to be divided.
    by_series = {"query": f"sum by (operation) (stddev_over_time(requests_total[{options.days}d]))", "time": end}
    now = int(time.time())
    paths = {
        "by days": "/api/v1/query_range?nocache=1&" + urllib.parse.urlencode(by_days),
        "by series": "/api/v1/query?" + urllib.parse.urlencode(by_series),
        "from memory": "/api/v1/query?" + urllib.parse.urlencode({"query": RATES, "time": now}),
    }
    with LocalCluster(options.port_base, **SETTINGS) as cluster:
        for first in range(0, options.days * DAY // 15, STRIDE * TOGETHER):
            numbers = range(first, first + STRIDE * TOGETHER, STRIDE)
            counters.scrape_port(options.port_base + 10, options.series, numbers, start * 1000)
        cluster.flush()
        counters.scrape_port(options.port_base + 10, options.recent_series, range(20), (now - 300) * 1000)
        queriers = [cluster.process_id(f"querier-{number + 1}") for number in range(4)]
        ingesters = [cluster.process_id(f"ingester-{number + 1}") for number in range(3)]
        wait_until_idle(queriers)
        for number, process in enumerate(queriers):
            pin(process, number)
        print(f"{options.series * options.days * DAY // (15 * STRIDE) / 1e6:.0f} million samples")
        print(f"{'':12}{'queriers':>10}{'ms':>10}{'CPU ms':>10}{'largest share':>16}{'ingesters, CPU ms':>20}")
        answers: dict[str, bytes] = {}
        for count in (4, 2, 1):
            while len(queriers) > count:
                cluster.stop(f"querier-{len(queriers)}")
                queriers.pop()
            for name, path in paths.items():
                answer = measure(name, cluster.queries, path, queriers, ingesters)
                if answers.setdefault(name, answer) != answer:
                    sys.exit(f"the answer {name} differs with {count} queriers")


def measure(name: str, url: str, path: str, queriers: list[int], ingesters: list[int]) -> bytes:
    """Prints the medians of what a query costs, and returns its answer."""
    runs = []
    with Connection(url) as connection:
        for _ in range(2):
            answer = connection.request("GET", path)
        for _ in range(REPEATS):
            before = list(map(usage.exact_cpu_seconds, queriers + ingesters))
            started = time.perf_counter()
            connection.request("GET", path)
            elapsed = time.perf_counter() - started
            after = map(usage.exact_cpu_seconds, queriers + ingesters)
            used = [end - begin for begin, end in zip(before, after, strict=True)]
            shares = used[: len(queriers)]
            runs.append((elapsed, sum(shares), max(shares) / sum(shares), sum(used[len(queriers) :])))
    elapsed, cpu, largest_share, sending = medians.of_columns(runs)
    figures = f"{elapsed * 1000:10.0f}{cpu * 1000:10.0f}{largest_share:16.2f}"
    print(f"{name:12}{len(queriers):10}{figures}{sending * 1000:20.0f}", flush=True)
    return answer


def pin(process: int, number: int) -> None:
    """Gives all threads of a process one core."""
    cores = sorted(os.sched_getaffinity(0))
    for thread in os.listdir(f"/proc/{process}/task"):
        os.sched_setaffinity(int(thread), {cores[number % len(cores)]})


def wait_until_idle(processes: list[int]) -> None:
    """Returns when the blocks are merged: after ten seconds in which the processes hardly computed."""
    while True:
        before = sum(map(usage.cpu_seconds, processes))
        time.sleep(10)
        if sum(map(usage.cpu_seconds, processes)) - before < 0.5:
            return


if __name__ == "__main__":
    main()
