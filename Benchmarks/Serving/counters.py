"""Writes millions of counters, with less CPU time than the server takes for them.

All series have the same length and differ in a few digits. So their snappy elements are the same, too: copies from the
series before, and the digits as literals. A request is these elements for each series, with the digits filled in.
"""

import functools
import re
import time
from concurrent.futures import ProcessPoolExecutor

import numpy as np

from server import Client, Server, field, varint

PER_REQUEST = 2000
PER_POD = 20
CONNECTIONS = 4
INTERVAL = 15_000
# Counters grow by 1 to so much with each scrape, on average.
SPEEDS = 50
# What differs between series and scrapes is written over these.
POD, OPERATION, VALUE, TIME = MARKS = b"#######", b"%%", b"=" * 8, b"~" * 6
LABELS = {
    b"__name__": b"requests_total",
    b"cluster": b"production-west-2",
    b"container": b"istio-proxy",
    b"instance": b"10.0." + POD + b":15020",
    b"job": b"kubernetes-pods",
    b"namespace": b"shop",
    b"operation": b"operation-" + OPERATION,
    b"pod": b"service-7c9f8b-" + POD,
    b"reporter": b"destination",
    b"service": b"checkout.shop.svc.cluster.local",
}


def scrape(server: Server, series: int, numbers: range, start: int) -> float:
    """Sends the samples of these scrapes of each series, and returns the seconds that it took.

    Scrape 0 is at `start`, in milliseconds.
    """
    return scrape_port(server.port, series, numbers, start)


def scrape_port(port: int, series: int, numbers: range, start: int) -> float:
    """The same for whatever listens on a port of loopback."""
    began = time.monotonic()
    firsts = range(0, series, PER_REQUEST)
    shares = [firsts[number::CONNECTIONS] for number in range(CONNECTIONS)]
    for sent in [senders().submit(send, port, share, series, numbers, start) for share in shares]:
        sent.result()
    return time.monotonic() - began


@functools.cache
def senders() -> ProcessPoolExecutor:
    """Threads would spend half of their time on handing Python's lock to each other."""
    return ProcessPoolExecutor(CONNECTIONS)


def send(port: int, firsts: range, series: int, numbers: range, start: int) -> None:
    """Sends the requests that begin with these series, over one connection."""
    client = Client(port, {}, None)
    body = Body(len(numbers))
    for first in firsts:
        client.request("/api/v1/push", body.fill(range(first, min(series, first + PER_REQUEST)), numbers, start))


class Body:
    """The snappy elements of a request in which each series has some samples."""

    def __init__(self, samples: int) -> None:
        pairs = b"".join(field(1, field(1, name) + field(2, value)) for name, value in LABELS.items())
        plain = field(1, pairs + field(2, b"\x09" + VALUE + b"\x10" + TIME) * samples)
        elements = bytearray()
        places: dict[bytes, list[int]] = {mark: [] for mark in MARKS}
        # For each byte of a mark, its place in the plain series and in the elements.
        moves = []
        done = 0
        for part in re.split(b"(" + b"|".join(MARKS) + b")", plain):
            if part in MARKS:
                elements.append(len(part) - 1 << 2)
                places[part].append(len(elements))
                moves += [(done + i, len(elements) + i) for i in range(len(part))]
                elements += part
            else:
                for first in range(0, len(part), 64):
                    elements.append(min(64, len(part) - first) - 1 << 2 | 2)
                    elements += len(plain).to_bytes(2, "little")
            done += len(part)
        self.plain = np.frombuffer(bytearray(plain), np.uint8)
        self.moves = np.array(moves).T
        self.rows = np.frombuffer(elements * PER_REQUEST, np.uint8).reshape(-1, PER_POD, len(elements))
        # For each mark its places in all rows, by pod and operation.
        self.columns = {mark: [items(self.rows[..., at : at + len(mark)]) for at in places[mark]] for mark in MARKS}
        self.columns[OPERATION][0][:] = digits(np.arange(PER_POD), len(OPERATION))

    def fill(self, series: range, scrapes: range, start: int) -> bytes:
        """A remote-write body with a sample of each of the series in each of the scrapes."""
        numbers = np.arange(series.start, series.start + PER_REQUEST).reshape(-1, PER_POD)
        pods = numbers[:, :1] // PER_POD
        names = digits(pods, len(POD))
        for column in self.columns[POD]:
            column[:] = names
        speed, base = numbers % SPEEDS + 1, numbers * 7919 % 100_000
        for scrape, values, times in zip(scrapes, self.columns[VALUE], self.columns[TIME], strict=True):
            # Whole numbers that grow at different speeds, and unevenly.
            values.view("<f8")[:] = base + scrape * speed + ((numbers + scrape) ** 2 * 40_503 >> 12) % speed
            at = start + scrape * INTERVAL + pods % INTERVAL
            times[:] = items((at[..., None] >> np.arange(0, 42, 7) & 127 | [128] * 5 + [0]).astype(np.uint8))
        rows = self.rows.reshape(PER_REQUEST, -1)[: len(series)]
        # The first series has none to copy from: it is one long literal.
        self.plain[self.moves[0]] = rows[0, self.moves[1]]
        head = varint(len(self.plain) * len(rows)) + bytes([61 << 2]) + (len(self.plain) - 1).to_bytes(2, "little")
        return b"".join([head, self.plain.data, rows[1:].data])


def digits(numbers: np.ndarray, width: int) -> np.ndarray:
    return items((numbers[..., None] // 10 ** np.arange(width - 1, -1, -1) % 10 + ord("0")).astype(np.uint8))


def items(array: np.ndarray) -> np.ndarray:
    """The same memory with the bytes along the last axis as one item, which is copied at once."""
    return array.view(f"V{array.shape[-1]}")[..., 0]
