"""Requests between workloads, as the proxies of Istio report them."""

import dataclasses
import functools

from remote_write import double, field, labels, send, series, varint

REPORTERS = {"S": "source", "W": "waypoint", "D": "destination"}
# Those of Envoy.
BOUNDS = [0.5, 1, 5, 10, 25, 50, 100, 250, 500, 1e3, 2500, 5e3, 1e4, 3e4, 6e4, 3e5, 6e5, 18e5, 36e5, float("inf")]
DURATION = "istio_request_duration_milliseconds"


@dataclasses.dataclass
class Flow:
    """Like requests. An end is `name`, `namespace/name` or `cluster/namespace/name`; `?` is unknown, `?host` too."""

    caller: str
    callee: str
    rate: float
    code: str = "200"
    flags: str = "-"
    seen_by: str = "SD"
    # How long each request takes; without it there is no histogram.
    milliseconds: float | None = None
    # The flow runs from `since` to `until` seconds before the end.
    since: int = 10**9
    until: int = 0
    trace: str = ""
    metric: str = "istio_requests_total"
    more: dict = dataclasses.field(default_factory=dict)

    def label_sets(self):
        host = self.callee[1:] if self.callee.startswith("?") else self.callee.split("/")[-1] + ".example"
        names = {**end("source", self.caller), **end("destination", self.callee), "destination_service": host}
        names |= {"response_flags": self.flags, **({} if "tcp" in self.metric else {"response_code": self.code})}
        for letter in self.seen_by:
            pod = (self.caller if letter == "S" else self.callee) + "-pod"
            yield {"pod": pod, **names, "reporter": REPORTERS[letter], **self.more}


def end(side, text):
    cluster, namespace, name = ["unknown"] * 3 if text.startswith("?") else ["east", "shop", *text.split("/")][-3:]
    if text.count("/") < 2 and not text.startswith("?"):
        cluster = "east"
    app, _, version = name.partition("-v")
    return {
        f"{side}_cluster": cluster,
        f"{side}_workload_namespace": namespace,
        f"{side}_workload": name,
        f"{side}_app": app,
        f"{side}_version": f"v{version}" if version else "unknown",
    }


@functools.cache
def counter(times, rate, since=10**9, until=0):
    """The samples of a counter as bytes, which many series can share."""
    first, last = max(times[0], times[-1] - since), times[-1] - until
    values = ((time, rate * (min(max(time, first), last) - first)) for time in times)
    return b"".join(field(2, double(1, value) + varint(2 << 3) + varint(time * 1000)) for time, value in values)


def series_of(flow, times, has_sizes=False):
    histograms = {DURATION: flow.milliseconds} if flow.milliseconds else {}
    histograms |= {"istio_request_bytes": 300, "istio_response_bytes": 2000} if has_sizes else {}
    for names in flow.label_sets():

        def one(metric, rate, more=None, names=names):
            return field(
                1, labels({**names, "__name__": metric, **(more or {})}) + counter(times, rate, flow.since, flow.until)
            )

        yield one(flow.metric, flow.rate)
        for metric, value in histograms.items():
            for bound in BOUNDS:
                yield one(f"{metric}_bucket", flow.rate * (value <= bound), {"le": text_of(bound)})
            yield one(f"{metric}_count", flow.rate)
            yield one(f"{metric}_sum", flow.rate * value)
        if flow.trace:
            bound = text_of(min(bound for bound in BOUNDS if flow.milliseconds <= bound))
            exemplar = (times[-1], flow.milliseconds, flow.trace)
            yield series({**names, "__name__": f"{DURATION}_bucket", "le": bound}, [], [exemplar])


def text_of(bound):
    return "+Inf" if bound == float("inf") else f"{bound:.1f}".removesuffix(".0")


def write(base, flows, now, tenant=None, seconds=900, interval=30, has_sizes=False):
    """Writes the last `seconds` of all flows, and returns the number of series."""
    times = range(int(now) - seconds, int(now) + 1, interval)
    parts = [part for flow in flows for part in series_of(flow, times, has_sizes)]
    for start in range(0, len(parts), 500):
        status = send(base, parts[start : start + 500], {"X-Scope-OrgID": tenant} if tenant else None)
        assert status == 204, status
    return len(parts)


def large_mesh(workloads, milliseconds=None):
    """Teams of 20 workloads, each with three callers or two and some failures; those to `work-7` began lately."""

    def name(number):
        return f"team-{number // 20}/work-{number}"

    for number in range(workloads):
        callers = [name(number // 3) if number else "edge/gateway", name(number * 7919 % 104_729 % (number or 1))]
        callers = list(dict.fromkeys(callers))
        for caller in callers:
            yield Flow(caller, name(number), 5 + number % 7, milliseconds=milliseconds)
        if number == 7:
            yield Flow(
                callers[0], name(7), 4, "503", "UF", "S", milliseconds and 900, 600, trace=milliseconds and "7" * 32
            )
        else:
            yield Flow(callers[0], name(number), 0.001 if number % 50 else 0.2, "500", milliseconds=milliseconds)


WEEK = 7 * 86_400
FAILED, SLOW = "a" * 32, "b" * 32

# `ratings-v2` has failed for the ten minutes since its caller `reviews` got a new pod.
INCIDENT = [
    Flow("edge/gateway", "reviews", 40, seen_by="S", milliseconds=80),
    Flow("edge/gateway", "reviews", 1, "500", seen_by="S", milliseconds=80, since=600),
    Flow("reviews", "ratings-v1", 30, milliseconds=8),
    Flow("reviews", "ratings-v2", 10, milliseconds=8, until=600, more={"pod": "old"}),
    Flow("reviews", "ratings-v2", 6, milliseconds=2000, since=600, trace=SLOW),
    Flow("reviews", "ratings-v2", 4, "503", "UF", "S", milliseconds=700, since=600, trace=FAILED),
    Flow("ratings-v1", "data/store", 2048, metric="istio_tcp_sent_bytes_total"),
]
