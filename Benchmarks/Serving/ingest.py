"""What a written sample costs, beside other servers.

    make bench-ingest VICTORIA_METRICS=…/victoria-metrics PROMETHEUS=…/prometheus

The servers take turns, each time in an empty directory, so that a host whose speed changes slows all of them. The last
table has the medians. A program that is not installed, or whose variable is empty, is left out. The data come from the
folder shared/bench beside this repository.
"""

import argparse
import collections
import contextlib
import json
import pathlib
import statistics
import sys
import tempfile

from peers import TOOLS, Peer, engram, prometheus, tool, victoria_metrics


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, default=100_000)
    parser.add_argument("--scrapes", type=int, default=120)
    parser.add_argument("--runs", type=int, default=5)
    options = parser.parse_args()
    if not TOOLS.is_dir():
        sys.exit(f"skipped: there is no {TOOLS}")
    runs = collections.defaultdict(list)
    with tempfile.TemporaryDirectory(prefix="engram-bench-") as directory:
        workload = f"{directory}/mesh.rw"
        tool("generate", "--series", options.series, "--scrapes", options.scrapes, "--interval", 15, "--out", workload)
        for _ in range(options.runs):
            with contextlib.ExitStack() as stack:
                runs["engram"].append(measure(engram(stack, "engram"), workload))
            for other in filter(None, (victoria_metrics(), prometheus())):
                with other as peer:
                    runs[peer[0]].append(measure(peer, workload))
    print(f"\n{'':28}" + "".join(f"{name:>24}" for name in runs))
    for figure in runs["engram"][0]:
        medians = [statistics.median(run[figure] for run in server) for server in runs.values()]
        print(f"{figure:28}" + "".join(f"{median:15.3f} ({median / medians[0]:6.2f})" for median in medians))


def measure(peer: Peer, workload: str) -> dict[str, float]:
    name, push, _, pid = peer
    print(f"\n{name}:", flush=True)
    path = pathlib.Path(f"{workload}.report")
    tool("ingest", workload, "--url", push, "--pid", pid, "--connections", 4, "--json", path)
    report = json.loads(path.read_text())
    if report["accepted"] != report["samples"]:
        sys.exit(f"{name} has refused samples")
    return {
        "CPU s per million samples": report["server_cpu_s_per_million"],
        "million samples/s": report["samples_per_s"] / 1e6,
        "request p50, ms": report["latency_ms"]["p50"],
        "request p99, ms": report["latency_ms"]["p99"],
        "peak memory, MB": report["rss_peak"] / 1e6,
    }


if __name__ == "__main__":
    main()
