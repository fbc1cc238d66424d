"""What TLS and an access token cost, beside a server without them.

    make bench NAME=secure

Three servers get the same requests in turns: plain HTTP, TLS, and TLS with a token. Times are the medians of all
requests, and CPU times the medians of five rounds.
"""

import ssl
import subprocess
import tempfile
import time
from collections.abc import Sequence

import medians
import usage
from server import Mesh, Server

SERIES = 2000
ROUNDS = 5
QUERIES = {
    "one series": 'query?query=requests_total{pod="service-0-7c9f8b00000",code="200",method="GET"}',
    "1000 points": "query_range?query=vector(1)&start=1000&end=1999&step=1",
}


def authority(directory: str) -> tuple[list[str], ssl.SSLContext]:
    """Flags for a server with a certificate of its own, and what its clients trust."""
    certificate, key = f"{directory}/server.pem", f"{directory}/server.key"
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]
        + ["-subj", "/CN=engram", "-addext", "subjectAltName=IP:127.0.0.1", "-days", "2"]
        + ["-keyout", key, "-out", certificate],
        check=True,
        capture_output=True,
    )
    flags = ["--http-tls-certificate-file", certificate, "--http-tls-key-file", key]
    return flags, ssl.create_default_context(cafile=certificate)


def main() -> None:
    with tempfile.TemporaryDirectory() as directory:
        flags, trust = authority(directory)
        token = Server([*flags, "--auth-mode", "token"], trust)
        created = token.command("tokens", "create", "--all-tenants", "--scope", "read,write")
        token.headers = {"Authorization": f"Bearer {created}", "X-Scope-OrgID": "anonymous"}
        with Server() as plain, Server(flags, trust) as secure, token:
            measure({"plain": plain, "TLS": secure, "TLS and token": token})


def measure(servers: dict[str, Server]) -> None:
    mesh = Mesh(SERIES)
    now = int(time.time() * 1000) - 3_600_000
    bodies = [mesh.request(range(SERIES), [now + 15_000 * scrape]) for scrape in range(240)]
    print(f"{'':24}" + "".join(f"{name:>16}" for name in servers))
    times, cpu = send(list(servers.values()), [("/api/v1/push", body) for body in bodies])
    report("write, 2000 samples: ms", times, 1000)
    report("… CPU s a million", cpu, 1e6 / SERIES)
    for query, path in QUERIES.items():
        times, cpu = send(list(servers.values()), [(f"/prometheus/api/v1/{path}&nocache=1", None)] * 3000)
        report(f"{query}: ms", times, 1000)
        report("… CPU ms", cpu, 1000)


def send(servers: list[Server], requests: Sequence[tuple[str, bytes | None]]) -> tuple[list[float], list[float]]:
    """The median seconds of a request to each server, and its median CPU seconds."""
    clients = [server.client() for server in servers]
    count = len(requests) // ROUNDS
    times, cpu = [], []
    for first in range(0, ROUNDS * count, count):
        before = [usage.exact_cpu_seconds(server.process.pid) for server in servers]
        times += [[client.request(*request) for client in clients] for request in requests[first : first + count]]
        after = [usage.exact_cpu_seconds(server.process.pid) for server in servers]
        cpu.append([(end - begin) / count for begin, end in zip(before, after, strict=True)])
    return medians.of_columns(times), medians.of_columns(cpu)


def report(title: str, figures: list[float], factor: float) -> None:
    print(f"{title:24}" + "".join(f"{figure * factor:16.3f}" for figure in figures))


if __name__ == "__main__":
    main()
