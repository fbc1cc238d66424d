"""A cluster beside one process: the time of 30 queries, and the CPU time and traffic of each role.

    make bench-cluster

Both get six hours of 20,000 series of a mesh, twice: once to be flushed to blocks, and once in the future, where the
samples stay in memory. They take turns at each query, and their answers must be equal.
"""

import argparse
import pathlib
import statistics
import sys
import tempfile
import time
import urllib.request

import query_set
import usage
from local_cluster import ROLES, LocalCluster, Use
from peers import engram
from queries import by_rank
from query_set import Query
from workload.file import Workload, generate
from workload.sending import Sender

INTERVAL_SECONDS = 30


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, default=20_000)
    parser.add_argument("--hours", type=int, default=6)
    parser.add_argument("--turns", type=int, default=3, help="turns of each at each query")
    parser.add_argument("--repeats", type=int, default=5, help="measured requests in a turn")
    parser.add_argument("--only", default="", help="regular expression on names of queries")
    parser.add_argument("--port-base", type=int, default=19000)
    options = parser.parse_args()
    tomorrow = (int(time.time()) // 86400 + 1) * 86400
    for place, start in [("blocks", None), ("memory", tomorrow)]:
        with tempfile.TemporaryDirectory(prefix="engram-bench-") as directory:
            path, scrapes = pathlib.Path(directory, "mesh.rw"), options.hours * 3600 // INTERVAL_SECONDS
            workload = generate(path, options.series, scrapes, INTERVAL_SECONDS, scrapes_per_request=20, start=start)
            compare(place, workload, options)


def compare(place: str, workload: Workload, options: argparse.Namespace) -> None:
    settings = {"ENGRAM_AUTH_MODE": "none", "ENGRAM_LIMITS_CREATION_GRACE_PERIOD": "7d"}
    with (
        engram("one process", "--limits-creation-grace-period=7d") as single,
        LocalCluster(options.port_base, **settings) as cluster,
    ):
        before = usage.cpu_seconds(single.process.pid)
        Sender(workload, single.writes).send()
        alone = usage.cpu_seconds(single.process.pid) - before
        written = cluster.use_during(Sender(workload, cluster.writes).send)
        if place == "blocks":
            urllib.request.urlopen(f"{single.url}/ingester/flush", data=b"").close()
            cluster.flush()

        print(f"\n{'from ' + place:32}{'one process':>12}{'cluster':>12}{'ratio':>8}")
        queries = query_set.load(options.only)
        rows = [measure(one, [single.queries, cluster.queries], workload, options) for one in queries]
        print_row("sum, ms", sum(row[0] for row in rows), sum(row[1] for row in rows))
        print_row("CPU s to take the samples", alone, sum(use.cpu_seconds for use in written.values()))

        span = workload.start, workload.end
        asked = cluster.use_during(lambda: [query_set.run(one, cluster.queries, *span, 1) for one in queries])
        print_uses({"the writes": written, "three rounds of queries": asked})


def measure(one: Query, urls: list[str], workload: Workload, options: argparse.Namespace) -> list[float]:
    """Prints and returns the median of a query in ms, for each URL."""
    turns = [
        [query_set.run(one, url, workload.start, workload.end, options.repeats) for url in urls]
        for _ in range(options.turns)
    ]
    answers = [by_rank(answer) if "topk" in one.get("query", "") else answer for _, answer in turns[0]]
    if not answers[0]:
        sys.exit(f"{one['name']}: the answer is empty")
    if difference := query_set.difference(*answers):
        sys.exit(f"{one['name']} differs in the cluster: {difference}")
    medians = [statistics.median(milliseconds for milliseconds, _ in own) for own in zip(*turns, strict=True)]
    print_row(one["name"], *medians)
    return medians


def print_row(title: str, alone: float, together: float) -> None:
    print(f"{title:32}{alone:12.2f}{together:12.2f}{together / alone:8.2f}", flush=True)


def print_uses(phases: dict[str, dict[str, Use]]) -> None:
    print(f"\n{'':32}" + "".join(f"{role:>12}" for role in ROLES))
    for phase, uses in phases.items():
        print(f"{phase + ', CPU s':32}" + "".join(f"{uses[role].cpu_seconds:12.2f}" for role in ROLES))
        print(f"{phase + ', MB sent':32}" + "".join(f"{uses[role].bytes_sent / 1e6:12.1f}" for role in ROLES))


if __name__ == "__main__":
    main()
