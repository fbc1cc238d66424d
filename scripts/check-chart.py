"""Lints and renders the chart with all its values, and compares deploy/kubernetes with it.

Run by scripts/run-linters, whose environment has ruamel.yaml and helm. With --write, it writes deploy/kubernetes anew.
"""

import concurrent.futures
import copy
import itertools
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import Any

import ruamel.yaml

import chart_routes

ROOT = pathlib.Path(__file__).resolve().parent.parent
CHART = ROOT / "deploy/helm/engram"
COMPONENT = "app.kubernetes.io/component"
problems: list[str] = []

MANIFESTS: dict[str, tuple[dict[str, Any], str]] = {
    "single.yaml": ({}, "One pod of Engram, with SQLite on a volume."),
    "cluster.yaml": (
        {"database": {"secret": "engram-database"}, "tls": {"secret": "engram-tls"}},
        "A cluster of Engram. It needs two Secrets: engram-database with a PostgreSQL URL as uri, and engram-tls with\n"
        "# tls.crt, tls.key and ca.crt for the name ingester.engram.internal (docs/operation/tls.md).",
    ),
}

CLUSTER = {"database": {"secret": "postgres-app"}}
# Values that must be refused, and words of the message.
REFUSALS: list[tuple[dict[str, Any], str]] = [
    ({"replicas": 3}, "replicas"),
    ({"ingester": {"storage": {"class": "fast"}}}, "class"),
    ({"config": {"limit": {"retention": "90d"}}}, "limit"),
    ({"image": {"tag": 1.10}}, "tag"),
    ({"rules": {"../a": []}}, "../a"),
    ({"ingester": {"zones": [{"name": "a"}]}}, "zones"),
    ({"ingester": {"zones": [{"name": "a"}, {"name": "b"}, {"name": "a"}]}}, "the zone a twice"),
    ({"config": {"store": {"url": "postgres://postgres/engram"}}}, "config.store.url cannot be set"),
    ({"config": {"store": {"objects": "s3://metrics"}}}, "use the value objects.url"),
    ({"config": {"objects": {"secretAccessKey": "a"}}}, "use the value objects.secret"),
    ({"database": {"passwordSecret": "login"}}, "needs database.secret"),
    ({"objects": {"secret": "bucket"}}, "needs objects.url"),
    ({"objects": {"url": "metrics"}}, "url"),
    ({"querier": {"autoscaling": {"enabled": True}}}, "needs database.secret"),
    (CLUSTER | {"tls": {"secret": "own", "certManager": True}}, "not both"),
    ({"overrides": {"a": {"maxSeries": 1}}, "overridesConfigMap": "own"}, "not both"),
    ({"querier": {"resources": {"limits": {"memory": "128Mi"}}}}, "at least 256Mi"),
    ({"single": {"resources": {"limits": {"memory": "512m"}}}}, "at least 256Mi"),
    ({"ingester": {"zones": [{"name": "a"}, {"name": "b"}, {"name": "c" * 40}]}}, "a shorter name"),
    ({"serviceAccount": {"name": "own", "annotations": {"a": "b"}}}, "not both"),
    (CLUSTER | {"single": {"existingClaim": "own"}}, "not for a cluster"),
    ({"httpRoute": {"enabled": True}}, "must name a Gateway"),
    ({"config": {"auth": {"mode": "token"}}, "serviceMonitor": {"enabled": True}}, "serviceMonitor.tokenSecret"),
]

Path = tuple[str, ...]


def load(text: str) -> list[Any]:
    return [document for document in ruamel.yaml.YAML(typ="safe").load_all(text) if document]


def helm(values: dict[str, Any], *arguments: str) -> subprocess.CompletedProcess[str]:
    command = ["helm", *arguments, str(CHART), "--values", "-"]
    return subprocess.run(command, input=json.dumps(values), capture_output=True, text=True)


def render(values: dict[str, Any], *options: str, release: str = "engram") -> str:
    result = helm(values, "template", release, *options)
    if result.returncode != 0:
        sys.exit(f"the chart cannot be rendered with {values}: {result.stderr}")
    return result.stdout


def pods(values: dict[str, Any]) -> dict[str, Any]:
    """The specifications of all pods, including those of hooks, by the name of their workload."""
    return {
        each["metadata"]["name"]: each["spec"].get("template", each)["spec"]
        for each in load(render(values, "--is-upgrade"))
        if each["kind"] in ("Deployment", "StatefulSet", "Job", "Pod")
    }


def leaves(values: dict[str, Any], defaults: dict[str, Any]) -> Iterator[Path]:
    """The values that are set. A mapping of free keys, such as labels, counts as one."""
    for key, value in values.items():
        if isinstance(value, dict) and defaults.get(key) and key not in ("labels", "annotations"):
            yield from ((key, *rest) for rest in leaves(value, defaults[key]))
        else:
            yield (key,)


def check_values(variants: dict[str, Any]) -> None:
    """Every value is changed by some variant, and every such change has an effect."""
    text = (CHART / "values.yaml").read_text()
    if text.count("\n") >= 300:
        problems.append("values.yaml has 300 lines or more")
    defaults = load(text)[0]
    changes = [(name, path) for name, values in variants.items() for path in leaves(values, defaults)]
    for path in sorted(set(leaves(defaults, defaults)) - {path for _, path in changes}):
        problems.append(f"no file of deploy/helm/tests changes {'.'.join(path)}")
    rendered = {name: render(values) for name, values in variants.items()}

    def check(name: str, path: Path) -> None:
        parent = values = copy.deepcopy(variants[name])
        for key in path[:-1]:
            parent = parent[key]
        del parent[path[-1]]
        if helm(values, "template", "engram").stdout == rendered[name]:
            problems.append(f"{name}: {'.'.join(path)} has no effect")

    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(check, *zip(*changes, strict=True)))


def check_objects(name: str, values: dict[str, Any]) -> None:
    """The objects use keys that the program has, and their names fit even for the longest release."""
    lint = helm(values, "lint", "--strict", "--quiet")
    if lint.returncode != 0:
        problems.append(f"{name}: {lint.stdout}{lint.stderr}")
    text = render(values, "--is-upgrade", release="x" * 53)
    keys = (ROOT / "docs/reference/configuration.md").read_text()
    for word in set(re.findall(r"- (--[a-z-]+)=", text) + re.findall(r"name: (ENGRAM_\w+)", text)) - {"--config"}:
        if f"`{word}`" not in keys:
            problems.append(f"{name}: {word} is not a key of the configuration")
    for each in load(text):
        if len(each["metadata"]["name"]) > (52 if each["kind"] == "StatefulSet" else 63):
            problems.append(f"{name}: the name of the {each['kind']} {each['metadata']['name']} is too long")


def check_monitoring() -> None:
    """Alerts are those of deploy/alerts, and dashboards have the chosen data source."""
    values = {"alerts": {"enabled": True, "files": ["engram"]}, "dashboards": {"enabled": True, "dataSourceUID": "7"}}
    rules, dashboards = sorted(
        load(render(values, "--show-only", "templates/monitoring.yaml")), key=lambda x: "data" in x
    )
    if rules["spec"] != load((ROOT / "deploy/alerts/engram.yml").read_text())[0]:
        problems.append("the PrometheusRule differs from deploy/alerts/engram.yml")
    for path in (ROOT / "deploy/grafana/dashboards").glob("*.json"):
        dashboard = json.loads(dashboards["data"][f"engram-{path.name}"])
        if set(data_sources(dashboard)) != {"7"} or dashboard["uid"] != json.loads(path.read_text())["uid"]:
            problems.append(f"dashboards.dataSourceUID does not replace exactly the data sources of {path.name}")


def check_secret_files() -> None:
    """Secrets are in the files that the variables name. Only pods that read blocks get the keys of the bucket."""
    values = {
        "database": {"secret": "postgres-app", "passwordSecret": "login"},
        "objects": {"url": "s3://metrics", "secret": "keys", "caSecret": "authority"},
    }
    for name, pod in pods(values).items():
        container = pod["containers"][0]
        named = {one["value"] for one in container["env"] if one["name"].endswith("_FILE")}
        folders = {mount["name"]: mount["mountPath"] for mount in container["volumeMounts"]}
        files = {
            f"{folders[volume['name']]}/{item['path']}"
            for volume in pod["volumes"]
            for source in volume.get("projected", {}).get("sources", [])
            for item in source["secret"]["items"]
        }
        if named != files or len(files) != (5 if name.endswith("querier") else 2):
            problems.append(f"{name} has the files {sorted(files)} from Secrets, and names {sorted(named)}")


def check_upgrade_jobs(values: dict[str, Any]) -> None:
    """Each role is checked with its own command, variables and files, in a pod that no Service selects."""
    if "database" in values:
        # Without a cluster, Helm cannot see that the chart's own certificate exists.
        values = values | {"tls": {"secret": "certificate"}}
    objects = load(render(values, "--is-upgrade"))
    jobs = {each["metadata"]["name"]: each["spec"]["template"] for each in objects if each["kind"] == "Job"}
    # Of several zones, the first one is checked.
    servers = {
        each["metadata"]["labels"][COMPONENT]: each["spec"]["template"]["spec"]["containers"][0]
        for each in reversed(objects)
        if each["kind"] in ("Deployment", "StatefulSet")
    }

    def surroundings(container: Any) -> list[Any]:
        mounts = [each for each in container["volumeMounts"] if not each["mountPath"].startswith("/etc/engram/rules")]
        return [container["env"], container.get("envFrom"), mounts, container["resources"]["limits"]["memory"]]

    for role, server in servers.items():
        job = jobs[f"engram-check-{role}"]
        check = job["spec"]["containers"][0]
        if check["args"] != server["command"] + server["args"] or surroundings(check) != surroundings(server):
            problems.append(f"the check of the role {role} differs from its server")
        if job["metadata"]["labels"][COMPONENT] != "check":
            problems.append(f"the check of the role {role} has the labels of a server")


def check_additions() -> None:
    """All pods get sidecars and the account. Only servers get an anti-affinity, beside that of the chart."""
    sidecar = {"name": "proxy", "image": "proxy:1"}
    apart = {"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": "rack"}]}
    additions = {"sidecars": [sidecar], "affinity": {"podAntiAffinity": apart}}
    for name, pod in pods(CLUSTER | {"pod": additions, "serviceAccount": {"name": "own"}}).items():
        if pod["initContainers"] != [sidecar | {"restartPolicy": "Always"}] or pod["serviceAccountName"] != "own":
            problems.append(f"{name} lacks the native sidecar or the existing account")
        is_hook = pod.get("restartPolicy") == "Never"
        if len(pod.get("affinity", {}).get("podAntiAffinity", {})) != (0 if is_hook else 2):
            problems.append(f"{name} has the wrong affinity: {pod.get('affinity')}")


def check_equal_keys() -> None:
    """The sidecar keeps both files of one name, renames only the earlier one, and removes what has no source."""
    keys = {"node": ["rules.yml", "disks.yml"], "istio": ["rules.yml"]}
    pod = pods({"ruleConfigMaps": {"007": list(keys)}})["engram"]
    sidecar = pod["initContainers"][0]
    config_maps = {each["name"]: each["configMap"]["name"] for each in pod["volumes"] if "configMap" in each}
    with tempfile.TemporaryDirectory() as root:
        for mount in sidecar["volumeMounts"]:
            folder = pathlib.Path(root + mount["mountPath"])
            folder.mkdir(parents=True)
            source = config_maps.get(mount["name"], "")
            for key in keys.get(source, ["removed.yml"]):
                (folder / key).write_text(source)
        marker = pathlib.Path(root + sidecar["startupProbe"]["exec"]["command"][-1])
        command, directory = sidecar["command"] + sidecar["args"], root + sidecar["workingDir"]
        with subprocess.Popen(command, cwd=directory, stdout=subprocess.DEVNULL, process_group=0) as process:
            deadline = time.monotonic() + 30
            while not marker.exists() and time.monotonic() < deadline:
                time.sleep(0.05)
            os.killpg(process.pid, signal.SIGKILL)
        files = {path.name: path.read_text() for path in marker.parent.iterdir()}
    if files != {"rules.yml": "istio", "node:rules.yml": "node", "disks.yml": "node", marker.name: ""}:
        problems.append(f"two ConfigMaps with the same key give the files {files}")


def check_querier_zone() -> None:
    """A querier gets the name that ingesters have for the zone of its node."""
    zones = [{"name": name, "nodeSelector": {"topology.kubernetes.io/zone": f"west-1{name}"}} for name in "abc"]
    command = pods(CLUSTER | {"ingester": {"zones": zones}})["engram-querier"]["containers"][0]["command"]
    for label, expected in {"west-1b": "b", "west-1d": "west-1d", "": ""}.items():
        environment = os.environ | {"ENGRAM_RING_ZONE": label}
        zone = subprocess.check_output([*command[:-1], "printenv", "ENGRAM_RING_ZONE"], env=environment, text=True)
        if zone.strip() != expected:
            problems.append(f"a querier on a node of the zone {label!r} has the zone {zone!r}")


def check_routes() -> None:
    """Every way in leads each path to a role that serves it, and a sidecar passes gRPC on."""
    routes = list(chart_routes.read_routes((ROOT / "docs/reference/api.md").read_text()))
    ways: list[dict[str, Any]] = [
        {"ingress": {"enabled": True}},
        {"ingress": {"enabled": True, "grpcAnnotations": {"protocol": "grpc"}}},
        {"httpRoute": {"enabled": True, "parentRefs": [{"name": "public"}]}},
    ]
    forms: list[dict[str, Any]] = [{}, CLUSTER | {"tls": {"secret": "certificate"}}]
    for way, form, mode in itertools.product(ways, forms, ("header", "token")):
        values = way | form | {"config": {"auth": {"mode": mode}}}
        found = chart_routes.problems_of(load(render(values)), routes, has_tokens=mode == "token")
        problems.extend(f"{problem}, with {values}" for problem in found)
    service = load(render({"istio": {"mode": "sidecar"}}, "--show-only", "templates/services.yaml"))[0]
    if {port["appProtocol"] for port in service["spec"]["ports"]} != {chart_routes.HTTP2}:
        problems.append("a sidecar may call the port for writes by HTTP/1.1")


def check_rendering_twice(name: str, values: dict[str, Any]) -> None:
    """Only the chart's own certificate differs between two renderings, and it says what to set."""
    for first, second in zip(load(render(values)), load(render(values)), strict=True):
        warning = first["metadata"].get("annotations", {}).get("engram/warning", "")
        if first != second and ("tls" in values or "tls.secret" not in warning):
            problems.append(f"{name}: the {first['kind']} {first['metadata']['name']} changes with each rendering")


def data_sources(part: Any) -> Iterator[str]:
    if isinstance(part, dict):
        if "datasource" in part:
            yield part["datasource"]["uid"]
        part = list(part.values())
    if isinstance(part, list):
        for each in part:
            yield from data_sources(each)


def check_refusals() -> None:
    for values, words in REFUSALS:
        result = helm(values, "template", "engram")
        if result.returncode == 0 or words not in result.stderr:
            problems.append(f"{values} is not refused with {words!r}: {result.stderr}")


def check_unusual_values() -> None:
    """A key whose content is commented out is empty, a tag may be a number, and a release may begin with a digit."""
    nulls: dict[str, Any] = dict.fromkeys(["config", "overrides", "rules", "ruleConfigMaps"])
    nulls["pod"] = dict.fromkeys(["labels", "annotations", "nodeSelector", "env"])
    if render(nulls, "--is-upgrade") != render({}, "--is-upgrade"):
        problems.append("null is not the same as an empty value")
    own = {"name": "XDG_CACHE_HOME", "value": "/cache"}
    variables = pods({"pod": {"env": [own]}})["engram"]["containers"][0]["env"]
    if [each for each in variables if each["name"] == own["name"]] != [own]:
        problems.append("a variable of pod.env does not replace that of the chart")
    if '"engram:20261226"' not in render({"image": {"tag": 20261226}, "enabled": True}):
        problems.append("a tag that is a number is not kept")
    if not all(each["metadata"]["name"][0].isalpha() for each in load(render(CLUSTER, release="1st.metrics"))):
        problems.append("a name does not begin with a letter")


def check_version() -> None:
    chart = load((CHART / "Chart.yaml").read_text())[0]
    source = (ROOT / "Sources/Runtime/Machine/BuildInformation.swift").read_text()
    if f'version = "{chart["appVersion"]}"' not in source or chart["version"] != chart["appVersion"]:
        problems.append("version and appVersion of Chart.yaml are not the version of BuildInformation.swift")


def manifests() -> Iterator[tuple[pathlib.Path, str]]:
    for name, (values, description) in MANIFESTS.items():
        # Without a namespace, so that kubectl chooses it.
        lines = r"^(# Source: .*|  namespace: .*| *app.kubernetes.io/managed-by: Helm| *)\n"
        text = re.sub(lines, "", render(values, "--no-hooks"), flags=re.MULTILINE)
        origin = (
            "Generated from deploy/helm/engram by `scripts/run-linters --write-manifests`; "
            "see docs/operation/kubernetes.md."
        )
        yield ROOT / "deploy/kubernetes" / name, f"# {description}\n# {origin}\n{text}"


if sys.argv[1:] == ["--write"]:
    for file, content in manifests():
        file.write_text(content)
    sys.exit()
tests = {path.name: load(path.read_text())[0] for path in sorted((CHART.parent / "tests").glob("*.yaml"))}
for test, test_values in (tests | {"no values": {}, "only a database": CLUSTER}).items():
    check_objects(test, test_values)
    check_upgrade_jobs(test_values)
    check_rendering_twice(test, test_values)
check_values(tests)
check_monitoring()
check_secret_files()
check_additions()
check_equal_keys()
check_querier_zone()
check_routes()
check_refusals()
check_unusual_values()
check_version()
for file, content in manifests():
    if "kind: Secret" in content:
        problems.append(f"{file.name} would have a Secret")
    if not file.exists() or file.read_text() != content:
        problems.append(f"deploy/kubernetes/{file.name} is out of date: scripts/run-linters --write-manifests")
for problem in problems:
    print(problem, file=sys.stderr)
sys.exit(1 if problems else 0)
