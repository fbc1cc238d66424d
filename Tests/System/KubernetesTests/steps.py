"""The steps of the life cycle, in their order. run.py checks the requests of the load after each."""

import base64
import concurrent.futures
import dataclasses
import re
import secrets
import time
import urllib.parse
from collections.abc import Callable
from typing import Any

import remote_write

from cluster import password_of, with_password
from commands import ROOT, Skip, expect, run, say, wait_until
from images import LAST_RELEASE, check_out
from load import TENANT
from release import CHART, PATIENCE_SECONDS, PODS, Release, image_values, is_ready, selector


@dataclasses.dataclass
class Step:
    name: str
    play: Callable[[Release], None]
    # Whether it installs a release of its own. The others use the cluster that runs, or get a new one.
    installs: bool
    requests_may_fail: bool


STEPS: list[Step] = []


def step(installs: bool = False, requests_may_fail: bool = False) -> Callable[[Callable[[Release], None]], None]:
    def register(play: Callable[[Release], None]) -> None:
        STEPS.append(Step(play.__name__.replace("_", "-"), play, installs, requests_may_fail))

    return register


@step(installs=True)
def single(release: Release) -> None:
    """Without values there is one pod, whose samples survive an upgrade to tokens, and a crash."""
    release.install({})
    release.test()
    release.start_load(tenant="anonymous")
    release.load.stop()
    expect(release.load.finds_planted_hole(), "the readers do not notice a missing sample")
    release.kill("engram-0")
    release.wait_for_node_ports()
    release.load.read_everything()
    release.upgrade({"config.auth.mode": "token"})
    release.test()
    release.wait_for_node_ports()
    release.load.start()


@step(installs=True)
def wrong_url(release: Release) -> None:
    """A wrong database URL is corrected without a long wait, and cannot get into a running cluster."""
    url = release.cluster.new_database()
    parts = urllib.parse.urlsplit(url)
    release.cluster.apply("Secret", "wrong", stringData={"uri": parts._replace(netloc="app@no-such-service").geturl()})
    release.cluster.apply("Secret", "database", stringData={"uri": url})
    release.install({"database.secret": "wrong"}, wait=False)

    def have_started() -> bool:
        statuses = [status for pod in release.pods() for status in pod["status"].get("containerStatuses", [])]
        expect(not any(status["ready"] for status in statuses), "a pod is ready without a database")
        return sum(status["started"] for status in statuses) == 7

    wait_until("all pods have started", have_started, 120)
    start = time.monotonic()
    release.upgrade({"database.secret": "database"})
    expect(time.monotonic() - start < 150, "the pods with the wrong URL took long to end")
    release.start_load()
    release.expect_refusal({"database.secret": "wrong"}, "no-such-service")
    release.expect_refusal({"config.limits.retension": "90d"}, "limits.retension")
    release.expect_refusal({"database.secret": ""}, "this release is a cluster")


@step(installs=True)
def upgrade_from_release(release: Release) -> None:
    """`helm upgrade` replaces the chart and the executables of the last release, and migrates the schema."""
    release.install_cluster(release.old_image, chart=check_out(LAST_RELEASE) / CHART.relative_to(ROOT))
    release.upgrade(image_values(release.image))
    images = {pod["spec"]["containers"][0]["image"] for pod in release.pods()}
    expect(images == {release.image}, f"the pods have the images {images}")
    release.expect_ring(3)


@step(installs=True)
def install(release: Release) -> None:
    """The name of a Secret is enough for a cluster, whose zones keep apart. Objects of other values are valid."""
    release.install_cluster(release.image)
    release.expect_ring(3)
    expect_zones_apart(release)
    release.test()
    for values in sorted((CHART.parent / "tests").glob("*.yaml")):
        expect_admission(release, release.helm("template", "other", str(CHART), "--is-upgrade", f"--values={values}"))


@step()
def upgrade(release: Release) -> None:
    """A new configuration, which asks for tokens, replaces all pods and keeps the certificate."""
    pods, certificate = release.pod_ids(), release.cluster.get("secret", "engram-tls")["data"]
    release.upgrade({"config.auth.mode": "token"})
    expect(not pods & release.pod_ids(), "a pod still has the old configuration")
    expect(release.cluster.get("secret", "engram-tls")["data"] == certificate, "the certificate has changed")
    status, _ = release.load.reader().request("GET", "/prometheus/api/v1/labels", Authorization="")
    expect(status == 401, f"a request without a token got status {status}")
    release.test()


@step()
def bad_values(release: Release) -> None:
    """A value that only one role refuses, or that only one role gets, ends the upgrade before any pod stops."""
    release.expect_refusal({"config.ring.heartbeatTimeout": "10s"}, "ring.heartbeatTimeout")
    variable = {"name": "ENGRAM_INGESTER_BLOCK_DURATION", "value": "5h"}
    release.expect_refusal({"ingester.pod.env": [variable]}, "ingester.blockDuration")
    release.expect_refusal({"config.haTracker.failoverTimeout": "5s"}, "haTracker.failoverTimeout")


@step()
def own_certificate(release: Release) -> None:
    """A running cluster changes only to a certificate of the same authority, and not to other volumes."""
    certificate = release.cluster.get("secret", "engram-tls")["data"]
    release.cluster.apply("Secret", "copy", data=certificate)
    release.cluster.apply("Secret", "foreign", data=certificate | {"ca.crt": certificate["tls.crt"]})
    release.expect_refusal({"tls.secret": "foreign"}, "requests would fail")
    release.expect_refusal({"tls.secret": "engram-tls"}, "requests would fail")
    release.expect_refusal({"tls.certManager": True}, "requests would fail")
    release.expect_refusal({"ingester.storage.size": "30Gi"}, "how volumes grow")
    release.upgrade({"tls.secret": "copy"})


@step()
def rotated_password(release: Release) -> None:
    """The password changes in the URL, and then in a Secret of its own. Pods connect again without a restart."""
    cluster = release.cluster
    url = base64.b64decode(cluster.get("secret", "database")["data"]["uri"]).decode()
    original, temporary = password_of(url), secrets.token_hex(8)

    def rotate(password: str, secret: str, content: dict[str, str], file: str) -> None:
        say(f"  a new password in the Secret {secret}")
        before = release.pod_ids()
        cluster.set_password(password)
        cluster.apply("Secret", secret, stringData=content)
        names = [pod["metadata"]["name"] for pod in release.pods()]

        def has_arrived(pod: str) -> bool:
            return cluster.kubectl("exec", pod, "--", "cat", f"/etc/engram/database-login/{file}") in content.values()

        wait_until("all pods have the new password", lambda: all(map(has_arrived, names)), 180)
        cluster.end_database_connections()
        # This takes 75 s, so an ingester that cannot connect exceeds ring.heartbeatTimeout.
        release.load.run_for(300)
        release.expect_ring(3)
        expect(release.pod_ids() == before, "the new password has restarted pods")

    try:
        rotate(temporary, "database", {"uri": with_password(url, temporary)}, file="url")
        cluster.apply("Secret", "login", stringData={"password": temporary})
        release.upgrade({"database.passwordSecret": "login"})
        rotate(original, "login", {"password": original}, file="password")
    finally:
        cluster.set_password(original)


@step()
def limits_and_rules(release: Release) -> None:
    """Limits and rules from values and from a ConfigMap take effect, and their changes restart no pod."""

    def groups(name: str, number: int) -> list[Any]:
        return [{"name": name, "interval": "5s", "rules": [{"record": name, "expr": f"vector({number})"}]}]

    def is_in_force(number: int) -> bool:
        reader = release.load.reader()
        result = reader.get("/prometheus/api/v1/query", query="from_values + from_config_map")["data"]["result"]
        limit = reader.get("/api/v1/user_limits")["max_global_series_per_user"]
        return bool(limit == number * 1_000_000 and [each["value"][1] for each in result] == [str(2 * number)])

    def change(number: int) -> None:
        release.cluster.apply("ConfigMap", "own", data={"own.yml": str({"groups": groups("from_config_map", number)})})
        release.upgrade(
            {
                "overrides": {TENANT: {"maxGlobalSeries": number * 1_000_000}},
                "rules": {TENANT: groups("from_values", number)},
                "ruleConfigMaps": {TENANT: ["own"]},
            }
        )
        wait_until("limits and rules are in force", lambda: is_in_force(number), 180)

    ingesters = release.pod_ids("ingester")
    change(1)
    expect(release.pod_ids("ingester") == ingesters, "the first rules have restarted ingesters")
    pods = release.pod_ids()
    change(2)
    expect(release.pod_ids() == pods, "a change of limits and rules has restarted pods")
    broken = [{"name": "broken", "rules": [{"record": "broken", "expr": "no_such_function(up)"}]}]
    release.expect_refusal({"rules": {TENANT: broken}}, "no_such_function")


@step()
def equal_keys(release: Release) -> None:
    """Two ConfigMaps with the same key and group both take effect, and a change of keys restarts no pod."""

    def apply(name: str, key: str) -> None:
        group = {"name": "equal", "interval": "5s", "rules": [{"record": f"from_{name}", "expr": "vector(1)"}]}
        release.cluster.apply("ConfigMap", name, data={key: str({"groups": [group]})})

    def are_in_force(first: str, second: str) -> bool:
        reader = release.load.reader()
        groups = reader.get("/prometheus/api/v1/rules")["data"]["groups"]
        namespaces = {group["file"]: group["rules"][0]["name"] for group in groups if group["name"] == "equal"}
        result = reader.get("/prometheus/api/v1/query", query="from_first + from_second")["data"]["result"]
        return bool(result) and namespaces == {first: "from_first", second: "from_second"}

    apply("first", "rules.yml")
    apply("second", "rules.yml")
    release.upgrade({"ruleConfigMaps": {TENANT: ["first", "second"]}})
    wait_until("both files are in force", lambda: are_in_force("first:rules.yml", "rules.yml"), 180)
    pods = release.pod_ids()
    apply("first", "other.yml")
    wait_until("the new key is in force", lambda: are_in_force("other.yml", "rules.yml"), 180)
    expect(release.pod_ids() == pods, "a change of keys has restarted pods")


@step()
def scale(release: Release) -> None:
    """From 3 to 6 to 3 ingesters, in all zones at once. An upgrade keeps what `kubectl scale` has set."""

    def scale_to(ingesters_per_zone: int, queriers: int) -> None:
        say(f"  kubectl scale to {3 * ingesters_per_zone} ingesters and {queriers} queriers")
        release.cluster.kubectl("scale", "statefulset", "-l", selector("ingester"), f"--replicas={ingesters_per_zone}")
        release.cluster.kubectl("scale", "deployment/engram-querier", f"--replicas={queriers}")
        release.settle()
        release.expect_ring(3 * ingesters_per_zone)

    scale_to(2, queriers=3)
    expect_zones_apart(release)
    release.upgrade({"ingester.pod.annotations.rolled": "with six", "distributor.replicas": 3})
    counts = [len(release.pods(role)) for role in ("ingester", "querier", "distributor")]
    expect(counts == [6, 3, 3], f"the upgrade has left {counts} ingesters, queriers and distributors")
    release.expect_refusal({"querier.replicas": 4}, "scale deployment/engram-querier --replicas=4")
    release.load.run_for(20)
    scale_to(1, queriers=2)
    release.upgrade({"distributor.replicas": 2})
    expect(len(release.pods()) == 7, "the upgrade has not scaled the distributors down")


@step()
def delete_ingesters(release: Release) -> None:
    """All ingesters are deleted at once, which no disruption budget prevents."""
    before = release.pod_ids("ingester")
    release.cluster.kubectl("delete", "pods", "-l", selector("ingester"), f"--timeout={PATIENCE_SECONDS}s")
    release.settle()
    expect(not before & release.pod_ids("ingester"), "an ingester was not replaced")
    release.expect_ring(3)


@step()
def drain(release: Release) -> None:
    """The nodes are drained one after the other, without a pause."""
    nodes = sorted({pod["spec"]["nodeName"] for pod in release.pods("ingester")})
    if len(nodes) < 3:
        raise Skip("it needs three nodes")
    before = release.pod_ids("ingester")
    # Only pods of the test are evicted, whatever else the cluster runs.
    label = f"test={release.cluster.namespace}"
    for node in nodes:
        say(f"  kubectl drain {node}")
        release.cluster.kubectl("label", "pods", "-l", PODS, label)
        try:
            options = [f"--pod-selector={label}", "--delete-emptydir-data", f"--timeout={PATIENCE_SECONDS}s"]
            run("kubectl", "drain", node, *options)
        finally:
            run("kubectl", "uncordon", node)
    release.settle()
    expect(not before & release.pod_ids("ingester"), "an ingester was not evicted")


@step(requests_may_fail=True)
def zone_cut_off(release: Release) -> None:
    """A zone is cut off. Requests may fail only until Kubernetes no longer sends them there."""
    cluster, load = release.cluster, release.load
    zones = {cluster.zone(pod["spec"]["nodeName"]) for pod in release.pods("ingester")}
    if len(zones) < 3:
        raise Skip("it needs three nodes")
    # The zone with the most pods, so that distributors and queriers are cut off too.
    places = [cluster.zone(pod["spec"]["nodeName"]) for pod in release.pods()]
    zone = max(sorted(zones - {cluster.zone(cluster.entrance)}), key=places.count)
    nodes = [node for node in cluster.nodes if cluster.zone(node) == zone]

    def is_noticed() -> bool:
        slices = cluster.get("endpointslices", "-l", "app=test")["items"]
        ready = [each for one in slices for each in one["endpoints"] if each["conditions"]["ready"]]
        there = [pod for pod in release.pods() if pod["spec"]["nodeName"] in nodes]
        return not any(each["nodeName"] in nodes for each in ready) and not any(map(is_ready, there))

    say(f"  cutting off zone {zone}, with {places.count(zone)} pods")
    with cluster.cut_off(nodes):
        wait_until("Kubernetes has noticed", is_noticed, 180)
        # New connections, because one to a pod of that zone may hang until its timeout.
        load.stop()
        failures = len(load.tally.failures)
        say(f"  Kubernetes has noticed, after {failures} failed requests")
        load.start()
        wait_until("the ring has noticed", lambda: "UNHEALTHY" in release.engram("ring"), 120)
        load.run_for(60)
        load.read_everything()
    release.settle()
    load.run_for(40)
    release.expect_ring(3)
    expect(len(load.tally.failures) == failures, "requests failed although Kubernetes had noticed the cut")


@step()
def kill(release: Release) -> None:
    """An ingester gets SIGKILL, and replays its log."""
    release.kill("engram-ingester-a-0")
    release.expect_ring(3)


@step()
def lost_volume(release: Release) -> None:
    """An ingester gets SIGKILL, and returns with an empty volume."""
    release.kill(
        "engram-ingester-b-0", first="find /var/lib/engram -mindepth 1 -maxdepth 1 ! -name lost+found -exec rm -r {} +"
    )
    log = release.cluster.kubectl("logs", "engram-ingester-b-0")
    expect("the log is new, damaged or outdated" in log, f"the ingester has not noticed that its log is gone:\n{log}")
    wait_until("the others have flushed", lambda: "counts as missing" not in release.engram("ring"), 180)
    release.expect_ring(3)


@step()
def querier_memory(release: Release) -> None:
    """Queries of another tenant need more than the 256 MiB of a querier. They are refused, and no querier dies."""
    release.upgrade({"querier.resources.limits.memory": "256Mi"})
    start = int(time.time()) - 290
    release.load.writer("greedy").write(
        remote_write.series({"__name__": "wide", "n": f"{number:04}"}, [(start, number)]) for number in range(5000)
    )

    def ask(query: str, allowed: set[int]) -> int:
        """The status of a graph with 10,000 points for each series."""
        parameters = urllib.parse.urlencode({"query": query, "start": start, "end": start + 250, "step": 0.025})
        status, body = release.load.reader("greedy").request("GET", f"/prometheus/api/v1/query_range?{parameters}")
        expect(
            status in allowed, f"{query} got status {status}, not one of {allowed}: {len(body)} bytes, {body[:400]!r}"
        )
        return status

    ask('wide{n=~"000."}', {200})
    # 429 if a query of the readers needs memory first: docs/operation/limits.md#shares.
    ask("wide", {422, 429})
    queries = ['wide{n=~"00.."}', 'wide{n=~"0[0-3].."}', 'quantile(0.5, wide{n=~"0..."})', "wide * 2"] * 4
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        statuses = list(pool.map(lambda query: ask(query, {200, 422, 429}), queries))
    say(f"  eight large queries at a time got {sorted(statuses)}")
    expect(422 in statuses, "no query was refused as too large")


@step()
def stop(release: Release) -> None:
    """`helm uninstall` ends, and leaves every sample in the database: a release with new volumes has them all."""
    release.load.stop()
    start = time.monotonic()
    release.uninstall(seconds=120)
    say(f"  all pods and volumes are gone after {time.monotonic() - start:.0f} s")
    release.install(release.values)
    release.wait_for_node_ports()
    release.load.start()


def expect_zones_apart(release: Release) -> None:
    cluster = release.cluster
    if len({cluster.zone(node) for node in cluster.nodes}) < 3:
        return
    pairs = {
        (pod["metadata"]["labels"]["zone"], cluster.zone(pod["spec"]["nodeName"])) for pod in release.pods("ingester")
    }
    expect(len(pairs) == len({zone for _, zone in pairs}), f"zones of ingesters share a zone of nodes: {sorted(pairs)}")


def expect_admission(release: Release, manifests: str) -> None:
    """The API server takes all objects but those of operators, without a warning of Pod Security."""
    # A bare pod would need its service account and priority class to exist.
    left_out = re.compile(r"^(apiVersion: (cert-manager|gateway|monitoring).*|kind: Pod)$", re.MULTILINE)
    text = "\n---\n".join(part for part in manifests.split("\n---\n") if not left_out.search(part))
    release.cluster.kubectl("create", "--dry-run=server", "--warnings-as-errors", "-f", "-", stdin=text)
