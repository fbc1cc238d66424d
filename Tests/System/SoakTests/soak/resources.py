"""Measures the resources that must level off."""

import pathlib
from typing import NamedTuple

from commands import expect

from . import cluster
from .layout import PROCESSES

# The absolute growth that counts as noise, by unit. The merge of one backfilled day retires 12 blocks.
TOLERANCES = {"MiB": 4, "files": 4, "threads": 2, "rows": 12, "connections": 4}
LIVE_BLOCK = "select from blocks b where b.state = 'live'"
# These tables grow with the stored data, so only rows that describe no live block count. In others, all rows count.
BOOKKEEPING_ROWS = {
    "blocks": "state <> 'live'",
    "block_pages": f"not exists ({LIVE_BLOCK} and b.block_id = t.block_id and b.object_key is null)",
    "bucket_objects": f"not exists ({LIVE_BLOCK} and b.object_key = t.object_key)",
    "catalog_totals": f"not exists ({LIVE_BLOCK} and b.tenant_id = t.tenant and b.start_time / 86400000 = t.day)",
}
# Partitions and temporary copies of block_pages come and go.
TABLES = "select tablename from pg_tables where schemaname = 'public' and tablename !~ '^block_pages_' order by 1"


class Resource(NamedTuple):
    owner: str
    unit: str


def measure() -> dict[Resource, float]:
    readings: dict[Resource, float] = {}
    for name in PROCESSES:
        readings |= of_process(name)
    return readings | of_database()


def of_process(name: str) -> dict[Resource, float]:
    folder = pathlib.Path("/proc", cluster.process_id(name))
    expect((folder / "exe").exists(), f"{name} has ended")
    status = dict(line.split(":", 1) for line in (folder / "status").read_text().splitlines())
    # Pages of files are left out, because the kernel drops them whenever it needs the room.
    kibibytes = sum(int(status[key].split()[0]) for key in ("RssAnon", "VmSwap"))
    return {
        Resource(name, "MiB"): kibibytes / 1024,
        Resource(name, "files"): len(list((folder / "fd").iterdir())),
        Resource(name, "threads"): int(status["Threads"]),
    }


def of_database() -> dict[Resource, float]:
    sources = {
        Resource(table, "rows"): f"{table} t where {BOOKKEEPING_ROWS.get(table, 'true')}"
        for table in cluster.sql(TABLES)
    }
    sources[Resource("PostgreSQL", "connections")] = "pg_stat_activity where usename = 'engram'"
    [row] = cluster.sql("select " + ", ".join(f"(select count(*) from {source})" for source in sources.values()))
    return dict(zip(sources, map(float, row.split("|")), strict=True))
