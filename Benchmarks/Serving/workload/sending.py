"""Sends a workload as fast as a server takes it."""

import collections
import math
import time
import urllib.parse
from concurrent.futures import ThreadPoolExecutor

from connection import Connection
from workload.file import Workload

CONNECTIONS = 4
# How far one connection may get ahead of another in the time of the samples. Servers refuse samples that are too old.
MAX_LEAD_SECONDS = 600
HEADERS = "Content-Type: application/x-protobuf\r\nUser-Agent: bench\r\nX-Scope-OrgID: tenant-1\r\n"


class Sender:
    """Keeps each series on one connection, as the shards of Prometheus do. Each has one request in flight."""

    def __init__(self, workload: Workload, url: str) -> None:
        self.url = url
        self.headers = HEADERS + workload.headers
        self.requests = list(workload.requests())
        self.samples = sum(request.samples for request in self.requests)
        self.seconds_per_request = workload.seconds_per_request
        # For each connection, the seconds of the workload that it has sent.
        self.progress = [0.0] * CONNECTIONS

    def send(self) -> list[float]:
        """Returns the seconds that each request took. Raises an error if the server refused one."""
        with ThreadPoolExecutor(CONNECTIONS) as threads:
            return [seconds for share in threads.map(self._send_share, range(CONNECTIONS)) for seconds in share]

    def _send_share(self, number: int) -> list[float]:
        path = urllib.parse.urlsplit(self.url).path
        share = [request for request in self.requests if request.group % CONNECTIONS == number]
        sent = collections.Counter[int]()
        latencies = []
        try:
            with Connection(self.url) as connection:
                for request in share:
                    self.progress[number] = sent[request.group] * self.seconds_per_request
                    sent[request.group] += 1
                    while self.progress[number] - min(self.progress) > MAX_LEAD_SECONDS:
                        time.sleep(0.001)
                    started = time.perf_counter()
                    connection.request("POST", path, self.headers, request.body)
                    latencies.append(time.perf_counter() - started)
        finally:
            # The others must not wait for a connection that has ended or failed.
            self.progress[number] = math.inf
        return latencies
