"""The samples of a remote-write workload as OTLP, in batches of many resources as a collector sends them.

`job` and `instance` are the resource, all other labels are attributes of the points, and counters and histograms have
start times. So a server makes the same series of both.
"""

import collections
import gzip
import itertools
import pathlib
from collections.abc import Iterator
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from server import field
from workload.cluster import Cluster, Kind, Labels
from workload.file import HEADER, SAMPLES_PER_REQUEST, Workload, scrape
from workload.values import Floats

# The fields of a Metric that have its points.
GAUGE, SUM, HISTOGRAM = 5, 7, 9
# What these have besides their points: cumulative, and monotonic.
TRAITS = {GAUGE: b"", SUM: b"\x10\x02\x18\x01", HISTOGRAM: b"\x10\x02"}
# Stands before the time of each point, so that it can be found: the tag of the time, and eight bytes that no text has.
MARK = b"\x19" + b"\xff" * 8


class Point(NamedTuple):
    labels: Labels
    # The numbers of its series: one, or the buckets, the count and the sum of a histogram.
    series: range


def convert(
    source: Workload, cluster: Cluster, interval_seconds: int, has_histograms: bool
) -> tuple[Workload, Workload]:
    """Writes the samples of a workload beside it, without compression and with gzip."""
    batches = itertools.groupby(points(cluster, has_histograms), lambda point: point.series[0] // SAMPLES_PER_REQUEST)
    templates = [Template(cluster, list(batch), source.start) for _, batch in batches]
    scrapes = (source.end - source.start) // interval_seconds + 1
    plain = source._replace(path=pathlib.Path(f"{source.path}.otlp"), headers="")
    packed = source._replace(path=pathlib.Path(f"{source.path}.otlp.gz"), headers="Content-Encoding: gzip\r\n")
    with plain.path.open("wb") as plain_file, packed.path.open("wb") as packed_file:
        for values, times in itertools.islice(scrape(cluster, source.start, interval_seconds), scrapes):
            for group, template in enumerate(templates):
                message = template.fill(values, times)
                # The level of the collector.
                for file, body in (plain_file, message), (packed_file, gzip.compress(message, 6)):
                    file.write(HEADER.pack(len(body), template.samples, group) + body)
    for name, workload in ("OTLP", plain), ("OTLP with gzip", packed):
        print(f"{name}: {workload.path.stat().st_size / (len(cluster.series) * scrapes):.1f} bytes each", flush=True)
    return plain, packed


def points(cluster: Cluster, has_histograms: bool) -> Iterator[Point]:
    """A histogram that the end of the cluster cuts off is left out."""
    first = 0
    for number, series in enumerate(cluster.series):
        if not has_histograms or series.kind not in (Kind.BUCKET, Kind.COUNT):
            labels = {name.decode(): value.decode() for name, value in map(contents, contents(series.labels))}
            yield Point(labels, range(first, number + 1))
            first = number + 1


def contents(message: bytes) -> Iterator[bytes]:
    """The fields of a message whose lengths are below 128."""
    while message:
        yield message[2 : 2 + message[1]]
        message = message[2 + message[1] :]


def attributes(number: int, labels: Labels) -> bytes:
    pairs = (field(1, key.encode()) + field(2, field(1, value.encode())) for key, value in labels.items())
    return b"".join(field(number, pair) for pair in pairs)


class Template:
    """The encoded request of one group, in which only values and times change; each of them has eight bytes."""

    def __init__(self, cluster: Cluster, batch: list[Point], start: int) -> None:
        resources: dict[tuple[str, str], dict[tuple[str, int], list[Point]]] = {}
        for point in batch:
            name, is_histogram = point.labels.pop("__name__"), len(point.series) > 1
            kind = HISTOGRAM if is_histogram else SUM if name.endswith("_total") else GAUGE
            target = point.labels.pop("job"), point.labels.pop("instance")
            metrics = resources.setdefault(target, collections.defaultdict(list))
            metrics[name.removesuffix("_sum") if is_histogram else name, kind].append(point)
        # The series have counted for a day.
        started = b"\x11" + ((start - 86400) * 10**9).to_bytes(8, "little")
        message = b""
        for (job, instance), metrics in resources.items():
            scope = field(1, field(1, b"bench"))
            for (name, kind), own in metrics.items():
                data = b"".join(field(1, (b"" if kind == GAUGE else started) + encode(cluster, one)) for one in own)
                scope += field(2, field(1, name.encode()) + field(kind, data + TRAITS[kind]))
            resource = attributes(1, {"service.name": job, "service.instance.id": instance})
            message += field(1, field(1, resource) + field(2, scope))
        self.message = np.frombuffer(bytearray(message), np.uint8)
        self.samples = sum(len(point.series) for point in batch)
        self._locate(message, [point for metrics in resources.values() for own in metrics.values() for point in own])

    def _locate(self, message: bytes, ordered: list[Point]) -> None:
        """Finds for each number its offset and its series; a count is its series minus another one, if that is ≥ 0."""
        times, floats, counts = [], [], []
        offset = 0
        for point in ordered:
            offset = message.index(MARK, offset) + 1
            times.append((offset, point.series[0]))
            floats.append((offset + 9, point.series[-1]))
            buckets = point.series[:-2]
            if buckets:
                counts.append((offset + 18, point.series[-2], -1))
                first = offset + 26 + len(field(6, bytes(8 * len(buckets)))) - 8 * len(buckets)
                counts += [(first + 8 * index, one, one - 1 if index else -1) for index, one in enumerate(buckets)]
        self.times, self.floats = np.array(times), np.array(floats)
        self.counts = np.array(counts, np.int64).reshape(-1, 3)

    def fill(self, values: Floats, times: NDArray[np.int64]) -> bytes:
        """The message with the samples of one scrape of all series."""
        below = np.where(self.counts[:, 2] >= 0, values[self.counts[:, 2]], 0)
        for places, numbers in (
            (self.times, (times[self.times[:, 1]] * 10**6).astype("<u8")),
            (self.floats, values[self.floats[:, 1]].astype("<f8")),
            (self.counts, (values[self.counts[:, 1]] - below).astype("<u8")),
        ):
            self.message[places[:, :1] + np.arange(8)] = numbers.view(np.uint8).reshape(-1, 8)
        return self.message.tobytes()


def encode(cluster: Cluster, point: Point) -> bytes:
    """The fields of a point: its time, then its value, or its sum, count and buckets; all of them still empty."""
    buckets = point.series[:-2]
    if not buckets:
        return MARK + b"\x21" + bytes(8) + attributes(7, point.labels)
    bounds = np.array([cluster.series[one].bound for one in buckets[:-1]], "<f8").tobytes()
    totals = b"\x29" + bytes(8) + b"\x21" + bytes(8)
    return MARK + totals + field(6, bytes(8 * len(buckets))) + field(7, bounds) + attributes(9, point.labels)
