"""The cluster of VictoriaMetrics with three replicas, for a comparison."""

import contextlib
import os
import pathlib
import socket
import time
import urllib.request
from collections.abc import Iterator

import usage
from peers import Peer

VARIABLE = "VICTORIA_METRICS_CLUSTER"


class VictoriaCluster:
    """Three vmstorage, a vminsert and a vmselect."""

    def __init__(self, folder: pathlib.Path) -> None:
        common = ["-httpListenAddr={address}", "-loggerLevel=ERROR"]
        nodes = [(free_address(), free_address()) for _ in range(3)]
        storage = [str(folder / "vmstorage"), *common, "-storageDataPath={directory}/data", "-retentionPeriod=10y"]
        self.storages = [
            Peer("vmstorage", [*storage, f"-vminsertAddr={writes}", f"-vmselectAddr={reads}"])
            for writes, reads in nodes
        ]
        common.append("-replicationFactor=3")
        insert = [str(folder / "vminsert"), *common, "-storageNode=" + ",".join(node[0] for node in nodes)]
        select = [str(folder / "vmselect"), *common, "-storageNode=" + ",".join(node[1] for node in nodes)]
        select += ["-dedup.minScrapeInterval=1ms", "-search.latencyOffset=1s"]
        self.insert = Peer("vminsert", insert, writes="/insert/0/prometheus/api/v1/write")
        self.select = Peer("vmselect", select, prefix="/select/0/prometheus")
        self.peers = [*self.storages, self.insert, self.select]

    def cpu_seconds(self) -> float:
        return sum(usage.cpu_seconds(peer.process.pid) for peer in self.peers)

    def flush(self) -> None:
        """Returns when all that was written can be read."""
        # vminsert answers before it has passed the samples on.
        time.sleep(3)
        for storage in self.storages:
            urllib.request.urlopen(f"{storage.url}/internal/force_flush").close()


@contextlib.contextmanager
def victoria_cluster() -> Iterator[VictoriaCluster | None]:
    """Runs the programs in the folder that the environment names; None if it names none."""
    if not (folder := os.environ.get(VARIABLE)):
        print(f"without the cluster of VictoriaMetrics: name the folder of its programs with {VARIABLE}=…")
        yield None
        return
    cluster = VictoriaCluster(pathlib.Path(folder))
    with contextlib.ExitStack() as running:
        for peer in cluster.peers:
            running.enter_context(peer)
        yield cluster


def free_address() -> str:
    with socket.create_server(("127.0.0.1", 0)) as free:
        return f"127.0.0.1:{free.getsockname()[1]}"
