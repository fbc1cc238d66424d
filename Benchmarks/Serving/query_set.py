"""The queries of `queries.json`: their requests, their times, and whether two servers give the same results."""

import json
import math
import pathlib
import re
import statistics
import time
import urllib.parse
from collections.abc import Hashable

from connection import Connection

# An entry of `queries.json`.
Query = dict[str, str]
# The values of each series by time. Label names, label values and series have no values.
Result = dict[Hashable, dict[float, float]]

UNITS = {"s": 1, "m": 60, "h": 3600, "d": 86400}
# The relative difference up to which values count as equal.
TOLERANCE = 1e-6


def load(pattern: str) -> list[Query]:
    """The queries in whose names a regular expression is found."""
    queries = json.loads(pathlib.Path(__file__).with_name("queries.json").read_text())["queries"]
    return [query for query in queries if re.search(pattern, query["name"])]


def run(query: Query, url: str, start: float, end: float, repeats: int) -> tuple[float, Result]:
    """Returns the median time in ms and the result. Two requests before the `repeats` are not measured."""
    path = urllib.parse.urlsplit(url).path + request_path(query, start, end)
    latencies = []
    with Connection(url) as connection:
        body = connection.request("GET", path)
        connection.request("GET", path)
    with Connection(url) as connection:
        for _ in range(repeats):
            started = time.perf_counter()
            connection.request("GET", path)
            latencies.append(time.perf_counter() - started)
    return statistics.median(latencies) * 1000, parse(query, body)


def request_path(query: Query, start: float, end: float) -> str:
    """The request for samples from `start` to `end`, in Unix seconds. A longer range is cut at `start`."""
    if "range" in query:
        start = max(start, end - seconds(query["range"]))
    arguments: dict[str, object]
    if query["kind"] == "instant":
        path, arguments = "query", {"query": query["query"], "time": end}
    elif query["kind"] == "range":
        path = "query_range"
        arguments = {"query": query["query"], "start": start, "end": end, "step": seconds(query["step"])}
    else:
        path = f"label/{query['label']}/values" if query["kind"] == "label_values" else query["kind"]
        arguments = {"start": start, "end": end}
        if "match" in query:
            arguments["match[]"] = query["match"]
    return f"/api/v1/{path}?" + urllib.parse.urlencode(arguments | {"nocache": 1})


def seconds(duration: str) -> int:
    return int(duration[:-1]) * UNITS[duration[-1]]


def parse(query: Query, body: bytes) -> Result:
    data = json.loads(body)["data"]
    if query["kind"] == "series":
        return {frozenset(labels.items()): {} for labels in data}
    if query["kind"] not in ("instant", "range"):
        return {text: {} for text in data}
    result: Result = {}
    for series in data["result"]:
        points = series["values"] if "values" in series else [series["value"]]
        result[frozenset(series["metric"].items())] = {float(at): float(value) for at, value in points}
    return result


def difference(expected: Result, found: Result) -> str | None:
    """Describes the first difference between two results; None if they are equal."""
    if expected.keys() != found.keys():
        missing, extra = expected.keys() - found.keys(), found.keys() - expected.keys()
        return f"{len(missing)} of {len(expected)} entries are missing, and {len(extra)} are extra"
    for series, points in expected.items():
        if points.keys() != found[series].keys():
            return f"only one result has a value of {series} at {min(points.keys() ^ found[series].keys())}"
        for at, value in points.items():
            other = found[series][at]
            both_nan = math.isnan(value) and math.isnan(other)
            if not both_nan and not math.isclose(value, other, rel_tol=TOLERANCE, abs_tol=TOLERANCE * 1e-9):
                return f"{series} is {other} instead of {value} at {at}"
    return None
