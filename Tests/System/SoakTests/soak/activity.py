"""Counts the cluster's background work, because an idle cluster would level off too."""

from . import cluster
from .client import api
from .layout import PROCESSES, PROMETHEUS

# Each kind of work has happened in both halves of a run of this length.
MINIMUM_MINUTES = 6
WORK_COUNTERS = {
    "blocks flushed": "engram_ingester_blocks_flushed_total",
    "blocks merged": "engram_compactor_blocks_merged_total",
    "blocks removed": "engram_compactor_blocks_removed_total",
    "bytes moved to the bucket": "engram_objects_moved_bytes_total",
    "rule evaluations": "engram_rules_evaluations_total",
}
ERROR_METRICS = {
    "failed flushes": "engram_ingester_flush_failures_total",
    "failed rule evaluations": "engram_rules_failures_total",
    "refused rule files": "engram_rules_refused_files",
    "discarded samples": "engram_distributor_samples_discarded_total",
    "missing objects": "engram_objects_missing",
    "damaged objects": "engram_objects_damaged",
}
RULE_SERIES = {
    "samples of a recording rule": "workload:istio_requests:rate5m",
    "samples of the objective": "engram:objective:budget_left",
    "samples of its alerts": 'ALERTS{alertname="ErrorBudgetBurn"}',
}


def work() -> dict[str, int]:
    """Totals since the start of the run."""
    counts = {name: total(PROMETHEUS, counter) for name, counter in WORK_COUNTERS.items()}
    counts["blocks in the bucket"] = int(cluster.sql("select count(object_key) from blocks")[0])
    counts["pods scraped"] = len(api(PROMETHEUS, "label/pod/values"))
    for name, selector in RULE_SERIES.items():
        counts[name] = total(PROCESSES["querier-1"], f"count_over_time({selector}[7d])")
    return counts


def errors() -> dict[str, int]:
    return {name: total(PROMETHEUS, f"max_over_time({metric}[7d])") for name, metric in ERROR_METRICS.items()}


def total(address: str, query: str) -> int:
    return sum(int(float(series["value"][1])) for series in api(address, "query", query=query)["result"])
