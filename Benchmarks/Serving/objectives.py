"""The CPU that objectives cost, beside rules as Pyrra generates them for the same objectives on the same server.

    make bench NAME=objectives

Each objective has four pods with three response codes, and 31 days of samples: one every 30 s for the last five days,
and one every five minutes before. Burn rates are evaluated every 30 s in both cases, and new samples keep arriving.
The CPU that the server takes without any rule is subtracted.
"""

import argparse
import json
import statistics
import time

import numpy as np
from cramjam import snappy

import peers
import usage
from server import field, varint
from services import samples_at, settle
from year import DAY, connect

INTERVAL = 30
RULES = "/prometheus/config/v1/rules/slo"
# Pyrra's alerts for 30 days: the short window, the long one, and the factor.
ALERTS = [("5m", "1h4m", 14), ("32m", "6h26m", 7), ("2h9m", "1d1h43m", 2), ("6h26m", "4d6h51m", 1)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--objectives", type=int, default=500)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    jobs = [f"job-{number}" for number in range(options.objectives)]
    with peers.engram("engram", "--compactor-interval=5s", f"--rules-evaluation-interval={INTERVAL}s") as engram:
        load = Load(engram, jobs, options.rounds)
        load.store([json.dumps(group) for job in jobs for group in pyrra_groups(job)])
        theirs = load.measure("Pyrra's rules")
        load.remove_rules()
        load.store([json.dumps(pyrra_resource(job)) for job in jobs])
        load.wait_for_round("the past is recorded", time.time() - 600)
        connect(engram).request("/ingester/flush", b"")
        load.wait_for_round("its blocks are checked", time.time() + 25)
        ours = load.measure("objectives of 30 days")
        client = connect(engram)
        print(f"their report: {statistics.median(client.request('/api/v1/objectives') for _ in range(3)):.1f} s")
        if not all(abs(row["left"] - 0.5) < 0.01 for row in json.loads(client.answer)["data"]):
            raise RuntimeError("the budgets are wrong")
        load.store([load.get(f"{RULES}/{job}").replace('period: "30d"', 'period: "1d"') for job in jobs])
        short = load.measure("the same with a period of one day")
        print(f"objectives cost {ours / theirs:.2f} of Pyrra's rules, and 30 days {ours / short:.2f} of one day")


def selectors(job: str) -> tuple[str, str]:
    return f'http_requests_total{{job="{job}"}}', f'http_requests_total{{job="{job}", code=~"5.."}}'


def pyrra_resource(job: str) -> dict[str, object]:
    total, errors = selectors(job)
    ratio = {"total": {"metric": total}, "errors": {"metric": errors}}
    spec = {"target": "99.9", "window": "30d", "indicator": {"ratio": ratio}}
    return {
        "apiVersion": "pyrra.dev/v1alpha1",
        "kind": "ServiceLevelObjective",
        "metadata": {"name": job},
        "spec": spec,
    }


def pyrra_groups(job: str) -> list[dict[str, object]]:
    (total, errors), labels = selectors(job), {"job": job, "slo": job}
    rules: list[dict[str, object]] = []
    for window in sorted({window for alert in ALERTS for window in alert[:2]}):
        ratio = f"sum(rate({errors}[{window}])) / sum(rate({total}[{window}]))"
        rules.append({"record": f"http_requests:burnrate{window}", "expr": ratio})
    for short, long, factor in ALERTS:
        both = [f'http_requests:burnrate{one}{{job="{job}", slo="{job}"}} > {factor / 1000}' for one in (short, long)]
        rules.append({"alert": "ErrorBudgetBurn", "expr": " and ".join(both), "labels": {"long": long}})
    slow = [
        {"record": "http_requests:increase30d", "expr": f"sum by (code) (increase({total}[30d]))"},
        {"alert": "SLOMetricAbsent", "expr": f"absent({total}) == 1"},
    ]
    return [
        {"name": job, "labels": labels, "rules": rules},
        {"name": f"{job}-increase", "interval": "150s", "labels": labels, "rules": slow},
    ]


class Load:
    """Writes the past of some jobs, and goes on writing while it measures."""

    def __init__(self, engram: peers.Peer, jobs: list[str], rounds: int) -> None:
        self.engram, self.jobs, self.rounds = engram, jobs, rounds
        self.next = int(time.time()) // 300 * 300 - 31 * DAY
        for age in range(31, 1, -1):
            self.write(self.next + DAY, 300 if age > 5 else INTERVAL)
        self.write(int(time.time()) - 7200)
        settle(engram)
        self.write(int(time.time()))
        self.idle = self.run_one_interval()
        print(f"without rules: {self.idle:.2f} CPU s in {INTERVAL} s", flush=True)

    def write(self, end: int, step: int = INTERVAL) -> None:
        times, client, body = range(self.next, end, step), connect(self.engram), bytearray()
        if not times:
            return
        self.next, seconds = times[-1] + step, np.array(times)
        samples = samples_at(times)
        for number, job in enumerate(self.jobs):
            for pod in range(4):
                volume = seconds - 1.7e9 + 200 * np.sin(seconds / 700 + number + pod)
                for code, rate in (("200", 9.5), ("404", 0.495), ("500", 0.005)):
                    names = {"__name__": "http_requests_total", "code": code, "job": job, "pod": f"{job}-{pod}"}
                    labels = b"".join(field(1, field(1, a.encode()) + field(2, b.encode())) for a, b in names.items())
                    samples["value"] = np.floor(volume * rate)
                    body += b"\x0a" + varint(len(labels) + samples.nbytes) + labels + samples.tobytes()
            if len(body) > 1 << 20 or job == self.jobs[-1]:
                client.request("/api/v1/push", bytes(snappy.compress_raw(bytes(body))))
                body.clear()

    def get(self, path: str) -> str:
        client = connect(self.engram)
        client.request(path)
        return client.answer.decode()

    def store(self, documents: list[str]) -> None:
        client = connect(self.engram)
        for document in documents:
            client.request(RULES, document.encode())

    def remove_rules(self) -> None:
        connection = connect(self.engram).connection
        connection.request("DELETE", RULES)
        if connection.getresponse().status != 202:
            raise RuntimeError("the rules cannot be removed")

    def run_one_interval(self) -> float:
        """Returns the server's CPU seconds."""
        before, end = usage.cpu_seconds(self.engram.process.pid), time.monotonic() + INTERVAL
        while time.monotonic() < end:
            self.write(int(time.time()))
            time.sleep(0.1)
        return usage.cpu_seconds(self.engram.process.pid) - before

    def wait_for_round(self, title: str, since: float) -> None:
        """Returns when each recording has completed a round that began after a time."""
        seconds, answer = 0.0, ""
        while f'"{len(self.jobs)}"' not in answer:
            seconds += self.run_one_interval()
            window = int(time.time() - since)
            answer = self.get(f"/api/v1/query?query=count(last_over_time(engram:recorded:rounds[{window}s]))")
        print(f"until {title}: {seconds:.0f} CPU s", flush=True)

    def measure(self, title: str) -> float:
        self.run_one_interval()
        rounds = [self.run_one_interval() - self.idle for _ in range(self.rounds)]
        groups = json.loads(self.get("/prometheus/api/v1/rules"))["data"]["groups"]
        if any(rule["health"] == "err" or rule["evaluationsMissed"] for group in groups for rule in group["rules"]):
            raise RuntimeError("some rules fail or are left out")
        median = statistics.median(rounds)
        print(f"{title}: {median:.2f} CPU s in {INTERVAL} s ({min(rounds):.2f} to {max(rounds):.2f})", flush=True)
        return median


if __name__ == "__main__":
    main()
