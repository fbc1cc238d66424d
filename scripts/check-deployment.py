"""Checks what no linter knows: that the files under deploy/ fit each other and the program.

Run by scripts/run-linters, whose environment has ruamel.yaml.
"""

import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
from typing import Any

import ruamel.yaml

ROOT = pathlib.Path(__file__).resolve().parent.parent
DEPLOY = ROOT / "deploy"
problems: list[str] = []


def load(path: pathlib.Path) -> Any:
    return ruamel.yaml.YAML(typ="safe").load(path.read_text())


def check_compose() -> dict[str, Any]:
    """Every name that a service uses is there: services, volumes, files, configuration variables."""
    compose = load(DEPLOY / "compose.yaml")
    services: dict[str, Any] = compose["services"]
    volumes = compose["volumes"]
    documented = set(re.findall(r"`(ENGRAM_\w+)`", (ROOT / "docs/reference/configuration.md").read_text()))
    ports: dict[str, str] = {}
    for name, service in services.items():
        for other in service.get("depends_on", {}):
            if other not in services:
                problems.append(f"compose.yaml: {name} depends on {other}, which is not there")
        for mount in service.get("volumes", []):
            source = mount.split(":")[0]
            known = (DEPLOY / source).exists() if source.startswith(".") else source in volumes
            if not known:
                problems.append(f"compose.yaml: {name} mounts {source}, which is not there")
        if service["image"].startswith("engram"):
            for variable in service.get("environment", {}):
                if variable not in documented:
                    problems.append(f"compose.yaml: {name} sets {variable}, which is no key")
        for port in service.get("ports", []):
            if ports.setdefault(port.split(":")[1], name) != name:
                problems.append(f"compose.yaml: {name} and another service publish {port}")
    builders = [name for name, service in services.items() if "build" in service]
    if len(builders) != 1:
        problems.append(f"compose.yaml: one service must build the image, but {len(builders)} do")
    return services


def check_targets(services: dict[str, Any]) -> None:
    """Prometheus scrapes and writes to services that are there."""
    text = (DEPLOY / "prometheus.yml").read_text()
    hosts = re.findall(r"([a-z][a-z-]*):\d{4}", text)
    for host in hosts:
        if host != "localhost" and host not in services:
            problems.append(f"prometheus.yml: {host} is no service of compose.yaml")


def check_grafana() -> None:
    """Data sources and providers are YAML, and dashboards ask for metrics that the program has."""
    sources = set()
    for path in sorted((DEPLOY / "grafana/provisioning").rglob("*.yaml")):
        for source in load(path).get("datasources", []):
            sources.add(source["uid"])
    expressions: list[str] = []
    for path in sorted((DEPLOY / "grafana/dashboards").glob("*.json")):
        for panel in json.loads(path.read_text())["panels"]:
            if panel["datasource"]["uid"] not in sources:
                problems.append(f"{path.name}: panel {panel['title']} has an unknown data source")
            expressions += [target["expr"] for target in panel["targets"]]
    check_metrics("a dashboard", expressions)
    check_expressions(expressions)


def check_alerts() -> None:
    """Rules ask for metrics that the program has, and each alert has a section in docs/alerts.md."""
    sections = re.findall(r"^### (\w+)$", (ROOT / "docs/alerts.md").read_text(), re.MULTILINE)
    names: list[str] = []
    for path in sorted([*(DEPLOY / "alerts").glob("*.yml"), *(DEPLOY / "rules").glob("*.yml")]):
        rules = [rule for group in load(path)["groups"] for rule in group["rules"] if "alert" in rule]
        check_metrics(path.name, [rule["expr"] for rule in rules])
        names += [rule["alert"] for rule in rules]
        for rule in rules:
            if rule["annotations"]["runbook_url"] != f"docs/alerts.md#{rule['alert'].lower()}":
                problems.append(f"{path.name}: the runbook_url of {rule['alert']} is another one")
    if names_differ := set(names) ^ set(sections):
        problems.append(f"only a rule or only docs/alerts.md has {', '.join(sorted(names_differ))}")


def check_metrics(user: str, expressions: list[str]) -> None:
    """The program has all of its metrics in the expressions; those of others, such as pg_up, are not known here."""
    code = "".join(path.read_text() for path in sorted((ROOT / "Sources").rglob("*.swift")))
    text = " ".join(expressions)
    # A name with alternatives: a_(b|c)_d.
    for before, alternatives, after in re.findall(r"\b(engram_\w*)\(([\w|]+)\)(\w*)", text):
        text += "".join(f" {before}{part}{after}" for part in alternatives.split("|"))
    for metric in sorted(set(re.findall(r"\b(?:engram|process)_\w+(?![\w(])", text))):
        name = re.sub(r"_(bucket|sum|count)$", "", metric)
        if f'"{name}"' not in code:
            problems.append(f"{user} asks for {metric}, which no source file names")


def check_expressions(expressions: list[str]) -> None:
    """Prometheus' own parser takes the dashboards' expressions."""
    promtool = shutil.which("promtool")
    if promtool is None:
        return
    rules = [
        {"record": f"check:{number}", "expr": expression.replace("$__rate_interval", "1m")}
        for number, expression in enumerate(expressions)
    ]
    with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
        # JSON is YAML.
        json.dump({"groups": [{"name": "check", "rules": rules}]}, file)
        file.flush()
        result = subprocess.run([promtool, "check", "rules", file.name], capture_output=True, text=True)
    if result.returncode != 0:
        problems.append(f"promtool refuses an expression of a dashboard: {result.stderr}{result.stdout}")


check_targets(check_compose())
check_grafana()
check_alerts()
for problem in problems:
    print(problem, file=sys.stderr)
sys.exit(1 if problems else 0)
