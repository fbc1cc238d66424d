"""What a day costs beside the plain day, if it has late samples that are not merged yet, or a pending deletion.

    make bench NAME=overlap

Three tenants get the same day of counters with a sample every 30 s, and take turns at each query. The table has the
medians of the CPU time in ms. BASELINE=…/engram adds another build of Engram.
"""

import argparse
import statistics
import time
import urllib.parse

import peers
import usage
from counters import PER_REQUEST, Body
from server import Client

DAY = 24 * 3600
# Scrapes are numbered every 15 s; each request has 120 of every second one.
EVERY, TOGETHER = 2, 120
TENANTS = ("plain", "late", "deleted")
# Each has its step in seconds.
QUERIES = {
    "sum(rate(requests_total[5m]))": 120,
    "sum(rate(requests_total[1h]))": 3600,
    "sum(increase(requests_total[1d]))": DAY,
}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, default=8000)
    options = parser.parse_args()
    start = (int(time.time()) // DAY - 2) * DAY
    for peer in peers.builds("engram", "--auth-mode=header", "--limits-late-window=7d", "--compactor-interval=24h"):
        with peer:
            port = int(peer.address.split(":")[1])
            load(port, options.series, start)
            print(f"\n{peer.name:36}" + "".join(f"{name:>16}" for name in TENANTS))
            for text, step in QUERIES.items():
                parameters = {"query": text, "start": start + step, "end": start + DAY, "step": step, "nocache": 1}
                medians = measure(port, peer.process.pid, urllib.parse.urlencode(parameters))
                print(f"{text:36}" + "".join(f"{one * 1e3:9.0f} ({one / medians[0]:.2f})" for one in medians))


def connect(port: int, tenant: str) -> Client:
    return Client(port, {"X-Scope-OrgID": tenant}, None)


def load(port: int, series: int, start: int) -> None:
    def write(tenants: tuple[str, ...], scrapes: range) -> None:
        body = Body(len(scrapes))
        for first in range(0, series, PER_REQUEST):
            content = body.fill(range(first, min(series, first + PER_REQUEST)), scrapes, start * 1000)
            for tenant in tenants:
                connect(port, tenant).request("/api/v1/push", content)

    for first in range(0, DAY // 15, EVERY * TOGETHER):
        write(TENANTS, range(first, first + EVERY * TOGETHER, EVERY))
    connect(port, "plain").request("/ingester/flush", b"")
    middle = 13 * 3600
    write(("late",), range(middle // 15 + 1, (middle + 600) // 15, EVERY))
    connect(port, "plain").request("/ingester/flush", b"")
    deletion = {"match[]": '{operation="operation-01"}', "start": start + middle, "end": start + middle + 600}
    path = "/prometheus/api/v1/admin/tsdb/delete_series?" + urllib.parse.urlencode(deletion)
    connect(port, "deleted").request(path, b"")


def measure(port: int, pid: int, parameters: str) -> list[float]:
    seconds: dict[str, list[float]] = {tenant: [] for tenant in TENANTS}
    for _ in range(9):
        for tenant, own in seconds.items():
            before = usage.exact_cpu_seconds(pid)
            connect(port, tenant).request(f"/prometheus/api/v1/query_range?{parameters}")
            own.append(usage.exact_cpu_seconds(pid) - before)
    return [statistics.median(own) for own in seconds.values()]


if __name__ == "__main__":
    main()
