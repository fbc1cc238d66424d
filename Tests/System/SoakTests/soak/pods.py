"""Serves the Istio metrics of simulated pods, and lists the pods for Prometheus' service discovery.

A new pod replaces the oldest one at a fixed interval, so the number of active series is constant.
"""

import contextlib
import http.server
import json
import threading
import time
from collections.abc import Iterator

from .layout import PODS_PORT

DISCOVERY_URL = f"http://127.0.0.1:{PODS_PORT}/targets"
WORKLOADS = ["cart", "catalog", "checkout", "payment"]
JOB = "pods"
SCRAPE_SECONDS = 10
POD_COUNT = 24
REPLACEMENT_SECONDS = 5
REQUESTS_PER_SECOND = {200: 40, 404: 2, 503: 1}
SHARE_BY_BOUND = {"5": 0.2, "25": 0.5, "100": 0.8, "250": 0.95, "1000": 0.99, "+Inf": 1}


@contextlib.contextmanager
def running() -> Iterator[None]:
    with http.server.ThreadingHTTPServer(("127.0.0.1", PODS_PORT), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.path == "/targets":
            content_type, body = "application/json", json.dumps(list(targets(time.time())))
        else:
            content_type, body = "text/plain", "".join(metrics(int(self.path[1:]), time.time()))
        self.send_response(200)
        self.send_header("Content-Type", content_type)
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, format: str, *arguments: object) -> None:
        """Keeps scrapes out of the test's output."""


def workload(pod: int) -> str:
    return WORKLOADS[pod % len(WORKLOADS)]


def target_labels(pod: int) -> dict[str, str]:
    name = f"{workload(pod)}-{pod}"
    return {"namespace": "shop", "pod": name, "instance": name}


def targets(now: float) -> Iterator[object]:
    """A pod's number is its start time divided by REPLACEMENT_SECONDS."""
    newest = int(now / REPLACEMENT_SECONDS)
    for pod in range(newest, newest - POD_COUNT, -1):
        labels = {"__metrics_path__": f"/{pod}"} | target_labels(pod)
        yield {"targets": [f"127.0.0.1:{PODS_PORT}"], "labels": labels}


def metrics(pod: int, now: float) -> Iterator[str]:
    age = now - pod * REPLACEMENT_SECONDS
    for reporter, caller, callee in [("destination", pod - 1, pod), ("source", pod, pod + 1)]:
        edge = (
            f'reporter="{reporter}",source_workload="{workload(caller)}",source_workload_namespace="shop",'
            f'destination_workload="{workload(callee)}",destination_workload_namespace="shop",'
            f'destination_service="{workload(callee)}.shop.svc.cluster.local"'
        )
        yield f'istio_tcp_sent_bytes_total{{{edge},request_protocol="tcp"}} {int(age * 900)}\n'
        for code, rate in REQUESTS_PER_SECOND.items():
            labels, count = f'{edge},request_protocol="http",response_code="{code}"', int(age * rate)
            yield f"istio_requests_total{{{labels}}} {count}\n"
            yield f"istio_request_duration_milliseconds_count{{{labels}}} {count}\n"
            yield f"istio_request_duration_milliseconds_sum{{{labels}}} {count * 61.7}\n"
            for bound, share in SHARE_BY_BOUND.items():
                yield f'istio_request_duration_milliseconds_bucket{{{labels},le="{bound}"}} {int(count * share)}\n'
