"""The chart as an operator handles it, with the load on it."""

import json
import pathlib
import subprocess
from typing import Any

from cluster import Cluster
from commands import ROOT, attempt, expect, run, say, wait_until
from load import TENANT, Address, Load

CHART = ROOT / "deploy/helm/engram"
PODS = "app.kubernetes.io/instance=engram,app.kubernetes.io/component notin (check,test)"
# Less than ring.leaveTimeout, so that no step passes because an ingester has given up waiting.
PATIENCE_SECONDS = 280


def selector(role: str) -> str:
    return f"app.kubernetes.io/instance=engram,app.kubernetes.io/component={role}"


def image_values(image: str) -> dict[str, str]:
    repository, _, tag = image.rpartition(":")
    return {"image.repository": repository, "image.tag": tag}


class Release:
    def __init__(self, cluster: Cluster, image: str, old_image: str) -> None:
        self.cluster = cluster
        self.image = image
        self.old_image = old_image
        # By their paths, as for --set.
        self.values: dict[str, Any] = {}
        self._load: Load | None = None
        self._killed: set[str] = set()

    @property
    def has_load(self) -> bool:
        return self._load is not None

    @property
    def load(self) -> Load:
        assert self._load, "the load has not been started"
        return self._load

    @property
    def is_cluster(self) -> bool:
        return "database.secret" in self.values

    def helm(self, *arguments: str) -> str:
        return run("helm", "-n", self.cluster.namespace, *arguments)

    def install(self, values: dict[str, Any], wait: bool = True, chart: pathlib.Path = CHART) -> None:
        self.values = image_values(self.image) | values
        say(f"  helm install {json.dumps(values)}")
        self.helm("install", *self._arguments({}, wait, chart))
        if wait:
            self.settle()

    def install_cluster(self, image: str, chart: pathlib.Path = CHART) -> None:
        """Starts afresh with an empty database, and puts the load on."""
        self.remove()
        self.cluster.apply("Secret", "database", stringData={"uri": self.cluster.new_database()})
        self.install(image_values(image) | {"database.secret": "database"}, chart=chart)
        self.start_load()

    def upgrade(self, changes: dict[str, Any]) -> None:
        say(f"  helm upgrade {json.dumps(changes)}")
        self.helm("upgrade", *self._arguments(changes, wait=True))
        self.values |= changes
        self.settle()

    def expect_refusal(self, changes: dict[str, Any], reason: str) -> None:
        """An upgrade must fail, say why, and touch no pod."""
        say(f"  helm upgrade {json.dumps(changes)}, which must be refused")
        before = self.pod_ids()
        result = attempt("helm", "-n", self.cluster.namespace, "upgrade", *self._arguments(changes, wait=False))
        output = result.stdout + result.stderr
        expect(result.returncode != 0 and reason in output, f"the upgrade was not refused with {reason!r}:\n{output}")
        expect(self.pod_ids() == before, "a refused upgrade has replaced pods")

    def test(self) -> None:
        say("  helm test")
        self.helm("test", "engram", "--logs")
        # It may share the volume of the single pod.
        self.cluster.kubectl("delete", "pod", "engram-test")

    def uninstall(self, seconds: int) -> None:
        say("  helm uninstall")
        self.helm("uninstall", "engram")
        wait_until("all pods have ended", lambda: not self.pods(), seconds)
        self.cluster.kubectl("delete", "persistentvolumeclaims", "--all")

    def remove(self) -> None:
        """Removes whatever is there, without waiting for flushes."""
        if self._load:
            self._load.stop()
        self._load, self.values = None, {}
        self.helm("uninstall", "engram", "--ignore-not-found")
        self.cluster.kubectl("delete", "services", "write", "query", "--ignore-not-found")
        self.cluster.kubectl("delete", "jobs,pods", "-l", "app.kubernetes.io/instance=engram", "--grace-period=1")
        self.cluster.kubectl("delete", "persistentvolumeclaims", "--all")

    def start_load(self, tenant: str = TENANT) -> None:
        """The load always has a token, so that an upgrade can begin to ask for it."""
        write, query = ("engram-distributor", "engram-querier") if self.is_cluster else ("engram", "engram")
        addresses = self._expose(write, "write"), self._expose(query, "query")
        token = self.engram("tokens", "create", "--all-tenants", "--scope", "read", "--scope", "write")
        self._load = Load(*addresses, tenant, token.strip())
        self.wait_for_node_ports()
        self._load.start()
        self._load.run_for(20)

    def wait_for_node_ports(self) -> None:
        """Nodes learn of the pods of a new Service a moment after these are ready."""
        wait_until("the node ports lead to pods", self.load.reaches_servers, 30)

    def engram(self, *arguments: str) -> str:
        # A pod that is not ready may be on a node that is cut off.
        pod = max(self.pods("querier" if self.is_cluster else "single"), key=is_ready)["metadata"]["name"]
        return self.cluster.kubectl("exec", pod, "--", "engram", *arguments)

    def pods(self, role: str | None = None) -> list[Any]:
        return list(self.cluster.get("pods", "-l", selector(role) if role else PODS)["items"])

    def pod_ids(self, role: str | None = None) -> set[str]:
        return {pod["metadata"]["uid"] for pod in self.pods(role) if "deletionTimestamp" not in pod["metadata"]}

    def expect_ring(self, ingesters: int) -> None:
        ring = self.engram("ring")
        states = [line.split()[1] for line in ring.splitlines()[1:]]
        expect(states == ["ACTIVE"] * ingesters, f"the ring does not have {ingesters} active ingesters:\n{ring}")

    def kill(self, pod: str, first: str = "true") -> None:
        """Ends a process with SIGKILL, right after the shell command `first`, and waits until it is ready again."""
        before = self.cluster.get("pod", pod)
        self._killed.add(before["metadata"]["uid"])
        # No process of a container can send SIGKILL to its first one. The kernel does, at the limit of CPU time.
        script = f"{first} && prlimit --pid 1 --cpu=0:0"
        command = ["kubectl", "-n", self.cluster.namespace, "exec", pod, "--", "sh", "-c", script]
        subprocess.run(command, stdout=subprocess.DEVNULL)

        def is_back() -> bool:
            status = self.cluster.get("pod", pod)["status"]["containerStatuses"][0]
            return bool(
                status["restartCount"] > before["status"]["containerStatuses"][0]["restartCount"]
                and status["lastState"]["terminated"]["exitCode"] == 137
                and status["ready"]
            )

        wait_until(f"{pod} was killed and is ready again", is_back, 120)

    def settle(self) -> None:
        """Waits until every workload has its pods, all are current and ready, and no other is left."""

        def is_settled() -> bool:
            objects = self.cluster.get("statefulsets,deployments,pods", "-l", PODS)["items"]
            pods = [each for each in objects if each["kind"] == "Pod"]
            workloads = [each for each in objects if each["kind"] != "Pod"]
            for pod in pods:
                self._expect_no_crash(pod)
            return (
                all(is_rolled_out(workload) for workload in workloads)
                and len(pods) == sum(workload["spec"]["replicas"] for workload in workloads)
                and not any("deletionTimestamp" in pod["metadata"] for pod in pods)
            )

        wait_until("all pods are current and ready", is_settled, PATIENCE_SECONDS)

    def _expect_no_crash(self, pod: Any) -> None:
        for status in pod["status"].get("containerStatuses", []):
            expect(
                status["restartCount"] == 0 or pod["metadata"]["uid"] in self._killed,
                f"{pod['metadata']['name']} has crashed: {status['lastState']}",
            )

    def _arguments(self, changes: dict[str, Any], wait: bool, chart: pathlib.Path = CHART) -> list[str]:
        settings = [f"--set-json={path}={json.dumps(value)}" for path, value in (self.values | changes).items()]
        return ["engram", str(chart), f"--timeout={PATIENCE_SECONDS}s", *settings, *(["--wait"] if wait else [])]

    def _expose(self, service: str, name: str) -> Address:
        """A node port with the selector of a Service of the chart, which itself stays as it is by default."""
        self.cluster.kubectl("expose", "service", service, "--name", name, "--type=NodePort", "--labels=app=test")
        return self.cluster.address, self.cluster.get("service", name)["spec"]["ports"][0]["nodePort"]


def is_rolled_out(workload: Any) -> bool:
    status, wanted = workload["status"], workload["spec"]["replicas"]
    return bool(
        status.get("observedGeneration") == workload["metadata"]["generation"]
        and status.get("updatedReplicas", 0) == status.get("readyReplicas", 0) == wanted
    )


def is_ready(pod: Any) -> bool:
    return any(each["type"] == "Ready" and each["status"] == "True" for each in pod["status"].get("conditions", []))
