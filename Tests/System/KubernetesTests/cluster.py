"""A namespace of the cluster that kubectl points to, with its nodes and a database."""

import base64
import contextlib
import json
import secrets
import subprocess
import threading
import urllib.parse
from collections.abc import Iterator
from typing import Any

from commands import WORK, Skip, attempt, run, succeeds

LOGS = WORK / "logs"


class Cluster:
    def __init__(self) -> None:
        self.namespace = f"engram-test-{secrets.token_hex(3)}"
        nodes = json.loads(run("kubectl", "get", "nodes", "-o", "json"))["items"]
        self.nodes: dict[str, Any] = {node["metadata"]["name"]: node for node in nodes if is_usable(node)}
        # Requests enter by node ports of this node, so it is never cut off.
        self.entrance = min(self.nodes)
        addresses = self.nodes[self.entrance]["status"]["addresses"]
        self.address: str = next(each["address"] for each in addresses if each["type"] == "InternalIP")
        self._schemas: list[str] = []
        self._followers: list[subprocess.Popen[Any]] = []
        shared = attempt("kubectl", "-n", "default", "get", "secret", "postgres-app", "-o", "jsonpath={.data.uri}")
        self._shared_database = base64.b64decode(shared.stdout).decode()

    def __enter__(self) -> "Cluster":
        run("kubectl", "create", "namespace", self.namespace)
        labels = [f"pod-security.kubernetes.io/{mode}=restricted" for mode in ("enforce", "warn")]
        self.kubectl("label", "namespace", self.namespace, *labels)
        self._follow_logs()
        return self

    def __exit__(self, *_: object) -> None:
        (LOGS / "events.log").write_text(attempt("kubectl", "-n", self.namespace, "events").stdout)
        for follower in self._followers:
            follower.terminate()
        attempt("kubectl", "delete", "namespace", self.namespace, "--wait=false")
        if self._shared_database:
            for schema in self._schemas:
                attempt("psql", self._shared_database, "-c", f"drop schema {schema} cascade")

    def kubectl(self, *arguments: str, stdin: str = "") -> str:
        return run("kubectl", "-n", self.namespace, *arguments, stdin=stdin)

    def get(self, *arguments: str) -> Any:
        return json.loads(self.kubectl("get", *arguments, "-o", "json"))

    def apply(self, kind: str, name: str, **fields: Any) -> None:
        document = {"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, **fields}
        self.kubectl("apply", "-f", "-", stdin=json.dumps(document))

    def new_database(self) -> str:
        """The URL of an empty schema: in the database of the Secret default/postgres-app, or else in a new pod."""
        schema = f"{self.namespace.replace('-', '_')}_{len(self._schemas)}"
        url = self._shared_database or "postgresql://app:app@postgres/app"
        if not self._shared_database and not self._schemas:
            self._start_database()
        self._execute(f"create schema {schema}")
        self._schemas.append(schema)
        return f"{url}{'&' if '?' in url else '?'}options={urllib.parse.quote(f'-csearch_path={schema}')}"

    def set_password(self, password: str) -> None:
        """Changes the password of the database's user. Open connections stay."""
        quoted = password.replace("'", "''")
        self._execute(f"alter role current_user password '{quoted}'")
        if self._shared_database:
            self._shared_database = with_password(self._shared_database, password)

    def end_database_connections(self) -> None:
        others = "usename = current_user and datname = current_database() and pid <> pg_backend_pid()"
        self._execute(f"select pg_terminate_backend(pid) from pg_stat_activity where {others}")

    def zone(self, node: str) -> str:
        return str(self.nodes[node]["metadata"]["labels"].get("topology.kubernetes.io/zone", node))

    @contextlib.contextmanager
    def cut_off(self, nodes: list[str]) -> Iterator[None]:
        """Makes nodes unreachable: those of kind, or those that have a network link with their name."""
        with contextlib.ExitStack() as restore:
            for node in nodes:
                if self.nodes[node]["spec"].get("providerID", "").startswith("kind://"):
                    run("docker", "pause", node)
                    restore.callback(run, "docker", "unpause", node)
                elif succeeds("ip", "link", "show", node):
                    run("ip", "link", "set", node, "down")
                    restore.callback(run, "ip", "link", "set", node, "up")
                else:
                    raise Skip(f"the test knows no way to cut {node} off")
            yield

    def _execute(self, statement: str) -> None:
        if self._shared_database:
            run("psql", self._shared_database, "-c", statement)
        else:
            self.kubectl("exec", "postgres", "--", "psql", "-U", "app", "-c", statement)

    def _start_database(self) -> None:
        container = {
            "name": "postgres",
            "image": "postgres:16-bookworm",
            "env": [{"name": f"POSTGRES_{name}", "value": "app"} for name in ("USER", "PASSWORD", "DB")],
            "readinessProbe": {"tcpSocket": {"port": 5432}, "periodSeconds": 2},
            "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}},
        }
        security = {"runAsNonRoot": True, "runAsUser": 999, "seccompProfile": {"type": "RuntimeDefault"}}
        self.apply(
            "Pod", "postgres", spec={"nodeName": self.entrance, "securityContext": security, "containers": [container]}
        )
        self.kubectl("label", "pod", "postgres", "app=postgres")
        self.kubectl("expose", "pod", "postgres", "--port=5432")
        self.kubectl("wait", "pod/postgres", "--for=condition=Ready", "--timeout=5m")

    def _follow_logs(self) -> None:
        """Writes the log of each container to a file, because Kubernetes deletes it with the pod."""
        kubectl = ["kubectl", "-n", self.namespace]
        line = 'jsonpath={.metadata.name} {.status.containerStatuses[0].state.running.startedAt}{"\\n"}'
        watch = subprocess.Popen([*kubectl, "get", "pods", "--watch", "-o", line], stdout=subprocess.PIPE, text=True)
        self._followers.append(watch)

        def follow() -> None:
            for text in watch.stdout or []:
                pod, _, start = text.strip().partition(" ")
                path = LOGS / f"{start[11:19].replace(':', '')}-{pod}.log"
                if start and not path.exists():
                    with path.open("w") as log:
                        self._followers.append(subprocess.Popen([*kubectl, "logs", "-f", pod], stdout=log, stderr=log))

        threading.Thread(target=follow, daemon=True).start()


def is_usable(node: Any) -> bool:
    return not node["spec"].get("taints") and not node["spec"].get("unschedulable")


def password_of(url: str) -> str:
    return urllib.parse.unquote(urllib.parse.urlsplit(url).password or "")


def with_password(url: str, password: str) -> str:
    parts = urllib.parse.urlsplit(url)
    server = parts.netloc.rpartition("@")[2]
    return parts._replace(netloc=f"{parts.username}:{urllib.parse.quote(password, safe='')}@{server}").geturl()
