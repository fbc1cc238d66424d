"""`scripts/cluster` in an empty directory, and what its roles use."""

import collections
import os
import pathlib
import re
import subprocess
import tempfile
import urllib.request
from collections.abc import Callable
from typing import NamedTuple

import usage
from server import ROOT

INGESTERS = 3
ROLES = ("distributor", "ingester", "querier", "postgres")


class Use(NamedTuple):
    """Of all processes of a role."""

    cpu_seconds: float
    # On connections that stay open, as those between the roles do.
    bytes_sent: int


class LocalCluster:
    """Runs during a `with` block. `settings` are variables of the configuration for all processes."""

    def __init__(self, port_base: int, **settings: str) -> None:
        self.base = port_base
        self.settings = settings
        self.writes = f"http://127.0.0.1:{port_base + 10}/api/v1/push"
        # What comes before /api/v1/query.
        self.queries = f"http://127.0.0.1:{port_base + 30}"

    def __enter__(self) -> "LocalCluster":
        self.temporary = tempfile.TemporaryDirectory(prefix="engram-bench-")
        self.directory = pathlib.Path(self.temporary.name, "cluster")
        try:
            self._run("start")
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self._run("clean")
        self.temporary.cleanup()

    def flush(self) -> None:
        for number in range(INGESTERS):
            url = f"http://127.0.0.1:{self.base + 20 + number}/ingester/flush"
            urllib.request.urlopen(url, data=b"", timeout=600).close()

    def stop(self, name: str) -> None:
        self._run("stop", name)

    def process_id(self, name: str) -> int:
        return int((self.directory / f"{name}.pid").read_text().split()[0])

    def use_during(self, work: Callable[[], object]) -> dict[str, Use]:
        cpu, sent = self._cpu_seconds(), self._bytes_sent()
        work()
        cpu_after, grown = self._cpu_seconds(), collections.Counter[str]()
        for (role, connection), count in self._bytes_sent().items():
            grown[role] += count - sent.get((role, connection), 0)
        return {role: Use(cpu_after[role] - cpu[role], grown[role]) for role in ROLES}

    def _run(self, *arguments: str) -> None:
        places = {"ENGRAM_CLUSTER_DIR": str(self.directory), "ENGRAM_CLUSTER_PORT_BASE": str(self.base)}
        environment = os.environ | self.settings | places
        subprocess.run([ROOT / "scripts/cluster", *arguments], env=environment, check=True, stdout=subprocess.DEVNULL)

    def _processes(self, role: str) -> list[int]:
        pattern = "postgres/data/postmaster.pid" if role == "postgres" else f"{role}-*.pid"
        return [int(file.read_text().split()[0]) for file in self.directory.glob(pattern)]

    def _cpu_seconds(self) -> dict[str, float]:
        return {
            role: sum(map(usage.family_cpu_seconds if role == "postgres" else usage.cpu_seconds, self._processes(role)))
            for role in ROLES
        }

    def _bytes_sent(self) -> dict[tuple[str, str], int]:
        """By role and the two addresses of a connection."""
        roles = {pid: role for role in ROLES for pid in self._processes(role)}
        options = ["--tcp", "--info", "--numeric", "--processes", "--oneline", "--no-header"]
        found = {}
        for line in subprocess.check_output(["ss", *options, "state", "established"], text=True).splitlines():
            own, other = line.split()[2:4]
            pid, count = re.search(r"pid=(\d+)", line), re.search(r"bytes_sent:(\d+)", line)
            role = "postgres" if own.endswith(f":{self.base + 40}") else roles.get(int(pid[1]) if pid else 0)
            if role and count:
                found[role, f"{own} {other}"] = int(count[1])
        return found
