"""What a sample costs when a tenant has few or millions of series.

    make build && Benchmarks/Serving/run series --series 100000 5000000
    Benchmarks/Serving/run series --series 10000000 --scrapes 480    # a whole window, 45 minutes

Each size gets a server of its own. All series are scraped several times, as fast as the server takes them. The first
scrapes, which create them, are shown apart. Then come a count of all series, a crash, the restart, and a flush during
which the scrapes go on every 15 s. Scrapes and queries have medians; what a server does only once is marked so.
"""

import argparse
import json
import pathlib
import statistics
import time
import urllib.parse
from concurrent.futures import ThreadPoolExecutor, wait
from typing import Any

import usage
from counters import INTERVAL, scrape
from server import Server

WINDOW = 2 * 3_600_000
QUERY_RUNS = 5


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
    batches = [range(first, min(first + together, scrapes)) for first in range(0, scrapes, together)]
    write("created (once)", server, series, batches[:1], start)
    if batches[1:]:
        write("scraped", server, series, batches[1:], start)
    end = start + scrapes * INTERVAL
    ask("from memory", server, series, start, end)
    print(f"  after kill -9 (once): {server.restart():.2f} s until ready", flush=True)
    ask("after the restart", server, series, start, end)
    flush(server, series, scrapes, start)
    ask("from blocks", server, series, start, end)


def write(title: str, server: Server, series: int, batches: list[range], start: int) -> None:
    """Sends one batch of scrapes after the other, and prints what they cost."""
    log = pathlib.Path(server.directory.name, "data")
    count = series * sum(map(len, batches)) / 1e6
    cpu, size = server.cpu, used(log)
    times: list[float] = []
    costs = []
    shown = time.monotonic()
    for numbers in batches:
        before = usage.exact_cpu_seconds(server.process.pid)
        times.append(scrape(server, series, numbers, start))
        costs.append((usage.exact_cpu_seconds(server.process.pid) - before) / (series * len(numbers)) * 1e6)
        if time.monotonic() - shown > 60:
            shown = time.monotonic()
            print(f"    {numbers.stop} of {batches[-1].stop} scrapes, {server.memory / 1e6:,.0f} MB", flush=True)
    # The median misses checkpoints, which only some scrapes meet, so the total stands beside it.
    print(
        f"  {title}: median {statistics.median(costs):.2f} CPU s per million samples;"
        f" in total {(server.cpu - cpu) / count:.2f}, {count / sum(times):.2f} million/s,"
        f" {(used(log) - size) / count / 1e6:.1f} bytes of log a sample, {server.memory / series:.0f} bytes a series;"
        f" all series in {statistics.median(times):.1f} s, at most {max(times):.1f} s",
        flush=True,
    )


def flush(server: Server, series: int, scrapes: int, start: int) -> None:
    """Flushes the samples, while the series are scraped every 15 s."""
    cpu = server.cpu
    times: list[float] = []
    with ThreadPoolExecutor(1) as pool:
        flushing = pool.submit(server.client().request, "/ingester/flush", b"")
        # Scrapes that came at once would be flushed, too.
        pause = 1.0
        while not wait([flushing], pause).done:
            number = scrapes + len(times)
            times.append(scrape(server, series, range(number, number + 1), start))
            pause = max(0, INTERVAL / 1000 - times[-1])
    memory = f"{server.memory / 1e6:,.0f} MB, peak {server.peak_memory / 1e6:,.0f} MB"
    print(f"  flush (once): {flushing.result():.1f} s, {server.cpu - cpu:.0f} CPU s, {memory}", flush=True)
    if times:
        print(f"  {len(times)} scrapes beside it: {statistics.median(times):.1f} s each, at most {max(times):.1f} s")


def ask(place: str, server: Server, series: int, start: int, end: int) -> None:
    """A count of all series, and the rate of one pod over the whole time."""
    counts, rates = [], []
    for _ in range(QUERY_RUNS):
        seconds, result = get(server, "query", query='count({__name__!=""})', time=end // 1000)
        if [int(one["value"][1]) for one in result] != [series]:
            raise RuntimeError(f"there should be {series} series: {result}")
        counts.append(seconds)
        pod = f'sum(rate(requests_total{{pod="service-7c9f8b-{series // 40:07}"}}[5m]))'
        seconds, result = get(server, "query_range", query=pod, start=start // 1000, end=end // 1000, step=15)
        if not result:
            raise RuntimeError(f"{pod} has no result")
        rates.append(seconds * 1000)
    peak = f"peak {server.peak_memory / 1e6:,.0f} MB"
    print(f"  count of all {place}: median {statistics.median(counts):.2f} s, first {counts[0]:.2f} s, {peak}")
    print(f"  rate of one pod {place}: median {statistics.median(rates):.1f} ms, first {rates[0]:.1f} ms", flush=True)


def get(server: Server, route: str, **parameters: str | int) -> tuple[float, list[dict[str, Any]]]:
    """Seconds that a query takes without kept results, and its result."""
    client = server.client()
    seconds = client.request(f"/prometheus/api/v1/{route}?" + urllib.parse.urlencode(parameters | {"nocache": 1}))
    return seconds, json.loads(client.answer)["data"]["result"]


def used(directory: pathlib.Path) -> int:
    """Bytes of the files that are in use; the log reserves more."""
    return sum(file.stat().st_blocks * 512 for file in directory.rglob("*") if file.is_file())


if __name__ == "__main__":
    main()
