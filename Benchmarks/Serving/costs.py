"""The CPU time that each role of a cluster takes for a sample: the inputs of `engram capacity`.

    make bench NAME=costs

Starts `scripts/cluster` in an empty directory, writes to one distributor, flushes, and queries the blocks. The table
has the medians of several such runs.
"""

import argparse
import json
import pathlib
import tempfile
import urllib.parse
import urllib.request

import medians
from local_cluster import INGESTERS, LocalCluster
from workload.file import generate
from workload.sending import Sender

INTERVAL_SECONDS = 15
QUERIES = 10
QUERIED_METRIC = "istio_request_duration_milliseconds_bucket"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, default=100_000)
    parser.add_argument("--scrapes", type=int, default=120)
    parser.add_argument("--port-base", type=int, default=19000)
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    runs = []
    for _ in range(options.runs):
        with tempfile.TemporaryDirectory(prefix="engram-bench-") as name, LocalCluster(options.port_base) as cluster:
            runs.append(measure(pathlib.Path(name), cluster, options.series, options.scrapes))
    print(f"CPU s per million samples, medians of {options.runs} runs")
    for title, median in zip(runs[0], medians.of_columns(list(run.values()) for run in runs), strict=True):
        print(f"  {title:22}{median:.3f}")


def measure(directory: pathlib.Path, cluster: LocalCluster, series: int, scrapes: int) -> dict[str, float]:
    workload = generate(directory / "mesh.rw", series, scrapes, INTERVAL_SECONDS)
    sender = Sender(workload, cluster.writes)
    millions = sender.samples / 1e6

    def query(function: str) -> float:
        text = f"sum({function}({QUERIED_METRIC}[{(scrapes + 1) * INTERVAL_SECONDS}s]))"
        parameters = urllib.parse.urlencode({"query": text, "time": workload.end})
        answer = json.loads(ask(f"{cluster.queries}/api/v1/query?{parameters}"))
        return float(answer["data"]["result"][0]["value"][1])

    written = cluster.use_during(sender.send)
    flushed = cluster.use_during(cluster.flush)
    read_millions = QUERIES * query("count_over_time") / 1e6
    queried = cluster.use_during(lambda: [query("rate") for _ in range(QUERIES)])
    return {
        "distributor": written["distributor"].cpu_seconds / millions,
        "ingester, one copy": written["ingester"].cpu_seconds / millions / INGESTERS,
        "ingesters, flush": flushed["ingester"].cpu_seconds / millions,
        "PostgreSQL, flush": flushed["postgres"].cpu_seconds / millions,
        "querier, samples read": queried["querier"].cpu_seconds / read_millions,
    }


def ask(url: str) -> bytes:
    request = urllib.request.Request(url, headers={"X-Scope-OrgID": "tenant-1"})
    with urllib.request.urlopen(request, timeout=600) as response:
        return bytes(response.read())


if __name__ == "__main__":
    main()
