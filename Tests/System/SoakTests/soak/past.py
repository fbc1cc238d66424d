"""Writes the 90 minutes before the run for the simulated pods.

The counting of requests reads half an hour before its range, and an objective at least an hour. Without this past,
these queries would read more pods in each minute of the run, and their memory would look like a leak.
"""

import collections
import re
import time

import remote_write

from commands import expect

from . import pods
from .layout import PROCESSES

SECONDS = 5400


def write() -> None:
    pod = int((time.time() - SECONDS) / pods.REPLACEMENT_SECONDS)
    while seconds := scrape_times(pod):
        points: dict[str, list[tuple[int, float]]] = collections.defaultdict(list)
        for second in seconds:
            for line in pods.metrics(pod, second):
                series, value = line.split()
                points[series].append((second, float(value)))
        parts = [remote_write.series(labels(series, pod), samples) for series, samples in points.items()]
        status = remote_write.send(f"http://{PROCESSES['distributor-1']}", parts, {})
        expect(status == 204, f"the past of pod {pod} got status {status}")
        pod += 1


def scrape_times(pod: int) -> range:
    start = pod * pods.REPLACEMENT_SECONDS
    end = min(start + pods.POD_COUNT * pods.REPLACEMENT_SECONDS, int(time.time()))
    return range(start + pods.SCRAPE_SECONDS, end, pods.SCRAPE_SECONDS)


def labels(series: str, pod: int) -> dict[str, str]:
    own = dict(re.findall(r'(\w+)="([^"]*)"', series))
    return {"__name__": series.partition("{")[0], "job": pods.JOB} | own | pods.target_labels(pod)
