"""Compares the paths of the chart's Ingress and HTTPRoute with the routes of the servers, for check-chart.py."""

import dataclasses
import re
from collections.abc import Iterator
from typing import Any

HTTP2 = "kubernetes.io/h2c"


@dataclasses.dataclass
class Route:
    path: str
    # In the release `engram`, the Services have the names of the executables.
    executables: set[str]
    scope: str
    is_for_operators: bool


@dataclasses.dataclass
class Backend:
    service: str
    # The name or the number.
    port: str | int


def read_routes(reference: str) -> Iterator[Route]:
    """All routes and their aliases in docs/reference/api.md, which is generated from the servers' table."""
    for section in reference.split("\n## "):
        introduction, *entries = section.split("\n### ")
        for entry in entries:
            executables = set(quoted("Served by ", introduction))
            scope = next(iter(quoted("- Scope: ", entry)), "")
            for path in quoted("", entry) + quoted("- Also at: ", entry):
                yield Route(path, executables, scope, scope == "admin" or "- For: operators" in entry)


def quoted(start: str, text: str) -> list[str]:
    """The words in backticks on the first line that begins with `start`."""
    return re.findall("`(.+?)`", next((line for line in text.splitlines() if line.startswith(start)), ""))


def problems_of(objects: list[Any], routes: list[Route], has_tokens: bool) -> Iterator[str]:
    """What is wrong with the paths of a release that has either Ingresses or an HTTPRoute."""
    backends = dict(read_backends(objects))
    ports = {each["metadata"]["name"]: each["spec"]["ports"] for each in objects if each["kind"] == "Service"}
    # The pages of the web interface are not in the reference.
    for prefix in backends.keys() - {"/ui"}:
        if not any(is_below(route.path, prefix) for route in routes):
            yield f"{prefix} is not a route"
    for route in routes:
        if not route.executables & {"engram-distributor", "engram-querier"}:
            continue
        prefix = max((each for each in backends if is_below(route.path, each)), key=len, default="")
        if not prefix:
            is_query = route.scope == "read" and route.path.startswith("/prometheus/") and not route.is_for_operators
            if has_tokens or route.scope == "write" or is_query:
                yield f"{route.path} is not passed on"
            continue
        backend = backends[prefix]
        protocols = [one["appProtocol"] for one in ports[backend.service] if backend.port in (one["name"], one["port"])]
        if backend.service not in route.executables or not protocols:
            yield f"{route.path} leads to {backend.service}:{backend.port}, which does not serve it"
        if route.path.startswith("/opentelemetry.") and protocols != [HTTP2]:
            yield f"{route.path} leads to a port without HTTP/2"
        if route.is_for_operators and not has_tokens:
            yield f"{route.path} is for operators, but is passed on without tokens"


def read_backends(objects: list[Any]) -> Iterator[tuple[str, Backend]]:
    for each in objects:
        if each["kind"] == "Ingress":
            for path in each["spec"]["rules"][0]["http"]["paths"]:
                service = path["backend"]["service"]
                yield path["path"], Backend(service["name"], service["port"]["name"])
        elif each["kind"] == "HTTPRoute":
            for rule in each["spec"]["rules"]:
                service = rule["backendRefs"][0]
                for match in rule["matches"]:
                    yield match["path"]["value"], Backend(service["name"], service["port"])


def is_below(path: str, prefix: str) -> bool:
    return f"{path}/".startswith(f"{prefix.rstrip('/')}/")
