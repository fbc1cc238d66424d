"""The CPU time that each role of a cluster takes for a sample: the inputs of `engram capacity`.

    make bench-costs

Starts `scripts/cluster` in an empty directory, writes to one distributor, flushes, and queries the blocks.
"""

import argparse
import json
import os
import pathlib
import subprocess
import tempfile
import urllib.parse
import urllib.request
from collections.abc import Callable

import usage
from server import ROOT
from workload.file import generate
from workload.sending import Sender

INTERVAL_SECONDS = 15
INGESTERS = 3
QUERIES = 10
QUERIED_METRIC = "istio_request_duration_milliseconds_bucket"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, default=100_000)
    parser.add_argument("--scrapes", type=int, default=120)
    parser.add_argument("--port-base", type=int, default=19000)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="engram-bench-") as name:
        directory = pathlib.Path(name)
        environment = os.environ | {
            "ENGRAM_CLUSTER_DIR": str(directory / "cluster"),
            "ENGRAM_CLUSTER_PORT_BASE": str(options.port_base),
        }
        try:
            subprocess.run([ROOT / "scripts/cluster", "start"], env=environment, check=True, stdout=subprocess.DEVNULL)
            measure(directory, options.port_base, options.series, options.scrapes)
        finally:
            subprocess.run([ROOT / "scripts/cluster", "clean"], env=environment, check=True, stdout=subprocess.DEVNULL)


def measure(directory: pathlib.Path, base: int, series: int, scrapes: int) -> None:
    workload = generate(directory / "mesh.rw", series, scrapes, INTERVAL_SECONDS)
    sender = Sender(workload, f"http://127.0.0.1:{base + 10}/api/v1/push")
    millions = sender.samples / 1e6

    def flush() -> None:
        for number in range(INGESTERS):
            ask(f"http://127.0.0.1:{base + 20 + number}/ingester/flush", "POST")

    def query(function: str) -> float:
        text = f"sum({function}({QUERIED_METRIC}[{(scrapes + 1) * INTERVAL_SECONDS}s]))"
        parameters = urllib.parse.urlencode({"query": text, "time": workload.end})
        answer = json.loads(ask(f"http://127.0.0.1:{base + 30}/api/v1/query?{parameters}"))
        return float(answer["data"]["result"][0]["value"][1])

    written = cpu_during(sender.send, directory / "cluster")
    flushed = cpu_during(flush, directory / "cluster")
    read_millions = QUERIES * query("count_over_time") / 1e6
    queried = cpu_during(lambda: [query("rate") for _ in range(QUERIES)], directory / "cluster")
    print("CPU s per million samples")
    print(f"  distributor           {written['distributor'] / millions:.2f}")
    print(f"  ingester, one copy    {written['ingester'] / millions / INGESTERS:.2f}")
    print(f"  ingesters, flush      {flushed['ingester'] / millions:.2f}")
    print(f"  PostgreSQL, flush     {flushed['postgres'] / millions:.2f}")
    print(f"  querier, samples read {queried['querier'] / read_millions:.3f}")


def cpu_during(work: Callable[[], object], cluster: pathlib.Path) -> dict[str, float]:
    """The CPU seconds of all processes of each role."""
    before = cpu_by_role(cluster)
    work()
    return {role: seconds - before[role] for role, seconds in cpu_by_role(cluster).items()}


def cpu_by_role(cluster: pathlib.Path) -> dict[str, float]:
    seconds = {
        role: sum(usage.cpu_seconds(first_number(file)) for file in cluster.glob(f"{role}-*.pid"))
        for role in ("distributor", "ingester", "querier")
    }
    return seconds | {"postgres": usage.family_cpu_seconds(first_number(cluster / "postgres/data/postmaster.pid"))}


def first_number(file: pathlib.Path) -> int:
    return int(file.read_text().split()[0])


def ask(url: str, method: str = "GET") -> bytes:
    request = urllib.request.Request(url, method=method, headers={"X-Scope-OrgID": "tenant-1"})
    with urllib.request.urlopen(request, timeout=600) as response:
        return bytes(response.read())


if __name__ == "__main__":
    main()
