"""Engram and other servers for a comparison, and the programs of shared/bench that send them requests."""

import contextlib
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Iterator

from server import ROOT, Server

TOOLS = ROOT.parent / "shared/bench"
# Name, address for writes, address for queries, process.
Peer = tuple[str, str, str, int]


def engram(stack: contextlib.ExitStack, name: str, *arguments: str) -> Peer:
    server = stack.enter_context(Server(["--telemetry-self-monitoring-interval", "0", *arguments]))
    address = f"http://127.0.0.1:{server.port}"
    return name, f"{address}/api/v1/push", f"{address}/prometheus", server.process.pid


def tool(name: str, *arguments: object) -> None:
    subprocess.run([sys.executable, TOOLS / f"{name}.py", *map(str, arguments)], check=True)


def victoria_metrics() -> contextlib.AbstractContextManager[Peer] | None:
    return peer(
        "VICTORIA_METRICS",
        "victoria-metrics",
        ["-storageDataPath={directory}", "-httpListenAddr={address}", "-retentionPeriod=10y", "-loggerLevel=WARN",
         "-search.latencyOffset=1s"],
    )  # fmt: skip


def prometheus() -> contextlib.AbstractContextManager[Peer] | None:
    return peer(
        "PROMETHEUS",
        "prometheus",
        ["--storage.tsdb.path={directory}/data", "--config.file={directory}/prometheus.yml", "--log.level=warn",
         "--web.listen-address={address}", "--web.enable-remote-write-receiver"],
    )  # fmt: skip


def peer(variable: str, name: str, options: list[str]) -> contextlib.AbstractContextManager[Peer] | None:
    program = os.environ.get(variable, shutil.which(name))
    if program:
        return running(name, program, options)
    print(f"without {name}: name its program with {variable}=…")
    return None


@contextlib.contextmanager
def running(name: str, program: str, options: list[str]) -> Iterator[Peer]:
    """Another server in an empty directory."""
    with tempfile.TemporaryDirectory(prefix="engram-bench-") as directory:
        pathlib.Path(directory, "prometheus.yml").write_text("global: {}\n")
        with socket.create_server(("127.0.0.1", 0)) as free:
            address = f"127.0.0.1:{free.getsockname()[1]}"
        command = [program, *(option.format(directory=directory, address=address) for option in options)]
        process = subprocess.Popen(command)
        try:
            while True:
                with contextlib.suppress(OSError), urllib.request.urlopen(f"http://{address}/-/ready"):
                    break
                if process.poll() is not None:
                    raise RuntimeError(f"{program} has ended")
                time.sleep(0.1)
            yield name, f"http://{address}/api/v1/write", f"http://{address}", process.pid
        finally:
            process.terminate()
            process.wait()
