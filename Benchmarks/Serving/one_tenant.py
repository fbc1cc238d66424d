"""How many cores an ingester uses for the writes of one tenant.

    make bench NAME=tenant

A distributor needs more CPU time than an ingester, so that none can keep an ingester busy on the same machine. This
sends the messages of `docs/reference/formats/rpc.md` itself instead, over two streams.
The figures are the medians of five rounds.
"""

import argparse
import ctypes
import socket
import struct
import time
from concurrent.futures import ThreadPoolExecutor

import numpy as np

import medians
import usage
from local_cluster import LocalCluster
from server import field

TENANT = b"tenant-1"
STREAMS = 2
ROUNDS = 5
ROWS = 2000
# Batches of a stream without a reply; together they are smaller than the window of HTTP/2.
IN_FLIGHT = 32
INTERVAL = 15_000
DATA, HEADERS, SETTINGS, WINDOW_UPDATE = 0, 1, 4, 8


class Hash128(ctypes.Structure):
    _fields_ = (("low", ctypes.c_uint64), ("high", ctypes.c_uint64))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, default=200_000)
    parser.add_argument("--scrapes", type=int, default=80, help="scrapes in each round")
    parser.add_argument("--port-base", type=int, default=19000)
    options = parser.parse_args()
    groups = [Rows(first) for first in range(0, options.series, ROWS)]
    start = int(time.time() * 1000) - ROUNDS * options.scrapes * INTERVAL
    with LocalCluster(options.port_base) as cluster, ThreadPoolExecutor(STREAMS) as threads:
        ingester = cluster.process_id("ingester-1")
        streams = [Stream(options.port_base + 120) for _ in range(STREAMS)]

        def send(scrapes: range) -> None:
            shares = [threads.submit(one.send, groups[n::STREAMS], scrapes, start) for n, one in enumerate(streams)]
            for share in shares:
                share.result()

        def measure(first: int) -> tuple[float, float, float]:
            before = time.perf_counter(), usage.cpu_seconds(ingester), time.process_time()
            send(range(first, first + options.scrapes))
            after = time.perf_counter(), usage.cpu_seconds(ingester), time.process_time()
            elapsed, server, client = (end - begin for begin, end in zip(before, after, strict=True))
            return len(groups) * ROWS * options.scrapes / elapsed, server / elapsed, client / elapsed

        send(range(1))
        rate, server, client = medians.of_columns(measure(1 + number * options.scrapes) for number in range(ROUNDS))
        print(f"{rate / 1e6:.1f} million samples/s")
        print(f"the ingester used {server:.2f} cores, this client {client:.2f}")
        for stream in streams:
            stream.socket.close()


class Rows:
    """The series of one batch."""

    def __init__(self, first: int) -> None:
        xxhash = ctypes.CDLL("libxxhash.so.0")
        xxhash.XXH3_64bits.restype, xxhash.XXH3_128bits_withSeed.restype = ctypes.c_uint64, Hash128
        seed = ctypes.c_uint64(xxhash.XXH3_64bits(TENANT, ctypes.c_size_t(len(TENANT))))
        labels = [{b"__name__": b"requests_total", b"pod": b"%d" % number} for number in range(first, first + ROWS)]
        keys = [b"".join(field(1, field(1, name) + field(2, value)) for name, value in one.items()) for one in labels]
        hashes = [xxhash.XXH3_128bits_withSeed(key, ctypes.c_size_t(len(key)), seed) for key in keys]
        self.fingerprints = b"".join(struct.pack("<QQ", one.high, one.low) for one in hashes)
        self.keys = b"".join(keys)
        self.key_ends = np.cumsum([len(key) for key in keys], dtype="<u4").tobytes()
        self.speeds = np.arange(ROWS) % 50 + 1.0

    def batch(self, sequence: int, scrape: int, start: int) -> bytes:
        """A message of kind 1; that of the first scrape has the labels."""
        keys, ends = (self.keys, self.key_ends) if scrape == 0 else (b"", b"")
        counts = struct.pack("<IIIq", ROWS, ROWS, len(keys), start + scrape * INTERVAL)
        head = struct.pack("<BBHQBBBB", 1, 1, 0, sequence, 2 if keys else 0, 0, len(TENANT), 0) + counts
        return b"".join([head, TENANT, self.fingerprints, ends, keys, (self.speeds * scrape).tobytes()])


class Stream:
    """The call `Write` on a connection of its own."""

    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.reader = self.socket.makefile("rb")
        self.sent = self.answered = 0
        self.socket.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
        # Replies never fill these windows.
        self._write(SETTINGS, struct.pack(">HI", 4, 1 << 30), stream=0)
        self._write(WINDOW_UPDATE, struct.pack(">I", 1 << 30), stream=0)
        while self._read() != (SETTINGS, 1):
            pass
        headers = {b":method": b"POST", b":scheme": b"http", b":path": b"/engram.Ingester/Write", b":authority": b"x"}
        headers[b"content-type"] = b"application/grpc"
        block = b"".join(bytes([0, len(name)]) + name + bytes([len(value)]) + value for name, value in headers.items())
        self._write(HEADERS, block, flags=4)
        while self._read()[0] != HEADERS:
            pass

    def send(self, groups: list[Rows], scrapes: range, start: int) -> None:
        """Returns when all samples are stored."""
        for scrape in scrapes:
            for rows in groups:
                while self.sent - self.answered >= (IN_FLIGHT if scrape else 1):
                    self._read()
                self.sent += 1
                message = rows.batch(self.sent, scrape, start)
                self._write(DATA, struct.pack(">BI", 0, len(message)) + message)
        while self.answered < self.sent:
            self._read()

    def _write(self, kind: int, payload: bytes, flags: int = 0, stream: int = 1) -> None:
        self.socket.sendall(len(payload).to_bytes(3) + struct.pack(">BBI", kind, flags, stream) + payload)

    def _read(self) -> tuple[int, int]:
        """Reads a frame, and returns its type and flags."""
        size, kind, flags, _ = struct.unpack(">3sBBI", self.reader.read(9))
        payload = self.reader.read(int.from_bytes(size))
        if kind == SETTINGS and not flags:
            self._write(SETTINGS, b"", flags=1, stream=0)
        # The status, and then no unknown rows and no refusals.
        for status, faults in struct.iter_unpack("<9xB8xQ", payload) if kind == DATA else ():
            if status or faults:
                raise RuntimeError(f"the ingester has not stored a batch: {payload!r}")
            self.answered += 1
        return kind, flags


if __name__ == "__main__":
    main()
