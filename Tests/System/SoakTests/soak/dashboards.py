"""Sends the queries of the shipped dashboards, as Grafana does on a refresh."""

import json
import re
import string
import time

from commands import ROOT

from .client import LIVE_TENANT, api

VARIABLES = {"__rate_interval": "1m", "instance": ".*", "namespace": ".*", "workload": ".*", "tenant": LIVE_TENANT}
# The range is full before the warm-up ends, so later queries all cost the same.
RANGE_SECONDS = 600
STEP_SECONDS = 15


class Dashboards:
    def __init__(self) -> None:
        self.queries = [
            (file.stem, string.Template(json.loads(text)).substitute(VARIABLES))
            for file in sorted((ROOT / "deploy/grafana/dashboards").glob("*.json"))
            for text in re.findall(r'"expr": (".*")', file.read_text())
        ]
        # The number of results with series, by dashboard. No exporter runs for that of PostgreSQL.
        self.results = {name: 0 for name, _ in self.queries if name != "postgresql"}

    def refresh(self, querier: str) -> None:
        end = int(time.time()) // STEP_SECONDS * STEP_SECONDS
        for name, query in self.queries:
            data = api(querier, "query_range", query=query, start=end - RANGE_SECONDS, end=end, step=STEP_SECONDS)
            if data["result"] and name in self.results:
                self.results[name] += 1
        api(querier, "services", start=end - RANGE_SECONDS, end=end)
        api(querier, "objectives")
