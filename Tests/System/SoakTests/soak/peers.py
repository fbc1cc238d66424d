"""Runs MinIO and Prometheus."""

import contextlib
import json
import os
import shutil
import subprocess
from collections.abc import Iterator

from commands import ROOT, expect, wait_until

from . import pods
from .client import responds
from .layout import MINIO, PROCESSES, PROMETHEUS, WORK, addresses

BUCKET = "metrics"
ACCESS_KEY = "soak"
SECRET_KEY = "soak-secret"


def minio() -> contextlib.AbstractContextManager[None]:
    home = WORK / "minio"
    # MinIO takes each folder as a bucket.
    (home / "objects" / BUCKET).mkdir(parents=True)
    environment = {
        "HOME": str(home),
        "MINIO_ROOT_USER": ACCESS_KEY,
        "MINIO_ROOT_PASSWORD": SECRET_KEY,
        # It must not contact other machines.
        "MINIO_UPDATE": "off",
        "MINIO_CALLHOME_ENABLE": "off",
        "MINIO_BROWSER": "off",
        "AWS_EC2_METADATA_DISABLED": "true",
    }
    command = ["minio", "server", "--quiet", f"--address={MINIO}", str(home / "objects")]
    return server(command, environment, MINIO, "/minio/health/cluster")


def prometheus() -> contextlib.AbstractContextManager[None]:
    """Scrapes the pods and the cluster, and writes all samples to the cluster."""
    roles = [
        {"job_name": f"engram-{role}", "static_configs": [{"targets": addresses(role)}]}
        for role in ("distributor", "ingester", "querier")
    ]
    mesh = {"job_name": pods.JOB, "http_sd_configs": [{"url": pods.DISCOVERY_URL, "refresh_interval": "5s"}]}
    configuration = {
        "global": {"scrape_interval": f"{pods.SCRAPE_SECONDS}s"},
        "scrape_configs": [*roles, mesh],
        "remote_write": [{"url": f"http://{PROCESSES['distributor-1']}/api/v1/push"}],
    }
    file = WORK / "prometheus.yml"
    file.write_text(json.dumps(configuration))
    flags = [f"--config.file={file}", f"--storage.tsdb.path={WORK}/prometheus", f"--web.listen-address={PROMETHEUS}"]
    return server(["prometheus", *flags], {}, PROMETHEUS, "/-/ready")


@contextlib.contextmanager
def server(command: list[str], environment: dict[str, str], address: str, ready_path: str) -> Iterator[None]:
    name = command[0]
    path = f"{ROOT}/.build-tools/{name}/bin:{os.environ['PATH']}"
    expect(shutil.which(name, path=path), f"{name} is not installed: run scripts/install-dependencies --system")
    with (
        (WORK / f"{name}.log").open("w") as log,
        subprocess.Popen(command, env=environment | {"PATH": path}, stdout=log, stderr=log) as process,
    ):
        try:
            wait_until(f"{name} is ready", lambda: responds(address, ready_path), 60)
            yield
        finally:
            process.kill()
