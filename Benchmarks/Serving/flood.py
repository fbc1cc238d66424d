"""How long small writes of one tenant take beside another one's flood of new series.

    make bench NAME=flood

Prints the times of 200 small writes alone and beside the flood, and how many new series are stored in a second.
The figures are the medians of three rounds.
"""

import argparse
import multiprocessing
import multiprocessing.sharedctypes
import os
import time

from cramjam import snappy

import medians
from server import Mesh, Server

ROUNDS = 3
PATH = "/api/v1/push"
# Has the same length in each request, so that a request is made from the one before by replacing it.
MARK = "run-%08d"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, default=2000, help="new series in each request of the flood")
    parser.add_argument("--connections", type=int, default=16, help="connections of the flood")
    parser.add_argument("--seconds", type=int, default=4, help="duration of each round")
    options = parser.parse_args()
    with Server(["--auth-mode", "header", "--telemetry-self-monitoring-interval", "0"]) as server:
        write(server, 2)
        report("small writes alone", medians.of_columns(write(server, options.seconds) for _ in range(ROUNDS)))
        stored = multiprocessing.Value("q", 0)
        flood = [
            multiprocessing.Process(target=send, args=(server, number, options.series, stored), daemon=True)
            for number in range(options.connections)
        ]
        for process in flood:
            process.start()
        time.sleep(3)

        def beside_flood() -> list[float]:
            began, before, cpu = time.monotonic(), stored.value, server.cpu
            times = write(server, options.seconds)
            count = stored.value - before
            return [count / (time.monotonic() - began), (server.cpu - cpu) / count * 1e6, *times]

        rate, cost, *times = medians.of_columns(beside_flood() for _ in range(ROUNDS))
        report(f"small writes beside {options.connections} connections with new series", times)
        print(f"new series in a second: {rate:.0f}, CPU s for a million: {cost:.1f}")
        for process in flood:
            process.terminate()
            process.join()


def write(server: Server, seconds: int) -> list[float]:
    """Sends 200 requests with a sample of each of 100 series, evenly over the time; returns the figures of `report`."""
    client = server.client(**{"X-Scope-OrgID": "small"})
    mesh = Mesh(100)
    times = []
    for _ in range(200):
        body = mesh.request(range(100), [int(time.time() * 1000)])
        times.append(client.request(PATH, body) * 1000)
        time.sleep(seconds / 200)
    times.sort()
    return [times[100], times[198], times[199]]


def report(title: str, times: list[float]) -> None:
    median, high, worst = times
    print(f"{title}: median {median:.1f} ms, 99th {high:.1f} ms, worst {worst:.1f} ms", flush=True)


def send(server: Server, number: int, series: int, stored: "multiprocessing.sharedctypes.Synchronized[int]") -> None:
    """Sends new series until the process ends."""
    os.nice(10)
    client = server.client(**{"X-Scope-OrgID": "flood"})
    template = bytes(
        snappy.decompress_raw(Mesh(series, version=MARK % 0).request(range(series), [int(time.time() * 1000)]))
    )
    run = number * 1_000_000
    while True:
        run += 1
        body = template.replace((MARK % 0).encode(), (MARK % run).encode())
        client.request(PATH, bytes(snappy.compress_raw(body)))
        with stored:
            stored.value += series


if __name__ == "__main__":
    main()
