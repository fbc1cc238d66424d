"""A cluster beside one process: the time of 30 queries, and the CPU time and traffic of each role.

    make bench NAME=cluster

Both get six hours of 20,000 series of a mesh, twice: once to be flushed to blocks, with 20 scrapes in a request, and
once in the future, where the samples stay in memory, with one. They take turns at each query, and their answers must
be equal. The cluster of VictoriaMetrics takes part in the first of both.
"""

import argparse
import contextlib
import functools
import itertools
import pathlib
import statistics
import sys
import tempfile
import threading
import time
import urllib.parse
import urllib.request
from collections.abc import Iterator

import query_set
import usage
from connection import Connection
from local_cluster import ROLES, LocalCluster, Use
from medians import of_columns
from peers import engram
from queries import by_rank
from query_set import Query
from victoria_cluster import victoria_cluster
from workload.file import Workload, generate
from workload.sending import HEADERS, Sender

INTERVAL_SECONDS = 30
# While samples arrive, a scrape of all series comes so often, in seconds.
SCRAPE_PAUSE = 2
LATER_SCRAPES = 60
# Longer than a querier keeps what the store has said, in seconds.
QUERY_PAUSE = 0.15
SWITCH_REPEATS = 1000


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, default=20_000)
    parser.add_argument("--hours", type=int, default=6)
    parser.add_argument("--turns", type=int, default=3, help="turns of each at each query")
    parser.add_argument("--repeats", type=int, default=5, help="measured requests in a turn")
    parser.add_argument("--only", default="", help="regular expression on names of queries")
    parser.add_argument("--port-base", type=int, default=19000)
    options = parser.parse_args()
    # Within a chunk, so that later samples change chunks that the queries read.
    tomorrow = (int(time.time()) // 86400 + 1) * 86400 + 600
    scrapes = options.hours * 3600 // INTERVAL_SECONDS
    with tempfile.TemporaryDirectory(prefix="engram-bench-") as directory:
        make = functools.partial(generate, series=options.series, interval_seconds=INTERVAL_SECONDS)
        compare(make(pathlib.Path(directory, "past"), scrapes=scrapes, scrapes_per_request=20), None, options)
        future = make(pathlib.Path(directory, "future"), scrapes=scrapes, start=tomorrow)
        later = make(pathlib.Path(directory, "later"), scrapes=LATER_SCRAPES, start=future.end + INTERVAL_SECONDS)
        compare(future, later, options)


def compare(workload: Workload, later: Workload | None, options: argparse.Namespace) -> None:
    """`later` has the samples that arrive at the end; without it, all are flushed to blocks."""
    settings = {"ENGRAM_AUTH_MODE": "none", "ENGRAM_LIMITS_CREATION_GRACE_PERIOD": "7d"}
    with (
        engram("one process", "--limits-creation-grace-period=7d") as single,
        LocalCluster(options.port_base, **settings) as cluster,
        contextlib.nullcontext() if later else victoria_cluster() as victoria,
    ):
        urls = [single.queries, cluster.queries]
        before = usage.cpu_seconds(single.process.pid)
        Sender(workload, single.writes).send()
        cpu = [usage.cpu_seconds(single.process.pid) - before]
        written = cluster.use_during(Sender(workload, cluster.writes).send)
        cpu.append(sum(use.cpu_seconds for use in written.values()))
        if not later:
            urllib.request.urlopen(f"{single.url}/ingester/flush", data=b"").close()
            cluster.flush()
        if victoria:
            Sender(workload, victoria.insert.writes).send()
            victoria.flush()
            cpu.append(victoria.cpu_seconds())
            victoria.storages[0].wait_until_idle()
            urls.append(victoria.select.queries)

        title = "from memory" if later else "from blocks"
        print(f"\n{title:36}{'one process':>12}{'cluster':>12}{'ratio':>8}{'VictoriaMetrics' * bool(victoria):>16}")
        queries = query_set.load(options.only)
        print_sum("sum, ms", [measure(one, urls, workload, options) for one in queries])
        print_row(f"{queries[0]['name']} after a pause", [after_pause(queries[0], url, workload) for url in urls])
        processes = [single.process.pid, cluster.process_id("querier-1")]
        print_row(
            "its context switches in the querier",
            [switches(queries[0], url, process, workload) for url, process in zip(urls, processes, strict=False)],
        )
        print_row("CPU s to take the samples (once)", cpu)

        span = workload.start, workload.end
        asked = cluster.use_during(lambda: [query_set.run(one, cluster.queries, *span, 1) for one in queries])
        if later:
            with arriving(later, [single.writes, cluster.writes]):
                turns = [
                    [[query_set.run(one, url, *span, options.repeats)[0] for url in urls] for one in queries]
                    for _ in range(options.turns)
                ]
            print_sum("sum while samples arrive, ms", [of_columns(own) for own in zip(*turns, strict=True)])
        print_uses({"the writes": written, "three rounds of queries": asked})


def measure(one: Query, urls: list[str], workload: Workload, options: argparse.Namespace) -> list[float]:
    """Prints and returns the median of a query in ms, for each URL."""
    turns = [
        [query_set.run(one, url, workload.start, workload.end, options.repeats) for url in urls]
        for _ in range(options.turns)
    ]
    answers = [by_rank(answer) if "topk" in one.get("query", "") else answer for _, answer in turns[0]]
    if not all(answers):
        sys.exit(f"{one['name']}: an answer is empty")
    # VictoriaMetrics computes rates in another way.
    if difference := query_set.difference(*answers[:2]):
        sys.exit(f"{one['name']} differs in the cluster: {difference}")
    medians = [statistics.median(milliseconds for milliseconds, _ in own) for own in zip(*turns, strict=True)]
    print_row(one["name"], medians)
    return medians


def after_pause(one: Query, url: str, workload: Workload) -> float:
    """The median in ms of a query that finds the server idle."""
    path = urllib.parse.urlsplit(url).path + query_set.request_path(one, workload.start, workload.end)
    times = []
    with Connection(url) as connection:
        for _ in range(21):
            time.sleep(QUERY_PAUSE)
            started = time.perf_counter()
            connection.request("GET", path)
            times.append(time.perf_counter() - started)
    return statistics.median(times) * 1000


def switches(one: Query, url: str, process: int, workload: Workload) -> float:
    """How often a process changes threads or waits for each of many equal queries."""
    before = usage.context_switches(process)
    query_set.run(one, url, workload.start, workload.end, SWITCH_REPEATS)
    return (usage.context_switches(process) - before) / SWITCH_REPEATS


@contextlib.contextmanager
def arriving(workload: Workload, urls: list[str]) -> Iterator[None]:
    """Sends a workload to all URLs at an even pace, during a `with` block."""
    requests = list(workload.requests())
    stop = threading.Event()

    def send() -> None:
        with contextlib.ExitStack() as stack:
            targets = [(stack.enter_context(Connection(url)), urllib.parse.urlsplit(url).path) for url in urls]
            pause = SCRAPE_PAUSE * LATER_SCRAPES / len(requests)
            for request in itertools.takewhile(lambda _: not stop.wait(pause), requests):
                for connection, path in targets:
                    connection.request("POST", path, HEADERS + workload.headers, request.body)

    sender = threading.Thread(target=send)
    sender.start()
    try:
        yield
        if not sender.is_alive():
            sys.exit("the samples have ended before the queries")
    finally:
        stop.set()
        sender.join()


def print_sum(title: str, rows: list[list[float]]) -> None:
    print_row(title, [sum(column) for column in zip(*rows, strict=True)])


def print_row(title: str, figures: list[float]) -> None:
    alone, together, *others = figures
    rest = "".join(f"{figure:16.2f}" for figure in others)
    print(f"{title:36}{alone:12.2f}{together:12.2f}{together / alone:8.2f}{rest}", flush=True)


def print_uses(phases: dict[str, dict[str, Use]]) -> None:
    print(f"\n{'totals (once)':36}" + "".join(f"{role:>12}" for role in ROLES))
    for phase, uses in phases.items():
        print(f"{phase + ', CPU s':36}" + "".join(f"{uses[role].cpu_seconds:12.2f}" for role in ROLES))
        print(f"{phase + ', MB sent':36}" + "".join(f"{uses[role].bytes_sent / 1e6:12.1f}" for role in ROLES))


if __name__ == "__main__":
    main()
