"""A file of remote-write bodies that are ready to send, so that sending takes little CPU time.

Each body follows a header, in little endian: its size (u32), its samples (u32), two zero bytes, and its group (u16).
A group is a fixed set of series. Its bodies must be sent in order, over one connection.

Unlike Prometheus, the bodies encode values of zero too, and have no metadata, exemplars or staleness markers.
"""

import mmap
import pathlib
import struct
import time
from collections.abc import Iterator
from typing import NamedTuple

import numpy as np
from cramjam import snappy
from numpy.typing import NDArray

from server import field
from workload.cluster import SEED, Cluster, Series, encode_label
from workload.values import Floats, Values

HEADER = struct.Struct("<IIxxH")
SAMPLES_PER_REQUEST = 2000
# A scrape is late by at most so many milliseconds.
JITTER = 3
# The metric whose samples are counted after a crash.
PROBE_METRIC = "istio_requests_total"
# A Sample message with its tag. Timestamps from 1971 to 2109 are varints of 6 bytes.
SAMPLE = field(2, b"\x09" + bytes(8) + b"\x10" + bytes(6))
VALUE_OFFSET = 3


class Request(NamedTuple):
    body: memoryview
    samples: int
    group: int


class Workload(NamedTuple):
    path: pathlib.Path
    # The times of the first and the last scrape, in Unix seconds.
    start: int
    end: int
    # The time that the samples of one series in one request cover.
    seconds_per_request: int
    # The number of samples of PROBE_METRIC.
    probe_samples: int
    # The lines of HTTP that say what the bodies are.
    headers: str = "Content-Encoding: snappy\r\nX-Prometheus-Remote-Write-Version: 0.1.0\r\n"

    def requests(self) -> Iterator[Request]:
        """All requests in the order of sending. Their bodies are mapped into memory, not copied."""
        with self.path.open("rb") as file:
            rest = memoryview(mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ))
        while rest:
            size, samples, group = HEADER.unpack_from(rest)
            yield Request(rest[HEADER.size : HEADER.size + size], samples, group)
            rest = rest[HEADER.size + size :]


def generate(
    path: pathlib.Path,
    series: int,
    scrapes: int,
    interval_seconds: int,
    scrapes_per_request: int = 1,
    start: int | None = None,
) -> Workload:
    """Writes a workload. The same arguments give the same bytes; without a `start`, the scrapes end now."""
    if scrapes % scrapes_per_request:
        raise ValueError(f"{scrapes} scrapes are not a multiple of {scrapes_per_request}")
    if start is None:
        start = int(time.time()) - scrapes * interval_seconds
    cluster = Cluster(series)
    count = SAMPLES_PER_REQUEST // scrapes_per_request
    shares = [slice(first, first + count) for first in range(0, series, count)]
    templates = [Template(cluster.series[share], scrapes_per_request) for share in shares]
    source = scrape(cluster, start, interval_seconds)
    with path.open("wb") as file:
        for _ in range(scrapes // scrapes_per_request):
            batch = [next(source) for _ in range(scrapes_per_request)]
            values = np.stack([values for values, _ in batch], axis=1)
            times = np.stack([times for _, times in batch], axis=1)
            for group, (share, template) in enumerate(zip(shares, templates, strict=True)):
                body = template.fill(values[share], times[share])
                file.write(HEADER.pack(len(body), values[share].size, group) + body)
    print(f"{series * scrapes} samples, {path.stat().st_size / (series * scrapes):.1f} bytes each", flush=True)
    probe = encode_label("__name__", PROBE_METRIC)
    return Workload(
        path,
        start,
        end=start + (scrapes - 1) * interval_seconds,
        seconds_per_request=scrapes_per_request * interval_seconds,
        probe_samples=scrapes * sum(one.labels.startswith(probe) for one in cluster.series),
    )


def scrape(cluster: Cluster, start: int, interval_seconds: int) -> Iterator[tuple[Floats, NDArray[np.int64]]]:
    """For each scrape without end, the values of all series and their times in milliseconds."""
    values = Values(cluster, interval_seconds)
    pods = np.array([series.pod for series in cluster.series])
    # Prometheus spreads its targets evenly over the interval.
    offsets = np.arange(cluster.pods + 1) * interval_seconds * 1000 // (cluster.pods + 1)
    random = np.random.default_rng([SEED, 3])
    now = start
    while True:
        values.step(now % 86400)
        times = now * 1000 + offsets + random.integers(0, JITTER + 1, len(offsets))
        yield values.now.copy(), times[pods]
        now += interval_seconds


class Template:
    """The encoded request of one group, in which only values and times change."""

    def __init__(self, series: list[Series], samples_per_series: int) -> None:
        messages = [field(1, one.labels + SAMPLE * samples_per_series) for one in series]
        self.message = np.frombuffer(bytearray(b"".join(messages)), np.uint8)
        ends = np.cumsum([len(message) for message in messages])
        samples = ends[:, None] + np.arange(-samples_per_series, 0) * len(SAMPLE)
        # For each sample, the offsets from the first byte of its value to the last byte of its time.
        self.offsets = samples.reshape(-1, 1) + np.arange(VALUE_OFFSET, len(SAMPLE))
        self.samples = self.message[self.offsets]

    def fill(self, values: Floats, times: NDArray[np.int64]) -> bytes:
        """The compressed body. Both arrays have a row for each series."""
        self.samples[:, :8] = np.ascontiguousarray(values, "<f8").reshape(-1, 1).view(np.uint8)
        self.samples[:, -6:] = times.reshape(-1, 1) >> np.arange(0, 42, 7) & 127 | [128] * 5 + [0]
        self.message[self.offsets] = self.samples
        return bytes(snappy.compress_raw(self.message.data))
