"""Engram and other servers for a comparison, and the programs of shared/bench that send them requests."""

import importlib
import json
import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import time
import types
import urllib.request
from typing import Any

from server import PROGRAM, ROOT

TOOLS = ROOT.parent / "shared/bench"
if not TOOLS.is_dir():
    sys.exit(f"skipped: there is no {TOOLS}")
sys.path.append(str(TOOLS))


class Peer:
    """A server in an empty directory; runs during a `with` block. Its command may name {directory} and {address}."""

    def __init__(self, name: str, command: list[str], prefix: str = "", writes: str = "/api/v1/write") -> None:
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.address = f"127.0.0.1:{free.getsockname()[1]}"
        self.name = name
        self.command = command
        self.url = f"http://{self.address}"
        self.writes = self.url + writes
        # What comes before /api/v1/query.
        self.queries = self.url + prefix

    def __enter__(self) -> "Peer":
        self.directory = tempfile.TemporaryDirectory(prefix="engram-bench-")
        pathlib.Path(self.directory.name, "prometheus.yml").write_text("global: {}\n")
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()
        self.directory.cleanup()

    def start(self) -> None:
        """Starts the process and waits until it is ready."""
        places = {"directory": self.directory.name, "address": self.address}
        self.process = subprocess.Popen([word.format_map(places) for word in self.command])
        while self.process.poll() is None:
            try:
                with urllib.request.urlopen(f"{self.url}/-/ready"):
                    return
            except OSError:
                time.sleep(0.01)
        sys.exit(f"{self.name} has ended with status {self.process.returncode}")

    def ingest(self, workload: str) -> dict[str, Any]:
        """Sends a workload over four connections, and returns the report."""
        print(f"\n{self.name}:", flush=True)
        path = pathlib.Path(f"{workload}.report")
        server = ["--url", self.writes, "--pid", self.process.pid, "--data-dir", f"{self.directory.name}/data"]
        tool("ingest", workload, *server, "--connections", 4, "--json", path)
        report: dict[str, Any] = json.loads(path.read_text())
        if report["accepted"] != report["samples"]:
            sys.exit(f"{self.name} has refused samples")
        return report

    def wait_until_idle(self) -> None:
        """Returns when the server has merged what it received: after ten seconds in which it hardly computed."""
        print(f"waiting until {self.name} is idle", flush=True)
        cpu_seconds = library("procstat").cpu_seconds
        while True:
            before = cpu_seconds([self.process.pid])
            time.sleep(10)
            if cpu_seconds([self.process.pid]) - before < 0.3:
                return


def engram(name: str, *arguments: str) -> Peer:
    options = ["--data-directory={directory}/data", "--http-listen={address}", "--telemetry-log-level=warning"]
    options += ["--telemetry-self-monitoring-interval=0", *arguments]
    return Peer(name, [str(PROGRAM), *options], prefix="/prometheus", writes="/api/v1/push")


def builds(name: str, *arguments: str) -> list[Peer]:
    """This build of Engram, and then the one whose program the variable BASELINE names."""
    peers = [engram(name, *arguments)]
    if program := os.environ.get("BASELINE"):
        peers.append(engram(f"{name}, baseline", *arguments))
        peers[-1].command[0] = program
    return peers


def others() -> list[Peer]:
    """The servers whose programs the environment names.

    The PATH is not searched: the servers of a distribution are years behind, and would flatter the comparison.
    """
    known = {
        "victoria-metrics": ["-storageDataPath={directory}/data", "-httpListenAddr={address}", "-retentionPeriod=10y",
                             "-loggerLevel=WARN", "-search.latencyOffset=1s"],
        "prometheus": ["--storage.tsdb.path={directory}/data", "--config.file={directory}/prometheus.yml",
                       "--log.level=warn", "--web.listen-address={address}", "--web.enable-remote-write-receiver"],
    }  # fmt: skip
    peers = []
    for name, options in known.items():
        variable = name.upper().replace("-", "_")
        if program := os.environ.get(variable):
            peers.append(Peer(name, [program, *options]))
        else:
            print(f"without {name}: name its program with {variable}=…")
    return peers


def tool(name: str, *arguments: object) -> None:
    """Runs a program of shared/bench."""
    subprocess.run([sys.executable, TOOLS / f"{name}.py", *map(str, arguments)], check=True)


def library(name: str) -> types.ModuleType:
    """A program of shared/bench as a module."""
    return importlib.import_module(name)


def manifest(workload: str) -> dict[str, Any]:
    """What the generator says about a workload."""
    facts: dict[str, Any] = json.loads(pathlib.Path(f"{workload}.json").read_text())
    return facts
