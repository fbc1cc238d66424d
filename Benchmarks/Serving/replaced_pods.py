"""Writes days of a mesh whose pods are replaced daily, with a scrape every 15 s or a multiple of it."""

import functools
import struct
from collections.abc import Iterator

import numpy as np
from cramjam import snappy
from numpy.typing import NDArray

from server import field, varint

INTERVAL = 15_000
SCRAPES_PER_DAY = 5760
# Scrapes in one request; pods are replaced between two requests.
TOGETHER = 120
PODS_PER_SERVICE = 4
# Istio's buckets, in milliseconds.
BOUNDS = [0.5, 1, 5, 10, 25, 50, 100, 250, 500, 1e3, 2500, 5e3, 1e4, 3e4, 6e4, 3e5, 6e5, 18e5, 36e5, np.inf]
# With the share of requests.
CODES = {"200": 0.97, "404": 0.025, "503": 0.005}
STALE = struct.unpack("<d", struct.pack("<Q", 0x7FF0000000000002))[0]
SAMPLE = np.dtype([("head", "V3"), ("value", "<f8"), ("tag", "u1"), ("time", "V6")])


def requests(pods: int, start: int, days: int, every: int) -> Iterator[bytes]:
    """The remote-write bodies in order of time; `start` is in milliseconds, and one of `every` scrapes is kept."""
    for first in range(0, days * SCRAPES_PER_DAY, TOGETHER):
        parts = (part for pod in range(pods) for part in scrapes(pod, first, start, every))
        yield bytes(snappy.compress_raw(b"".join(parts)))


def scrapes(pod: int, first: int, start: int, every: int) -> Iterator[bytes]:
    """The series of a request that belong to one pod."""
    generation, age = divmod(first + pod * 7 * TOGETHER, SCRAPES_PER_DAY)
    values = life(pod, generation % 5)[:, age + every - 1 : age + TOGETHER : every]
    numbers = np.arange(first + every - 1, first + TOGETHER, every)
    # Prometheus keeps to its schedule, but for a scrape in fifty.
    times = start + numbers * INTERVAL + pod * 7919 % 14_000 + ((numbers * numbers + pod) % 53 == 0) * (numbers % 17)
    samples = np.empty(values.shape, SAMPLE)
    samples["head"], samples["value"], samples["tag"] = np.void(b"\x12\x10\x09"), values, 0x10
    samples["time"] = (times[:, None] >> np.arange(0, 42, 7) & 127 | [128] * 5 + [0]).astype(np.uint8).view("V6")[:, 0]
    for head, row in zip(heads(pod, generation, len(numbers)), samples, strict=True):
        yield head
        yield row.tobytes()


@functools.lru_cache(maxsize=1024)
def heads(pod: int, generation: int, count: int) -> list[bytes]:
    """For each series of a pod, the bytes before its samples."""
    service = f"service-{pod // PODS_PER_SERVICE}"
    common = {
        "destination_service": f"{service}.shop.svc.cluster.local",
        "destination_workload": service,
        "instance": f"10.{generation % 256}.{pod // 256}.{pod % 256}:15020",
        "job": "kubernetes-pods",
        "namespace": "shop",
        "pod": f"{service}-{generation * 2654435761 % 16**8:08x}-{pod}",
        "reporter": "destination",
        "request_protocol": "http",
        "source_workload": "gateway",
    }
    duration = "istio_request_duration_milliseconds"
    own = [{"__name__": f"{duration}_bucket", "le": f"{le:.10g}".replace("inf", "+Inf")} for le in BOUNDS]
    own += [{"__name__": f"{duration}_count"}, {"__name__": f"{duration}_sum"}]
    own += [{"__name__": "istio_requests_total", "response_code": code} for code in CODES]
    own += [{"__name__": "envoy_server_memory_allocated"}, {"__name__": "up"}]
    pairs = [sorted((common | one).items()) for one in own]
    labels = [b"".join(field(1, field(1, k.encode()) + field(2, v.encode())) for k, v in one) for one in pairs]
    return [b"\x0a" + varint(len(one) + count * SAMPLE.itemsize) + one for one in labels]


@functools.cache
def life(pod: int, variant: int) -> NDArray[np.float64]:
    """The values of each series of a pod at each scrape of its day; one in five restarts once."""
    random = np.random.default_rng([pod, variant])
    load = 1 + 0.4 * np.sin(np.arange(SCRAPES_PER_DAY) * 2 * np.pi / SCRAPES_PER_DAY)
    # From a request in ten seconds to a hundred in each.
    counts = random.poisson(1.5 * 1000 ** (pod * 0.618 % 1) * load)
    typical = 5 + pod * 37 % 200
    shares = np.diff(1 - 1 / (1 + (np.array(BOUNDS) / typical) ** 2), prepend=0)
    buckets = random.multinomial(counts, shares).cumsum(axis=1).T
    milliseconds = np.rint(counts * typical * random.uniform(1, 2, SCRAPES_PER_DAY) * 20) / 20
    codes = random.multinomial(counts, list(CODES.values())).T
    counters = np.vstack([buckets, counts, milliseconds, codes]).cumsum(axis=1)
    if variant == 0:
        counters[:, 3000:] -= counters[:, 2999:3000].copy()
    memory = 30e6 + 8 * random.integers(-4000, 4000, SCRAPES_PER_DAY).cumsum()
    values: NDArray[np.float64] = np.vstack([counters, memory, np.ones(SCRAPES_PER_DAY)])
    values[:, -1] = STALE
    return values
