"""What a month of one service costs if its blocks are in a bucket and nothing is cached.

    make bench NAME=bucket
    Benchmarks/Serving/run bucket --days 4 --series 2000

The bucket is a MinIO behind a proxy that delays each request. Each query has a tenth of the series, with a sample a
minute. The process restarts before each query, and the answer must equal the one from the database.
"""

import argparse
import asyncio
import contextlib
import json
import multiprocessing
import pathlib
import shutil
import socket
import statistics
import subprocess
import tempfile
import time
import urllib.parse
import urllib.request
from collections.abc import Iterator

from counters import scrape
from server import ROOT, Server

DAY = 24 * 3600
# Scrapes are numbered every 15 s; each request has 120 of every fourth.
EVERY, TOGETHER = 4, 120
KEY, SECRET = "benchmark", "not-a-secret"
# Blocks are sorted by labels, so the series of a pod are neighbours, and those of an operation are not.
MATCHERS = {"neighbouring pods": 'pod=~".*0[0-9]"', "two operations of each pod": 'operation=~"operation-0[01]"'}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--days", type=int, default=30)
    parser.add_argument("--series", type=int, default=4000)
    parser.add_argument("--delay", type=float, default=0.03, help="seconds added to each request")
    options = parser.parse_args()
    end = int(time.time()) // DAY * DAY - 2 * DAY
    start = end - options.days * DAY
    times = urllib.parse.urlencode({"start": start, "end": end, "step": 3600, "nocache": 1})
    paths = {
        title: f"/prometheus/api/v1/query_range?{times}&query="
        + urllib.parse.quote(f"sum by (service) (rate(requests_total{{{matcher}}}[5m]))")
        for title, matcher in MATCHERS.items()
    }
    arguments = ["--limits-max-series=0", "--compactor-interval=24h", "--telemetry-self-monitoring-interval=0"]
    with minio() as port, delayed(port, options.delay) as proxy, Server(arguments) as server:
        for first in range(0, options.days * DAY // 15, EVERY * TOGETHER):
            scrape(server, options.series, range(first, first + EVERY * TOGETHER, EVERY), start * 1000)
        server.client().request("/ingester/flush", b"")
        while_stopped(server, "compact")
        expected = {title: measure(server, path, f"{title}, database") for title, path in paths.items()}
        bucket = [
            "--store-objects=s3://blocks",
            f"--objects-endpoint=http://127.0.0.1:{proxy}",
            f"--objects-access-key-id={KEY}",
            f"--objects-secret-access-key={SECRET}",
            "--objects-move-after=1d",
        ]
        server.arguments += bucket
        while_stopped(server, "blocks", "move", *bucket)
        # Queries wait for the first sweep, which the restarts would interrupt.
        while_stopped(server, "blocks", "sweep", *bucket)
        if server.command("blocks", "list", "--json").count('"object"') != options.days:
            raise RuntimeError("not every day is one block in the bucket")
        for title, path in paths.items():
            if measure(server, path, f"{title}, bucket with {options.delay * 1000:.0f} ms") != expected[title]:
                raise RuntimeError("the answer from the bucket differs")


def while_stopped(server: Server, *command: str) -> None:
    server.process.terminate()
    server.process.wait()
    print(server.command(*command).splitlines()[-1], flush=True)
    server.start()


def measure(server: Server, path: str, place: str) -> object:
    """Prints what the query takes in a new process, and returns its result."""
    seconds = []
    for _ in range(5):
        server.restart()
        client = server.client()
        seconds.append(client.request(path))
    result = json.loads(client.answer)["data"]["result"]
    if not result:
        raise RuntimeError(f"{place}: the query finds nothing")
    client.request("/metrics")
    lines = [line for line in client.answer.decode().splitlines() if 'operation="read"' in line]
    reads, size = (
        sum(float(line.split()[-1]) for line in lines if line.startswith(f"engram_objects_{name}_total"))
        for name in ("requests", "transferred_bytes")
    )
    print(
        f"{place}: median {statistics.median(seconds):.2f} s, slowest {max(seconds):.2f} s,"
        f" {reads:.0f} requests for {size / 1e6:.1f} MB",
        flush=True,
    )
    return result


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as free:
        return int(free.getsockname()[1])


@contextlib.contextmanager
def minio() -> Iterator[int]:
    """The port of a server with the bucket `blocks`."""
    program = shutil.which("minio") or ROOT / ".build-tools/minio/bin/minio"
    port = free_port()
    with tempfile.TemporaryDirectory(prefix="engram-bench-") as folder:
        pathlib.Path(folder, "objects/blocks").mkdir(parents=True)
        environment = {"HOME": folder, "PATH": "/usr/bin:/bin", "MINIO_ROOT_USER": KEY, "MINIO_ROOT_PASSWORD": SECRET}
        # It must talk to nobody else.
        environment |= {f"MINIO_{name}": "off" for name in ("UPDATE", "CALLHOME_ENABLE", "BROWSER")}
        environment["AWS_EC2_METADATA_DISABLED"] = "true"
        command = [str(program), "server", "--quiet", f"--address=127.0.0.1:{port}", f"{folder}/objects"]
        with subprocess.Popen(command, env=environment, stdout=subprocess.DEVNULL) as process:
            try:
                while not is_ready(port):
                    if process.poll() is not None:
                        raise RuntimeError("minio has ended")
                    time.sleep(0.1)
                yield port
            finally:
                process.kill()


def is_ready(port: int) -> bool:
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:{port}/minio/health/cluster"):
            return True
    except OSError:
        return False


@contextlib.contextmanager
def delayed(port: int, seconds: float) -> Iterator[int]:
    """A port that leads to another one; what a client sends arrives later."""
    with socket.create_server(("127.0.0.1", 0), backlog=1024) as listener:
        process = multiprocessing.Process(target=relay, args=(listener, port, seconds))
        process.start()
        try:
            yield listener.getsockname()[1]
        finally:
            process.kill()
            process.join()


def relay(listener: socket.socket, port: int, seconds: float) -> None:
    async def carry(reader: asyncio.StreamReader, writer: asyncio.StreamWriter, delay: float) -> None:
        later = asyncio.get_running_loop().call_later
        with contextlib.suppress(ConnectionError):
            while data := await reader.read(1 << 20):
                later(delay, writer.write, data)
        later(delay, writer.close)

    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        writer.get_extra_info("socket").setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        inner, outer = await asyncio.open_connection("127.0.0.1", port)
        await asyncio.gather(carry(reader, outer, seconds), carry(inner, writer, 0))

    async def serve() -> None:
        await (await asyncio.start_server(accept, sock=listener)).serve_forever()

    asyncio.run(serve())


if __name__ == "__main__":
    main()
