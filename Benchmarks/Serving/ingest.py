"""What a written sample costs and what a crash does, beside other servers.

    make bench-ingest VICTORIA_METRICS=…/victoria-metrics PROMETHEUS=…/prometheus

The servers take turns, each time in an empty directory, so that a host whose speed changes slows all of them. Each is
killed after its last response, and started again. The last table has the medians. The data come from the folder
shared/bench beside this repository. BASELINE=…/engram adds another build of Engram.
"""

import argparse
import collections
import json
import statistics
import tempfile
import time
import urllib.parse
import urllib.request

from peers import Peer, builds, manifest, others, tool


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, default=100_000)
    parser.add_argument("--scrapes", type=int, default=120)
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    peers = [*builds("engram"), *others()]
    runs = collections.defaultdict(list)
    with tempfile.TemporaryDirectory(prefix="engram-bench-") as directory:
        workload = f"{directory}/mesh.rw"
        tool("generate", "--series", options.series, "--scrapes", options.scrapes, "--interval", 15, "--out", workload)
        for peer in peers * options.runs:
            with peer:
                runs[peer.name].append(write(peer, workload) | crash(peer, workload))
    print(f"\n{'':36}" + "".join(f"{name:>22}" for name in runs))
    for figure in runs["engram"][0]:
        medians = [statistics.median(run[figure] for run in server) for server in runs.values()]
        ratios = [f"({median / medians[0]:.2f})" if medians[0] else "" for median in medians]
        print(f"{figure:36}" + "".join(f"{m:13.3f} {ratio:>8}" for m, ratio in zip(medians, ratios, strict=True)))


def write(peer: Peer, workload: str) -> dict[str, float]:
    report = peer.ingest(workload)
    return {
        "CPU s per million samples": report["server_cpu_s_per_million"],
        "million samples/s": report["samples_per_s"] / 1e6,
        "request p50, ms": report["latency_ms"]["p50"],
        "request p99, ms": report["latency_ms"]["p99"],
        "peak memory, MB": report["rss_peak"] / 1e6,
        "on disk, bytes a sample": report["disk_bytes_per_sample"],
    }


def crash(peer: Peer, workload: str) -> dict[str, float]:
    """Kills the server, starts it again, and counts the samples of one metric."""
    facts = manifest(workload)
    end = facts["end_ms"] // 1000 + facts["interval"]
    text = f"sum(count_over_time({facts['probe_metric']}[{end - facts['start_ms'] // 1000 + 60:.0f}s]))"
    url = f"{peer.queries}/api/v1/query?" + urllib.parse.urlencode({"query": text, "time": end, "nocache": 1})
    peer.process.kill()
    peer.process.wait()
    started = time.monotonic()
    peer.start()
    with urllib.request.urlopen(url) as response:
        found = sum(float(one["value"][1]) for one in json.load(response)["data"]["result"])
    return {
        "from kill -9 to the first answer, s": time.monotonic() - started,
        "accepted samples lost, %": 100 * (1 - found / facts["probe_samples"]),
    }


if __name__ == "__main__":
    main()
