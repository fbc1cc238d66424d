"""How fast 30 queries are answered, beside other servers.

    make bench-queries VICTORIA_METRICS=…/victoria-metrics PROMETHEUS=…/prometheus

Each server gets a day of 20,000 series of a mesh, and one request at a time. The last table has medians in ms, and
their ratio to the first server. A program that is not installed, or whose variable is empty, is left out. The data and
the queries come from the folder shared/bench beside this repository.

Engram runs twice: once after all samples were flushed to blocks, and once with all of them in memory. These lie in the
future, as windows that have ended would be flushed.
"""

import argparse
import contextlib
import json
import pathlib
import sys
import tempfile
import time
import urllib.request

from peers import TOOLS, Peer, engram, prometheus, tool, victoria_metrics


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, default=20_000)
    parser.add_argument("--hours", type=int, default=24)
    parser.add_argument("--repeats", type=int, default=7)
    parser.add_argument("--only", default="", help="regular expression on names of queries")
    options = parser.parse_args()
    if not TOOLS.is_dir():
        sys.exit(f"skipped: there is no {TOOLS}")
    tomorrow = (int(time.time()) // 86400 + 1) * 86400
    results: dict[str, dict[str, float]] = {}
    with contextlib.ExitStack() as stack:
        others = [stack.enter_context(peer) for peer in (victoria_metrics(), prometheus()) if peer]
        blocks = engram(stack, "blocks")
        results |= measure([*others, blocks], "end-now", options)
        results |= measure([engram(stack, "memory", "--limits-creation-grace-period", "7d")], str(tomorrow), options)
    print_table(results)


def measure(peers: list[Peer], start: str, options: argparse.Namespace) -> dict[str, dict[str, float]]:
    """The median of each query in ms, by server."""
    with tempfile.TemporaryDirectory(prefix="engram-bench-") as directory:
        workload = f"{directory}/day.rw"
        shape = ["--series", options.series, "--scrapes", options.hours * 120, "--interval", 30]
        tool("generate", *shape, "--samples-per-series", 20, "--start", start, "--out", workload)
        for name, push, query, pid in peers:
            print(f"\n{name}:", flush=True)
            tool("ingest", workload, "--url", push, "--pid", pid)
            if name == "blocks":
                flush = urllib.request.Request(query.replace("/prometheus", "/ingester/flush"), method="POST")
                urllib.request.urlopen(flush).close()
        if len(peers) > 1:
            time.sleep(30)  # They merge what they have received.
        print(flush=True)
        servers = [f"--peer={name}={query}" for name, _, query, _ in peers]
        servers += [f"--pid={name}={pid}" for name, _, _, pid in peers]
        repeats = ["--warmup", 3, "--repeats", options.repeats, "--only", options.only]
        tool("query", "--manifest", f"{workload}.json", *repeats, "--json", f"{directory}/results", *servers)
        answers = json.loads(pathlib.Path(directory, "results").read_text())
    return {peer: {name: query["p50_ms"] for name, query in queries.items()} for peer, queries in answers.items()}


def print_table(results: dict[str, dict[str, float]]) -> None:
    first = next(iter(results.values()))
    rows = {name: [times[name] for times in results.values()] for name in first}
    rows["sum"] = [sum(times.values()) for times in results.values()]
    print(f"\n{'':34}" + "".join(f"{name:>22}" for name in results))
    for name, times in rows.items():
        print(f"{name:34}" + "".join(f"{time:14.2f} ({time / times[0]:.2f})" for time in times))


if __name__ == "__main__":
    main()
