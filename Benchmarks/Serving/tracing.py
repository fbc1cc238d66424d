"""What Engram's own traces cost: small writes and queries with none, 1 % and all of them traced.

    make build && Benchmarks/Serving/run tracing [--rounds 20]

The servers get the same requests in turns. Two of them have tracing off; their ratio shows how exact the others are.
"""

import argparse
import contextlib
import ctypes
import http.server
import statistics
import threading
import time
from collections.abc import Sequence

from server import Mesh, Server

SERIES = 20
# A round takes about as long as a server collects spans for a batch.
PER_ROUND = 5000
QUERY = '/prometheus/api/v1/query?query=requests_total{code="200",method="GET"}'


class Receiver(http.server.BaseHTTPRequestHandler):
    """Takes spans and forgets them."""

    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_: object) -> None:
        pass


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=20, help=f"each has {PER_ROUND} requests to each server")
    rounds = parser.parse_args().rounds
    receiver = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Receiver)
    threading.Thread(target=receiver.serve_forever, daemon=True).start()
    off = ["--telemetry-self-monitoring-interval", "0"]
    on = [*off, "--tracing-endpoint", f"http://127.0.0.1:{receiver.server_port}", "--tracing-max-rate", "1000000"]
    flags = {
        "off": off,
        "off again": off,
        "1 %": [*on, "--tracing-sample-ratio", "0.01"],
        "100 %": [*on, "--tracing-sample-ratio", "1"],
    }
    with contextlib.ExitStack() as stack:
        servers = [stack.enter_context(Server(arguments)) for arguments in flags.values()]
        print(f"{'CPU time':20}" + "".join(f"{name:>18}" for name in flags))
        mesh, count = Mesh(SERIES), (rounds + 1) * PER_ROUND
        start = int(time.time() * 1000) - 10 * count
        writes = [("/api/v1/push", mesh.request(range(SERIES), [start + 10 * at])) for at in range(count)]
        report(f"write of {SERIES} samples", measure(servers, writes))
        report("query of a series", measure(servers, [(f"{QUERY}&time={start / 1000 + 1}", None)] * count))
        for name in ["sent", "dropped"]:
            counts = [spans(server, name) for server in servers]
            print(f"{'spans ' + name:20}" + "".join(f"{count:18.0f}" for count in counts))


def measure(servers: list[Server], requests: Sequence[tuple[str, bytes | None]]) -> list[list[float]]:
    """The CPU seconds of each server in each round but the first, with the sending of its spans."""
    clients = [server.client() for server in servers]
    rounds = []
    for first in range(0, len(requests), PER_ROUND):
        before = [cpu_seconds(server) for server in servers]
        for number, (path, body) in enumerate(requests[first : first + PER_ROUND]):
            # The order changes, because a server is faster after some others.
            turn = number % len(clients)
            for client in clients[turn:] + clients[:turn]:
                client.request(path, body)
        rounds.append([cpu_seconds(server) - then for server, then in zip(servers, before, strict=True)])
    return rounds[1:]


def cpu_seconds(server: Server) -> float:
    """Exact to the nanosecond, unlike the ticks in /proc."""
    clock = ctypes.c_int()
    if ctypes.CDLL(None).clock_getcpuclockid(server.process.pid, ctypes.byref(clock)):
        raise RuntimeError("the server has ended")
    return time.clock_gettime(clock.value)


def report(title: str, rounds: list[list[float]]) -> None:
    """Prints the median time of the first server, and the others' median ratios with their median deviations."""
    cells = [f"{statistics.median(row[0] for row in rounds) / PER_ROUND * 1e6:.0f} µs"]
    for index in range(1, len(rounds[0])):
        ratios = [row[index] / row[0] for row in rounds]
        median = statistics.median(ratios)
        cells.append(f"{median:.3f} ± {statistics.median(abs(ratio - median) for ratio in ratios):.3f}")
    print(f"{title:20}" + "".join(f"{cell:>18}" for cell in cells))


def spans(server: Server, outcome: str) -> float:
    client = server.client()
    client.request("/metrics")
    lines = client.answer.decode().splitlines()
    return sum(float(line.split()[-1]) for line in lines if line.startswith(f"engram_tracing_spans_{outcome}"))


if __name__ == "__main__":
    main()
