"""What questions about a year of a mesh cost, as Grafana and error budgets ask them.

    make bench NAME=year    # 30 minutes
    Benchmarks/Serving/run year --days 40 --pods 40

VICTORIA_METRICS=… names a peer's program. BASELINE=… names an earlier `engram`: it then gets the samples and
is measured first, and this build rewrites its blocks; both must give the same answers. Nothing comes from the results
cache. Each query is the first one of a new process, with the files in the cache of the operating system.
"""

import argparse
import json
import os
import pathlib
import statistics
import subprocess
import time
import urllib.parse
from typing import NamedTuple

import peers
import replaced_pods
import usage
from server import PROGRAM, Client

HOUR = 3600
DAY = 24 * HOUR
P99 = "histogram_quantile(0.99, sum by (le) (rate(istio_request_duration_milliseconds_bucket[{}])))"
BUDGET = 'sum(increase(istio_requests_total{response_code=~"5.."}[30d])) / sum(increase(istio_requests_total[30d]))'


class Question(NamedTuple):
    title: str
    text: str
    # Seconds; 0 for an instant query.
    step: int
    # The part of the days that it covers.
    share: float = 1
    # Seconds from midnight back to its last step.
    shift: int = 0


class Cost(NamedTuple):
    cpu_seconds: float
    read_bytes: float
    peak_bytes: float
    answer: object


QUESTIONS = [
    Question("p99, 6 h", P99.format("6h15s"), 6 * HOUR),
    Question("the same, a quarter of the days", P99.format("6h15s"), 6 * HOUR, share=0.25),
    Question("p99, 1 d", P99.format("1d15s"), DAY),
    Question("p99, 1 d, in Berlin", P99.format("1d1m"), DAY, shift=HOUR),
    Question("p99, 1 d, not on the hour", P99.format("1d15s"), DAY, shift=1234),
    Question("p99, 6 h, not on the hour", P99.format("6h15s"), 6 * HOUR, shift=1935),
    Question("p99 of irate, 6 h", P99.format("6h15s").replace("rate", "irate"), 6 * HOUR),
    Question("availability, 6 h", "avg(avg_over_time(up[6h]))", 6 * HOUR, shift=1935),
    Question("requests, 1 d", "sum by (destination_workload) (rate(istio_requests_total[1d15s]))", DAY),
    Question("highest memory, 1 d", "max(max_over_time(envoy_server_memory_allocated[1d]))", DAY),
    Question("error budget, each day", BUDGET, DAY),
    Question("error budget, now", BUDGET, 0, shift=1234),
    Question("p99 of 30 d, now", P99.format("30d"), 0, shift=1234),
    Question("count of series, 1 d", 'count({job="kubernetes-pods"})', DAY),
]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--days", type=int, default=365)
    parser.add_argument("--pods", type=int, default=20, help="at a time, with 27 series each")
    parser.add_argument("--interval", type=int, default=15, choices=[15, 30, 60], help="seconds between scrapes")
    parser.add_argument("--only", default="", help="a part of the titles of the questions to ask")
    options = parser.parse_args()
    QUESTIONS[:] = [question for question in QUESTIONS if options.only in question.title]
    end = (int(time.time()) // DAY - 2) * DAY
    start = end - options.days * DAY
    costs: dict[str, list[Cost]] = {}
    engram = peers.engram("engram", "--compactor-interval=10s")
    baseline = os.environ.get("BASELINE")
    engram.command[0] = baseline or str(PROGRAM)
    with engram:
        write(engram, options.pods, start, options.days, options.interval)
        engram.command.remove("--compactor-interval=10s")
        if baseline:
            costs["baseline"] = [measure(engram, question, start, end) for question in QUESTIONS]
            rewrite(engram)
        costs["engram"] = [measure(engram, question, start, end) for question in QUESTIONS]
    for peer in peers.others("victoria-metrics"):
        peer.command += ["-search.maxSamplesPerQuery=0", "-search.maxQueryDuration=10m", "-loggerLevel=ERROR"]
        with peer:
            write(peer, options.pods, start, options.days, options.interval)
            costs[peer.name] = [measure(peer, question, start, end) for question in QUESTIONS]
    show(costs)


def write(peer: peers.Peer, pods: int, start: int, days: int, interval: int) -> None:
    """Returns when the samples are stored and merged."""
    client = connect(peer)
    per_day = replaced_pods.SCRAPES_PER_DAY // replaced_pods.TOGETHER
    for number, body in enumerate(replaced_pods.requests(pods, start * 1000, days, interval // 15)):
        if number % (30 * per_day) == 0:
            print(f"{peer.name}: day {number // per_day + 1} of {days}", flush=True)
        client.request(peer.writes.removeprefix(peer.url), body)
    client.request("/ingester/flush" if peer.name == "engram" else "/internal/force_flush", b"")
    # Longer than the compactor's interval.
    time.sleep(12)
    peer.wait_until_idle()


def rewrite(engram: peers.Peer) -> None:
    """Lets this build add summaries to the blocks of the baseline."""
    engram.stop()
    engram.command[0] = str(PROGRAM)
    store = f"--data-directory={engram.directory.name}/data"
    subprocess.run([PROGRAM, "migrate", store], check=True)
    began = time.monotonic()
    said = subprocess.run([PROGRAM, "compact", "--rewrite", store], check=True, capture_output=True, text=True)
    print(f"{said.stdout.splitlines()[-1]}, in {time.monotonic() - began:.0f} s", flush=True)
    engram.start()


def connect(peer: peers.Peer) -> Client:
    return Client(int(peer.address.split(":")[1]), {}, None)


def measure(peer: peers.Peer, question: Question, start: int, end: int) -> Cost:
    """The medians of three runs."""
    last = end - question.shift
    parameters: dict[str, object] = {"query": question.text, "nocache": 1}
    if question.step:
        first = last - int((end - start) * question.share) // DAY * DAY + DAY
        parameters |= {"start": first, "end": last, "step": question.step}
    else:
        parameters["time"] = last
    path = f"{peer.queries.removeprefix(peer.url)}/api/v1/{'query_range' if question.step else 'query'}"
    runs = []
    for _ in range(3):
        peer.stop()
        peer.start()
        # What the process does at its start is not counted.
        time.sleep(1)
        client, pid = connect(peer), peer.process.pid
        cpu, read = usage.exact_cpu_seconds(pid), read_bytes(pid)
        client.request(f"{path}?{urllib.parse.urlencode(parameters)}")
        runs.append((usage.exact_cpu_seconds(pid) - cpu, read_bytes(pid) - read, usage.peak_memory(pid)))
    answer = json.loads(client.answer)["data"]["result"]
    if not answer:
        raise RuntimeError(f"{peer.name} has no result for {question.text}")
    cpu, read_median, peak = (statistics.median(column) for column in zip(*runs, strict=True))
    print(f"{peer.name}, {question.title}: {cpu:.3f} CPU s", flush=True)
    return Cost(cpu, read_median, peak, answer)


def read_bytes(pid: int) -> int:
    """Not those of mapped files, with which VictoriaMetrics reads."""
    return int(pathlib.Path(f"/proc/{pid}/io").read_text().split()[1])


def show(costs: dict[str, list[Cost]]) -> None:
    print(f"\n{'CPU ms / MB read / peak MB':34}" + "".join(f"{name:>26}" for name in costs))
    for number, question in enumerate(QUESTIONS):
        row = {name: column[number] for name, column in costs.items()}
        cells = [
            f"{c.cpu_seconds * 1e3:.0f} / {c.read_bytes / 1e6:.1f} / {c.peak_bytes / 1e6:.0f}" for c in row.values()
        ]
        line = f"{question.title:34}" + "".join(f"{cell:>26}" for cell in cells)
        if before := row.get("baseline"):
            now = row["engram"]
            if before.answer != now.answer:
                raise RuntimeError(f"the baseline has another answer to {question.text}")
            line += f"   CPU {now.cpu_seconds / before.cpu_seconds:.2f}, bytes {now.read_bytes / before.read_bytes:.2f}"
        print(line)


if __name__ == "__main__":
    main()
