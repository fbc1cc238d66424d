"""The paths and the ports of a run. The cluster's ports are those that scripts/cluster derives from the base."""

import os
import pathlib

from commands import ROOT

# The logs, data and readings of the last run.
WORK = ROOT / ".build-soak"
ENGRAM = pathlib.Path(os.environ.get("ENGRAM_BIN_DIR") or ROOT / ".build/release", "engram")

PORT_BASE = int(os.environ.get("ENGRAM_CLUSTER_PORT_BASE", "19700"))
MINIO = f"127.0.0.1:{PORT_BASE + 1}"
PROMETHEUS = f"127.0.0.1:{PORT_BASE + 2}"
PODS_PORT = PORT_BASE + 3
POSTGRES = f"127.0.0.1:{PORT_BASE + 40}"
# The HTTP address of each process.
PROCESSES = {
    f"{role}-{index + 1}": f"127.0.0.1:{PORT_BASE + offset + index}"
    for role, offset, count in [("distributor", 10, 2), ("ingester", 20, 3), ("querier", 30, 2)]
    for index in range(count)
}


def addresses(role: str) -> list[str]:
    return [address for name, address in PROCESSES.items() if name.startswith(role)]
