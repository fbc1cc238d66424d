"""What a sample costs when a tenant has few or millions of series.

    make build && Benchmarks/Serving/run series --series 100000 5000000
    Benchmarks/Serving/run series --series 10000000 --scrapes 480 --together 20    # a whole window, 40 minutes

Each size gets a server of its own. All series are scraped several times, as fast as the server takes them. The first
scrapes, which create them, are shown apart. Then come a count of all series, a crash, the restart and a flush.
"""

import argparse
import functools
import itertools
import pathlib
import threading
import time
import urllib.parse
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor

import numpy as np
from cramjam import snappy
from server import Server, field

PER_REQUEST = 2000
CONNECTIONS = 2
INTERVAL = 15_000
WINDOW = 2 * 3_600_000
# Counters grow by 1 to so much with each scrape, on average.
SPEEDS = 50
# Digits that differ between series and scrapes are written over these.
POD, OPERATION, VALUE, TIME = b"#######", b"%%", b"=" * 8, b"~" * 6


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, nargs="+", default=[100_000, 1_000_000, 5_000_000])
    parser.add_argument("--samples", type=int, default=50_000_000, help="samples of all scrapes")
    parser.add_argument("--scrapes", type=int, help="scrapes, instead of --samples")
    parser.add_argument("--together", type=int, default=1, help="scrapes in one request")
    options = parser.parse_args()
    limits = ["--limits-max-series", "0", "--limits-creation-grace-period", "7d"]
    for series in options.series:
        scrapes = options.scrapes or max(4, options.samples // series)
        with Server([*limits, "--telemetry-self-monitoring-interval", "0"]) as server:
            measure(server, series, scrapes, options.together)


def measure(server: Server, series: int, scrapes: int, together: int) -> None:
    # The samples are of the coming window, so that none is flushed before its time.
    start = (int(time.time() * 1000) // WINDOW + 1) * WINDOW
    print(f"{series:,} series", flush=True)
    log = pathlib.Path(server.directory.name, "data")
    batches = [range(first, min(first + together, scrapes)) for first in range(0, scrapes, together)]
    for title, part in [("created", batches[:1]), ("scraped", batches[1:])]:
        if not part:
            continue
        count = series * sum(map(len, part)) / 1e6
        cpu, began, size = server.cpu, time.monotonic(), used(log)
        for numbers in part:
            scrape(server, series, numbers, start)
        seconds = time.monotonic() - began
        print(
            f"  {title}: {(server.cpu - cpu) / count:.2f} CPU s per million samples, {count / seconds:.2f} million/s,"
            f" {(used(log) - size) / count / 1e6:.1f} bytes of log a sample,"
            f" {server.memory / series:.0f} bytes a series",
            flush=True,
        )
    end = (start + scrapes * INTERVAL) // 1000

    def ask(place: str) -> None:
        """A count of all series, and the rate of one pod over the whole time."""
        for _ in range(2):
            seconds = get(server, "query", query='count({__name__!=""})', time=end)
            print(f"  count of all {place}: {seconds:.2f} s, peak {server.peak_memory / 1e6:,.0f} MB", flush=True)
            pod = f'sum(rate(requests_total{{pod="service-7c9f8b-{series // 40:07}"}}[5m]))'
            seconds = get(server, "query_range", query=pod, start=start // 1000, end=end, step=15)
            print(f"  rate of one pod {place}: {seconds * 1000:.1f} ms", flush=True)

    ask("from memory")
    print(f"  after kill -9: {server.restart():.2f} s until ready", flush=True)
    ask("after the restart")
    cpu = server.cpu
    seconds = server.client().request("/ingester/flush", b"")
    memory = f"{server.memory / 1e6:,.0f} MB, peak {server.peak_memory / 1e6:,.0f} MB"
    print(f"  flush: {seconds:.1f} s, {server.cpu - cpu:.0f} CPU s, {memory}", flush=True)
    ask("from blocks")


def get(server: Server, route: str, **parameters: str | int) -> float:
    """Seconds that a query takes without remembered results."""
    return server.client().request(f"/prometheus/api/v1/{route}?" + urllib.parse.urlencode(parameters | {"nocache": 1}))


def used(directory: pathlib.Path) -> int:
    """Bytes of the files that are in use; the log reserves more."""
    return sum(file.stat().st_blocks * 512 for file in directory.rglob("*") if file.is_file())


def scrape(server: Server, series: int, numbers: range, start: int) -> None:
    """Sends the samples of these scrapes of each series."""
    local = threading.local()

    def send(first: int) -> None:
        if not hasattr(local, "client"):
            local.client = server.client()
        block = np.arange(first, min(series, first + PER_REQUEST))
        local.client.request("/api/v1/push", body(block, numbers, start))

    with ThreadPoolExecutor(CONNECTIONS) as pool:
        for _ in pool.map(send, range(0, series, PER_REQUEST)):
            pass


@functools.cache
def template(samples: int) -> np.ndarray:
    """A series of a mesh in which digits are missing."""
    labels = {
        "__name__": "requests_total",
        "cluster": "production-west-2",
        "container": "istio-proxy",
        "instance": f"10.0.{POD.decode()}:15020",
        "job": "kubernetes-pods",
        "namespace": "shop",
        "operation": f"operation-{OPERATION.decode()}",
        "pod": f"service-7c9f8b-{POD.decode()}",
        "reporter": "destination",
        "service": "checkout.shop.svc.cluster.local",
    }
    pairs = b"".join(field(1, field(1, k.encode()) + field(2, v.encode())) for k, v in labels.items())
    sample = field(2, b"\x09" + VALUE + b"\x10" + TIME)
    return np.frombuffer(field(1, pairs + sample * samples), dtype=np.uint8)


def body(series: np.ndarray, scrapes: range, start: int) -> bytes:
    """A remote-write body with a sample of each of the series in each of the scrapes."""
    rows = np.tile(template(len(scrapes)), (len(series), 1))
    put(rows, POD, [digits(series // 20, len(POD))])
    put(rows, OPERATION, [digits(series % 20, len(OPERATION))])
    # Counters of whole numbers that grow at different speeds, and unevenly.
    speed = series % SPEEDS + 1
    values = [
        (series * 7919 % 100_000 + scrape * speed + ((series + scrape) ** 2 * 40_503 >> 12) % speed).astype("<f8")
        for scrape in scrapes
    ]
    put(rows, VALUE, [value.reshape(-1, 1).view(np.uint8) for value in values])
    times = [start + scrape * INTERVAL + series // 20 % INTERVAL for scrape in scrapes]
    put(rows, TIME, [np.stack([at >> 7 * i & 127 | (128 if i < 5 else 0) for i in range(6)], 1) for at in times])
    return bytes(snappy.compress_raw(rows.reshape(-1)))


def digits(numbers: np.ndarray, width: int) -> np.ndarray:
    return np.stack([numbers // 10 ** (width - 1 - i) % 10 + ord("0") for i in range(width)], 1)


def put(rows: np.ndarray, mark: bytes, columns: Sequence[np.ndarray]) -> None:
    """Writes the columns over the places with the mark, in turn."""
    text = rows[0].tobytes()
    place = text.find(mark)
    for column in itertools.cycle(columns):
        if place < 0:
            break
        rows[:, place : place + len(mark)] = column
        place = text.find(mark, place + len(mark))


if __name__ == "__main__":
    main()
