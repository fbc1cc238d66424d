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
    parser.add_argument("--scrapes", type=int, default=120)
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    peers = [*builds("engram"), *others()]
    runs = collections.defaultdict(list)
    with tempfile.TemporaryDirectory(prefix="engram-bench-") as directory:
        workload = generate(pathlib.Path(directory, "mesh.rw"), options.series, options.scrapes, INTERVAL_SECONDS)
        for peer in peers * options.runs:
            with peer:
                runs[peer.name].append(peer.ingest(workload) | crash(peer, workload))
    print(f"\n{'':36}" + "".join(f"{name:>22}" for name in runs))
    for figure in runs["engram"][0]:
        medians = [statistics.median(run[figure] for run in server) for server in runs.values()]
        ratios = [f"({median / medians[0]:.2f})" if medians[0] else "" for median in medians]
        print(f"{figure:36}" + "".join(f"{m:13.3f} {ratio:>8}" for m, ratio in zip(medians, ratios, strict=True)))


def crash(peer: Peer, workload: Workload) -> dict[str, float]:
    """Kills the server, starts it again, and counts the samples of one metric."""
    peer.process.kill()
    peer.process.wait()
    started = time.monotonic()
    peer.start()
    found = peer.probe_samples(workload, INTERVAL_SECONDS)
    return {
        "from kill -9 to the first answer, s": time.monotonic() - started,
        "accepted samples lost, %": 100 * (1 - found / workload.probe_samples),
    }


if __name__ == "__main__":
    main()
