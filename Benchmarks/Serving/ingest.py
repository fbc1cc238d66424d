"""What a written sample costs and what a crash does, beside other servers.

    make bench NAME=ingest VICTORIA_METRICS=…/victoria-metrics PROMETHEUS=…/prometheus

The servers take turns, each time in an empty directory, so that a host whose speed changes slows all of them. Each is
killed after its last response, and started again. The last table has the medians.
BASELINE=…/engram adds another build of Engram.
"""

import argparse
import collections
import pathlib
import statistics
import tempfile
import time

from peers import Peer, builds, others
from workload.file import Workload, generate

INTERVAL_SECONDS = 15


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, default=100_000)
    # The run must last well beyond the ten seconds for which VictoriaMetrics keeps new samples only in memory.
    parser.add_argument("--scrapes", type=int, default=360)
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    peers = [*builds("engram"), *others()]
    runs = collections.defaultdict(list)
    with tempfile.TemporaryDirectory(prefix="engram-bench-") as directory:
        workload = generate(pathlib.Path(directory, "mesh.rw"), options.series, options.scrapes, INTERVAL_SECONDS)
        for peer in peers * options.runs:
            with peer:
                figures = peer.ingest(workload)
                seconds = options.series * options.scrapes / (figures["million samples/s"] * 1e6)
                runs[peer.name].append(figures | crash(peer, workload, seconds))
    print(f"\n{'':36}" + "".join(f"{name:>22}" for name in runs))
    for figure in runs["engram"][0]:
        medians = [statistics.median(run[figure] for run in server) for server in runs.values()]
        ratios = [f"({median / medians[0]:.2f})" if medians[0] else "" for median in medians]
        print(f"{figure:36}" + "".join(f"{m:13.3f} {ratio:>8}" for m, ratio in zip(medians, ratios, strict=True)))


def crash(peer: Peer, workload: Workload, ingestion_seconds: float) -> dict[str, float]:
    """Kills the server, starts it again, and estimates the loss from the samples of one metric."""
    peer.process.kill()
    peer.process.wait()
    started = time.monotonic()
    peer.start()
    found = peer.probe_samples(workload, INTERVAL_SECONDS)
    return {
        "from kill -9 to the first answer, s": time.monotonic() - started,
        "accepted samples lost, s": ingestion_seconds * (1 - found / workload.probe_samples),
    }


if __name__ == "__main__":
    main()
