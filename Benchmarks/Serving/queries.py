"""How fast 30 queries are answered, beside other servers.

    make bench NAME=queries VICTORIA_METRICS=…/victoria-metrics PROMETHEUS=…/prometheus

Each server gets a day of 20,000 series of a mesh, and one request at a time. The servers take turns at each query, so
that a host whose speed changes slows all of them. The table has medians in ms, and their ratio to the first server.

Engram runs twice: once after all samples were flushed to blocks, and once with all of them in memory. These lie in the
future, as windows that have ended would be flushed. Answers from blocks must equal those of Prometheus.
BASELINE=…/engram adds another build of Engram.
"""

import argparse
import contextlib
import pathlib
import statistics
import sys
import tempfile
import time
import urllib.request

import query_set
from peers import Peer, builds, others
from query_set import Query, Result
from workload.file import generate

ENGRAM = ("blocks", "memory")
# A server with the first and the last second of its samples.
Loaded = tuple[Peer, float, float]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, default=20_000)
    parser.add_argument("--hours", type=int, default=24)
    parser.add_argument("--turns", type=int, default=3, help="fewest turns of each server at each query")
    parser.add_argument("--seconds", type=float, default=2, help="a quick query gets more turns, for so long")
    parser.add_argument("--repeats", type=int, default=5, help="measured requests in a turn")
    parser.add_argument("--only", default="", help="regular expression on names of queries")
    options = parser.parse_args()
    tomorrow = (int(time.time()) // 86400 + 1) * 86400
    with contextlib.ExitStack() as stack:
        peers = [stack.enter_context(peer) for peer in others()]
        blocks = [stack.enter_context(peer) for peer in builds("blocks")]
        memory = [stack.enter_context(peer) for peer in builds("memory", "--limits-creation-grace-period=7d")]
        servers = load(peers + blocks, None, options) + load(memory, tomorrow, options)
        for peer in blocks:
            urllib.request.urlopen(f"{peer.url}/ingester/flush", data=b"").close()
        for peer in peers:
            peer.wait_until_idle()
        print(f"\n{'':32}" + "".join(f"{peer.name:>20}" for peer, _, _ in servers))
        rows = [measure(one, servers, options) for one in query_set.load(options.only)]
    print_row("sum", {name: sum(row[name] for row in rows) for name in rows[0]})


def load(peers: list[Peer], start: int | None, options: argparse.Namespace) -> list[Loaded]:
    """Writes the same samples to each server. Without a `start`, they end now."""
    with tempfile.TemporaryDirectory(prefix="engram-bench-") as directory:
        path = pathlib.Path(directory, "day.rw")
        scrapes = options.hours * 120
        workload = generate(path, options.series, scrapes, interval_seconds=30, scrapes_per_request=20, start=start)
        for peer in peers:
            peer.ingest(workload)
    return [(peer, workload.start, workload.end) for peer in peers]


def measure(one: Query, servers: list[Loaded], options: argparse.Namespace) -> dict[str, float]:
    """Prints and returns the median of a query in ms, by server."""
    turns: dict[str, list[float]] = {peer.name: [] for peer, _, _ in servers}
    results: dict[str, Result] = {}
    until = time.monotonic() + options.seconds
    while len(turns["blocks"]) < options.turns or time.monotonic() < until:
        for peer, start, end in servers:
            milliseconds, result = query_set.run(one, peer.queries, start, end, options.repeats)
            if not result:
                sys.exit(f"{one['name']} in {peer.name}: the answer is empty")
            turns[peer.name].append(milliseconds)
            results.setdefault(peer.name, result)
    if "prometheus" in results:
        answers = [results[name] for name in ("prometheus", "blocks")]
        # Of series with equal values, topk may choose any.
        if difference := query_set.difference(*(map(by_rank, answers) if "topk" in one.get("query", "") else answers)):
            sys.exit(f"{one['name']} differs from Prometheus: {difference}")
    medians = {name: statistics.median(own) for name, own in turns.items()}
    print_row(one["name"], medians)
    return medians


def by_rank(answer: Result) -> Result:
    """The values at each time by their rank instead of their labels."""
    ranks: Result = {}
    for at in {at for points in answer.values() for at in points}:
        for rank, value in enumerate(sorted(points[at] for points in answer.values() if at in points)):
            ranks.setdefault(rank, {})[at] = value
    return ranks


def print_row(title: str, times: dict[str, float]) -> None:
    """Also says where Engram takes more than a tenth and 0.2 ms longer than the fastest other server."""
    first = next(iter(times.values()))
    best = min((ms for name, ms in times.items() if not name.startswith(ENGRAM)), default=float("inf"))
    slow = [name for name in ENGRAM if times[name] > best * 1.1 + 0.2]
    columns = "".join(f"{ms:12.2f} ({ms / first:5.2f})" for ms in times.values())
    print(f"{title:32}{columns}" + (f"  slower from {' and '.join(slow)}" if slow else ""), flush=True)


if __name__ == "__main__":
    main()
