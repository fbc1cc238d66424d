"""The series of a Kubernetes cluster that runs an Istio mesh, pod by pod, in the order of a scrape."""

import enum
import functools
import math
from collections.abc import Sequence
from typing import NamedTuple

import numpy as np

from server import field

Labels = dict[str, str]

SEED = 1
# The characters with which Kubernetes ends the names of pods.
SUFFIX_ALPHABET = "bcdfghjklmnpqrstvwxz2456789"
LATENCY_BOUNDS = [0.5, 1, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10000,
                  30000, 60000, 300000, 600000, 1800000, 3600000, math.inf]  # fmt: skip
BYTES_BOUNDS = [1, 8, 64, 512, 4096, 32768, 262144, 2097152, 16777216,
                134217728, 1073741824, math.inf]  # fmt: skip

SERVICE_NAMES = ["adverts", "basket", "catalogue", "checkout", "currency", "delivery",
                 "details", "email", "frontend", "gateway", "identity", "inventory",
                 "ledger", "loyalty", "orders", "payment", "pricing", "productpage",
                 "profile", "ratings", "recommendation", "reviews", "search", "sessions"]  # fmt: skip


class Kind(enum.IntEnum):
    """How the value of a series changes."""

    CONSTANT, COUNTER, SLOW_COUNTER, FLOAT_COUNTER, GAUGE, WALK, BUCKET, COUNT, SUM = range(9)


class Series(NamedTuple):
    # Encoded for remote write.
    labels: bytes
    kind: Kind
    # The mean increase a second, or the level of a gauge.
    rate: float
    # For a bucket, a count or a sum: an index into `Cluster.histograms`.
    histogram: int
    # The upper bound of a bucket.
    bound: float
    # The number of the pod with which the series is scraped.
    pod: int


class Histogram(NamedTuple):
    # Observations a second.
    rate: float
    # The typical values of most observations, and of the few slow ones.
    fast: float
    slow: float


class Service:
    def __init__(self, number: int) -> None:
        generation, index = divmod(number, len(SERVICE_NAMES))
        self.name = SERVICE_NAMES[index] + (f"-{generation}" if generation else "")
        self.namespace = f"team-{number // 6:02d}"
        self.version = f"v{1 + number % 3}"
        self.hash = f"{(number * 2654435761) & 0xFFFFFFFF:08x}"
        self.workload = f"{self.name}-{self.version}"
        self.host = f"{self.name}.{self.namespace}.svc.cluster.local"


class Cluster:
    """A given number of series, which are the same each time."""

    def __init__(self, count: int) -> None:
        self.random = np.random.default_rng([SEED, 1])
        self.series: list[Series] = []
        self.histograms: list[Histogram] = []
        self.pods = 0
        # A pod has about 250 series, and a service 4 pods.
        self.services = [Service(number) for number in range(max(4, count // 1000))]
        while len(self.series) < count:
            if self.pods % 12 == 0:
                self._add_node(self.pods // 12)
            self._add_pod(self.services[self.pods % len(self.services)])
        del self.series[count:]

    def _add(self, labels: Labels, kind: Kind, rate: float, histogram: int = -1, bound: float = 0.0) -> None:
        encoded = b"".join(encode_label(name, labels[name]) for name in sorted(labels))
        self.series.append(Series(encoded, kind, rate, histogram, bound, self.pods))

    def _add_histogram(
        self, name: str, labels: Labels, bounds: Sequence[float], rate: float, fast: float, slow: float
    ) -> None:
        index = len(self.histograms)
        self.histograms.append(Histogram(rate, fast, slow))
        for bound in bounds:
            self._add({**labels, "__name__": name + "_bucket", "le": bound_text(bound)}, Kind.BUCKET, 0.0, index, bound)
        self._add({**labels, "__name__": name + "_count"}, Kind.COUNT, 0.0, index)
        self._add({**labels, "__name__": name + "_sum"}, Kind.SUM, 0.0, index)

    def _add_pod(self, service: Service) -> None:
        pod = f"{service.workload}-{service.hash}-{pod_suffix(self.pods)}"
        instance = f"10.{self.pods >> 14 & 63}.{self.pods >> 7 & 127}.{2 + self.pods % 128}:15020"
        node = f"node-{self.pods // 12:04d}"
        callers = [self.services[int(i)] for i in self.random.choice(len(self.services), 2, replace=False)]
        callees = [self.services[int(i)] for i in self.random.choice(len(self.services), 2, replace=False)]
        target = {"instance": instance, "job": "istio-proxies", "pod": pod}
        for caller in callers:
            self._add_requests(target, "destination", caller, service)
        for callee in callees:
            self._add_requests(target, "source", service, callee)
        for callee in callees:
            self._add_envoy(target, service, callee)
        for container in (service.name, "istio-proxy"):
            self._add_container(container, pod, node, service)
        self._add_pod_state(pod, node, service)
        self._add({**target, "__name__": "up", "namespace": service.namespace}, Kind.CONSTANT, 1.0)
        self.pods += 1

    def _add_requests(self, target: Labels, reporter: str, source: Service, destination: Service) -> None:
        edge = {
            **target,
            "reporter": reporter,
            "source_workload": source.workload,
            "source_workload_namespace": source.namespace,
            "destination_workload": destination.workload,
            "destination_workload_namespace": destination.namespace,
            "destination_service": destination.host,
            "destination_service_name": destination.name,
            "destination_version": destination.version,
            "request_protocol": "http",
            "response_flags": "-",
            "connection_security_policy": "mutual_tls" if reporter == "destination" else "unknown",
        }
        rate = float(np.exp(self.random.normal(0.5, 1.8)))
        requests = {**edge, "__name__": "istio_requests_total"}
        self._add({**requests, "response_code": "200"}, Kind.COUNTER, rate)
        for code, flags, share in (("404", "-", 0.01), ("500", "-", 0.003), ("503", "UF", 0.001)):
            self._add(
                {**requests, "response_code": code, "response_flags": flags},
                Kind.COUNTER if rate * share > 0.02 else Kind.SLOW_COUNTER,
                rate * share,
            )
        ok = {**edge, "response_code": "200"}
        typical = float(np.exp(self.random.normal(3, 1)))  # ms
        self._add_histogram("istio_request_duration_milliseconds", ok, LATENCY_BOUNDS, rate, typical, typical * 20)
        size = float(np.exp(self.random.normal(6, 1.5)))  # bytes
        self._add_histogram("istio_request_bytes", ok, BYTES_BOUNDS, rate, size, size * 30)

    def _add_envoy(self, target: Labels, service: Service, callee: Service) -> None:
        cluster = f"outbound|8080||{callee.host}"
        envoy = {
            **target,
            "job": "envoy-stats",
            "cluster_name": cluster,
            "namespace": service.namespace,
            "app": service.name,
        }
        for name, kind, rate in (
            ("rq_total", Kind.COUNTER, 4.0),
            ("rq_completed", Kind.COUNTER, 4.0),
            ("rq_timeout", Kind.SLOW_COUNTER, 0.01),
            ("rq_retry", Kind.SLOW_COUNTER, 0.02),
            ("rq_pending_total", Kind.COUNTER, 1.0),
            ("cx_total", Kind.SLOW_COUNTER, 0.02),
            ("cx_active", Kind.GAUGE, 8.0),
            ("rq_active", Kind.GAUGE, 2.0),
            ("cx_connect_fail", Kind.CONSTANT, 0.0),
            ("cx_rx_bytes_total", Kind.COUNTER, 40000.0),
            ("cx_tx_bytes_total", Kind.COUNTER, 15000.0),
            ("cx_max_requests", Kind.CONSTANT, 1024.0),
        ):
            self._add({**envoy, "__name__": "envoy_cluster_upstream_" + name}, kind, rate)

    def _add_container(self, container: str, pod: str, node: str, service: Service) -> None:
        labels = {
            "pod": pod,
            "container": container,
            "namespace": service.namespace,
            "node": node,
            "instance": node + ":10250",
            "job": "kubelet",
            "image": f"registry.example.com/{container}:{service.version}.4.2",
        }
        cpu = float(np.exp(self.random.normal(-2.5, 1)))
        memory = float(np.exp(self.random.normal(18.5, 0.8)))
        self._add({**labels, "__name__": "container_cpu_usage_seconds_total", "cpu": "total"}, Kind.FLOAT_COUNTER, cpu)
        self._add({**labels, "__name__": "container_cpu_cfs_throttled_periods_total"}, Kind.SLOW_COUNTER, 0.01)
        self._add({**labels, "__name__": "container_memory_working_set_bytes"}, Kind.GAUGE, memory)
        self._add({**labels, "__name__": "container_memory_rss"}, Kind.GAUGE, memory * 0.8)
        self._add(
            {**labels, "__name__": "container_fs_writes_bytes_total", "device": "/dev/sda"}, Kind.SLOW_COUNTER, 2.0
        )
        self._add({**labels, "__name__": "container_threads"}, Kind.CONSTANT, 12.0)
        for resource, unit, value in (("cpu", "core", 0.5), ("memory", "byte", 536870912.0)):
            self._add(
                {
                    "__name__": "kube_pod_container_resource_requests",
                    "pod": pod,
                    "container": container,
                    "namespace": service.namespace,
                    "node": node,
                    "resource": resource,
                    "unit": unit,
                    "job": "kube-state-metrics",
                    "instance": "10.0.0.9:8080",
                },
                Kind.CONSTANT,
                value,
            )

    def _add_pod_state(self, pod: str, node: str, service: Service) -> None:
        for direction in ("receive", "transmit"):
            self._add(
                {
                    "__name__": f"container_network_{direction}_bytes_total",
                    "pod": pod,
                    "namespace": service.namespace,
                    "interface": "eth0",
                    "node": node,
                    "instance": node + ":10250",
                    "job": "kubelet",
                },
                Kind.COUNTER,
                30000.0,
            )
        kube = {"pod": pod, "namespace": service.namespace, "job": "kube-state-metrics", "instance": "10.0.0.9:8080"}
        self._add(
            {
                **kube,
                "__name__": "kube_pod_info",
                "node": node,
                "created_by_kind": "ReplicaSet",
                "created_by_name": f"{service.workload}-{service.hash}",
                "host_ip": f"192.168.{self.pods // 12 >> 8}.{self.pods // 12 & 255}",
            },
            Kind.CONSTANT,
            1.0,
        )
        for phase in ("Running", "Pending", "Failed"):
            self._add(
                {**kube, "__name__": "kube_pod_status_phase", "phase": phase}, Kind.CONSTANT, float(phase == "Running")
            )
        self._add({**kube, "__name__": "kube_pod_start_time"}, Kind.CONSTANT, 1.7e9 + self.pods * 61)

    def _add_node(self, i: int) -> None:
        node = {"instance": f"192.168.{i >> 8}.{i & 255}:9100", "job": "node-exporter", "node": f"node-{i:04d}"}
        for cpu in range(4):
            for mode, share in (("idle", 0.7), ("user", 0.2), ("system", 0.08), ("iowait", 0.01), ("softirq", 0.01)):
                self._add(
                    {**node, "__name__": "node_cpu_seconds_total", "cpu": str(cpu), "mode": mode},
                    Kind.FLOAT_COUNTER,
                    share,
                )
        for name, kind, rate in (
            ("node_memory_MemAvailable_bytes", Kind.GAUGE, 2e10),
            ("node_memory_MemTotal_bytes", Kind.CONSTANT, 6.7e10),
            ("node_load1", Kind.WALK, 3.0),
            ("node_load5", Kind.WALK, 2.5),
            ("node_filesystem_avail_bytes", Kind.GAUGE, 9e10),
            ("node_context_switches_total", Kind.COUNTER, 9000.0),
            ("node_disk_written_bytes_total", Kind.COUNTER, 250000.0),
            ("node_boot_time_seconds", Kind.CONSTANT, 1.69e9),
        ):
            self._add({**node, "__name__": name}, kind, rate)


@functools.lru_cache(maxsize=1 << 16)
def encode_label(name: str, value: str) -> bytes:
    """A Label message as field 1 of a TimeSeries."""
    return field(1, field(1, name.encode()) + field(2, value.encode()))


def bound_text(bound: float) -> str:
    return "+Inf" if bound == math.inf else f"{bound:g}" if bound < 1e6 else str(int(bound))


def pod_suffix(pod: int) -> str:
    """The last five characters of the name of a pod, which look random."""
    bits = (SEED * 1000003 + pod * 7919 + 12345) & 0xFFFFFFFF
    bits = (bits * 2654435761 ^ bits >> 13) & 0xFFFFFFFF
    base = len(SUFFIX_ALPHABET)
    return "".join(SUFFIX_ALPHABET[bits // base**place % base] for place in range(5))
