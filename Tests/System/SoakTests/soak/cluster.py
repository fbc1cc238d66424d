"""Runs scripts/cluster with windows and ages of a minute or less."""

import contextlib
import shutil
from collections.abc import Iterator

from commands import ROOT, run

from . import peers
from .layout import MINIO, PORT_BASE, POSTGRES, PROCESSES, WORK

FOLDER = WORK / "cluster"
RULES = WORK / "rules"
RULE_FILES = ["deploy/rules/istio.yml", "deploy/alerts/engram.yml", "Tests/System/SoakTests/objectives.yml"]
SETTINGS = {
    "CLUSTER_DIR": FOLDER,
    "CLUSTER_PORT_BASE": PORT_BASE,
    "INGESTER_BLOCK_DURATION": "1m",
    "INGESTER_FLUSH_DELAY": "15s",
    "INGESTER_KEEP_FLUSHED": "1m",
    "COMPACTOR_INTERVAL": "10s",
    "COMPACTOR_GRACE": "1m",
    "QUERIER_TIMEOUT": "50s",
    # A cache that is still filling after the warm-up would look like a leak.
    "QUERIER_CACHE_SIZE": "8MiB",
    "LIMITS_LATE_WINDOW": "3650d",
    "LIMITS_RECORD_SERVICES": "true",
    "RULES_DIRECTORY": RULES,
    "RULES_EVALUATION_INTERVAL": "30s",
    "STORE_OBJECTS": f"s3://{peers.BUCKET}",
    "OBJECTS_ENDPOINT": f"http://{MINIO}",
    "OBJECTS_ACCESS_KEY_ID": peers.ACCESS_KEY,
    "OBJECTS_SECRET_ACCESS_KEY": peers.SECRET_KEY,
    "OBJECTS_MOVE_AFTER": "1m",
    "OBJECTS_REMOVE_AFTER": "1m",
    "OBJECTS_CHECK_EVERY": "10m",
}
# The kernel visits each process in turn, and fills up its partly used huge pages. This raises the memory of a querier
# by half for some minutes, so the medians would depend on the number of visits in each third of the run.
WITHOUT_HUGE_PAGES = "MALLOC_CONF=thp:never"


@contextlib.contextmanager
def running() -> Iterator[None]:
    RULES.mkdir()
    for file in RULE_FILES:
        shutil.copy(ROOT / file, RULES)
    try:
        control("start", *(name for name in PROCESSES if name != "distributor-1"))
        # Debian's Prometheus sends no tenant header, so its distributor must not require one.
        control("start", "distributor-1", AUTH_MODE="none")
        yield
    finally:
        control("stop")


def control(*arguments: str, **settings: str) -> None:
    variables = [f"ENGRAM_{key}={value}" for key, value in (SETTINGS | settings).items()]
    run("env", WITHOUT_HUGE_PAGES, *variables, ROOT / "scripts/cluster", *arguments)


def process_id(name: str) -> str:
    return (FOLDER / f"{name}.pid").read_text().split()[0]


def sql(statement: str) -> list[str]:
    """The rows of a result. The superuser sees those of all tenants."""
    return run("psql", "-XAt", f"postgres://postgres@{POSTGRES}/engram", "-c", statement).splitlines()
