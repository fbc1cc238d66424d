"""How long small writes of one tenant take beside another one's flood of new series.

    make build && Benchmarks/Serving/run flood

Prints the times of 200 small writes alone and beside the flood, and how many new series are stored in a second.
"""

import argparse
import multiprocessing
import multiprocessing.sharedctypes
import os
import time

from cramjam import snappy

from server import Mesh, Server

PATH = "/api/v1/push"
# Has the same length in each request, so that a request is made from the one before by replacing it.
MARK = "run-%08d"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--series", type=int, default=2000, help="new series in each request of the flood")
    parser.add_argument("--connections", type=int, default=16, help="connections of the flood")
    parser.add_argument("--seconds", type=int, default=10, help="duration of each part")
    options = parser.parse_args()
    with Server(["--auth-mode", "header", "--telemetry-self-monitoring-interval", "0"]) as server:
        write(server, 2, "warm up")
        write(server, options.seconds, "small writes alone")
        stored = multiprocessing.Value("q", 0)
        flood = [
            multiprocessing.Process(target=send, args=(server, number, options.series, stored), daemon=True)
            for number in range(options.connections)
        ]
        for process in flood:
            process.start()
        time.sleep(3)
        began, before, cpu = time.monotonic(), stored.value, server.cpu
        write(server, options.seconds, f"small writes beside {options.connections} connections with new series")
        count, elapsed = stored.value - before, time.monotonic() - began
        cost = (server.cpu - cpu) / count * 1e6
        print(f"new series in a second: {count / elapsed:.0f}, CPU s for a million: {cost:.1f}")
        for process in flood:
            process.terminate()
            process.join()


def write(server: Server, seconds: int, title: str) -> None:
    """Sends 200 requests with a sample of each of 100 series, evenly over the time, and prints how long they took."""
    client = server.client(**{"X-Scope-OrgID": "small"})
    mesh = Mesh(100)
    times = []
    for _ in range(200):
        body = mesh.request(range(100), [int(time.time() * 1000)])
        times.append(client.request(PATH, body) * 1000)
        time.sleep(seconds / 200)
    times.sort()
    print(f"{title}: median {times[100]:.1f} ms, 99th {times[198]:.1f} ms, worst {times[199]:.1f} ms", flush=True)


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
