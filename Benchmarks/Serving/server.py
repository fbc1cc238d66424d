"""An Engram process for a benchmark, and a client that measures its requests."""

import http.client
import pathlib
import random
import socket
import ssl
import struct
import subprocess
import tempfile
import time
from collections.abc import Mapping, Sequence

from cramjam import snappy

import usage

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = ROOT / ".build/release/engram"
# Seconds; the flush of ten million series takes several minutes.
TIMEOUT = 3600


class Client:
    """One connection that is kept open."""

    def __init__(self, port: int, headers: Mapping[str, str], trust: ssl.SSLContext | None) -> None:
        self.headers = dict(headers)
        # The body of the last response.
        self.answer = b""
        self.connection = (
            http.client.HTTPSConnection("127.0.0.1", port, context=trust, timeout=TIMEOUT)
            if trust
            else http.client.HTTPConnection("127.0.0.1", port, timeout=TIMEOUT)
        )

    def request(self, path: str, body: bytes | None = None) -> float:
        """Sends a request and returns the seconds until the whole response was there."""
        started = time.perf_counter()
        self.connection.request("GET" if body is None else "POST", path, body, self.headers)
        response = self.connection.getresponse()
        self.answer = response.read()
        elapsed = time.perf_counter() - started
        if response.status >= 300:
            raise RuntimeError(f"{path[:100]}: {response.status} {self.answer[:300]!r}")
        return elapsed


class Server:
    """A process of its own in an empty directory; ends with the `with` block."""

    def __init__(self, arguments: Sequence[str] = (), trust: ssl.SSLContext | None = None) -> None:
        self.directory = tempfile.TemporaryDirectory(prefix="engram-bench-")
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port = free.getsockname()[1]
        self.trust = trust
        self.headers: dict[str, str] = {}
        self.store = ["--data-directory", f"{self.directory.name}/data"]
        self.arguments = ["--http-listen", f"127.0.0.1:{self.port}", *self.store, *arguments]

    def __enter__(self) -> "Server":
        self.start()
        return self

    def start(self) -> None:
        """Starts the process and waits until it is ready."""
        with open(f"{self.directory.name}/log", "wb") as log:
            self.process = subprocess.Popen([PROGRAM, *self.arguments], stdout=log, stderr=log)
        while True:
            try:
                self.client().request("/ready")
                return
            except (OSError, RuntimeError):
                if self.process.poll() is not None:
                    raise RuntimeError(pathlib.Path(self.directory.name, "log").read_text()) from None
                time.sleep(0.05)

    def __exit__(self, *_: object) -> None:
        self.process.terminate()
        self.process.wait()
        self.directory.cleanup()

    def restart(self) -> float:
        """Kills the process, and returns the seconds until a new one with its data is ready."""
        self.process.kill()
        self.process.wait()
        started = time.monotonic()
        self.start()
        return time.monotonic() - started

    def command(self, *arguments: str) -> str:
        """The output of an operator's command for this server's store."""
        command = [str(PROGRAM), *arguments, *self.store]
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()

    def client(self, **headers: str) -> Client:
        return Client(self.port, self.headers | headers, self.trust)

    @property
    def cpu(self) -> float:
        """CPU seconds since the start."""
        return usage.cpu_seconds(self.process.pid)

    @property
    def memory(self) -> int:
        """Resident bytes."""
        return usage.memory(self.process.pid)

    @property
    def peak_memory(self) -> int:
        """The most resident bytes since the start."""
        return usage.peak_memory(self.process.pid)


def field(number: int, content: bytes) -> bytes:
    return varint(number << 3 | 2) + varint(len(content)) + content


def varint(value: int) -> bytes:
    encoded = bytearray()
    while value > 127:
        encoded.append(value & 127 | 128)
        value >>= 7
    encoded.append(value)
    return bytes(encoded)


class Mesh:
    """Series of a mesh: counters of requests with ten labels, by service, pod and code.

    They also have the labels in `more`, which are the same for all.
    """

    def __init__(self, series: int, **more: str) -> None:
        numbers = random.Random(1)
        self.labels = []
        for number in range(series):
            pod = number // 20
            labels = {
                "__name__": "requests_total",
                "cluster": "production-west-2",
                "code": str(200 + number % 5 * 100),
                "instance": f"10.{pod >> 8 & 255}.{pod & 255}.7:15020",
                "job": "kubernetes-pods",
                "method": ["GET", "POST", "PUT", "DELETE"][number // 5 % 4],
                "namespace": f"team-{pod % 40}",
                "pod": f"service-{pod % 200}-7c9f8b{pod:05d}",
                "reporter": "destination",
                "service": f"service-{pod % 200}.team-{pod % 40}.svc.cluster.local",
            } | more
            self.labels.append(
                b"".join(field(1, field(1, k.encode()) + field(2, v.encode())) for k, v in labels.items())
            )
        self.values = [numbers.uniform(0, 1e6) for _ in range(series)]
        self.rates = [numbers.expovariate(0.1) for _ in range(series)]

    def request(self, series: range, times: Sequence[int]) -> bytes:
        """A remote-write body with a sample of each of the series at each time, in milliseconds."""
        body = bytearray()
        for number in series:
            samples = b""
            for at in times:
                self.values[number] += self.rates[number]
                value = struct.pack("<d", round(self.values[number]))
                samples += field(2, b"\x09" + value + b"\x10" + varint(at))
            body += field(1, self.labels[number] + samples)
        return bytes(snappy.compress_raw(bytes(body)))
