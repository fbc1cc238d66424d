"""What a sample costs by OTLP, beside the same samples by remote write and beside VictoriaMetrics.

    make bench NAME=otlp VICTORIA_METRICS=…/victoria-metrics

The servers take turns, each time in an empty directory. The last table has the medians. VictoriaMetrics takes OTLP
from version 1.92 on.
"""

import argparse
import collections
import pathlib
import statistics
import sys
import tempfile
import time

from peers import Peer, builds, others
from workload.cluster import Cluster
from workload.file import PROBE_METRIC, Workload, generate
from workload.otlp import convert

INTERVAL_SECONDS = 15
# How long a server may take to show the samples that it has accepted.
VISIBLE_SECONDS = 30


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, default=40_000)
    parser.add_argument("--scrapes", type=int, default=100)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--no-histograms", action="store_true", help="send each bucket as a point, the costliest case")
    options = parser.parse_args()
    costs = collections.defaultdict(list)
    with tempfile.TemporaryDirectory(prefix="engram-bench-") as directory:
        remote = generate(pathlib.Path(directory, "mesh.rw"), options.series, options.scrapes, INTERVAL_SECONDS)
        plain, packed = convert(remote, Cluster(options.series), INTERVAL_SECONDS, not options.no_histograms)
        turns: list[tuple[Peer, str, Workload, str | None]] = []
        for peer in builds("engram"):
            path = "/otlp/v1/metrics"
            turns += [
                (peer, "remote write", remote, None),
                (peer, "OTLP", plain, path),
                (peer, "OTLP, gzip", packed, path),
            ]
        for peer in others("victoria-metrics"):
            path = "/opentelemetry/v1/metrics"
            turns += [(peer, "OTLP", plain, path), (peer, "OTLP, gzip", packed, path)]
        for peer, protocol, workload, route in turns * options.runs:
            with peer:
                costs[f"{peer.name}, {protocol}"].append(peer.ingest(workload, route)["CPU s per million samples"])
                check(peer, workload)
    medians = {name: statistics.median(runs) for name, runs in costs.items()}
    first = next(iter(medians.values()))
    print(f"\n{'':36}{'CPU s per million samples':>28}{'ratio':>8}")
    for name, median in medians.items():
        print(f"{name:36}{median:28.3f}{median / first:8.2f}")


def check(peer: Peer, workload: Workload) -> None:
    """Counts the samples of one metric, because OTLP answers 200 also if it refuses points."""
    deadline = time.monotonic() + VISIBLE_SECONDS
    while (found := peer.probe_samples(workload, INTERVAL_SECONDS)) != workload.probe_samples:
        if time.monotonic() > deadline:
            sys.exit(f"{peer.name} has {found:.0f} of {workload.probe_samples} samples of {PROBE_METRIC}")
        time.sleep(0.5)


if __name__ == "__main__":
    main()
