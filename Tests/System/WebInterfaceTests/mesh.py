"""A small service mesh: its metrics of the last hour."""

import math
import struct

from remote_write import metadata, send, series

INTERVAL = 30
WORKLOADS = ["adverts", "basket", "checkout", "delivery"]
BOUNDS = ["10", "50", "250", "1000", "+Inf"]

# A browser would run these if any of them became markup.
HOSTILE = ['<img src=x onerror="window.hacked=1">', '"><script>window.hacked=1</script>', "javascript:window.hacked=1"]
HIDDEN = "abc\u202egpj.exe"


def requests(now):
    """Counters by workload, pod and code."""
    times = range(int(now) - 3600, int(now) + 1, INTERVAL)
    for number, workload in enumerate(WORKLOADS):
        for pod in (f"{workload}-1", f"{workload}-2"):
            for reporter in ("source", "destination"):
                # Only the sender knows these pods.
                if reporter == "destination" and pod.endswith("2"):
                    continue
                for code in ("200", "404", "500"):
                    speed = (number + 1) * {"200": 40, "404": 3, "500": 1}[code]
                    names = {
                        "__name__": "istio_requests_total",
                        "job": "mesh",
                        "destination_workload": workload,
                        "pod": pod,
                        "instance": pod + ":15020",
                        "reporter": reporter,
                        "response_code": code,
                    }
                    wave = [(time, speed * (time - times[0]) + 20 * speed * math.sin(time / 300)) for time in times]
                    yield series(names, [(time, max(0, value)) for time, value in wave])


def durations(now):
    """A classic histogram, and a trace for some observations."""
    times = range(int(now) - 3600, int(now) + 1, INTERVAL)
    for number, bound in enumerate(BOUNDS):
        names = {"__name__": "istio_request_duration_milliseconds_bucket", "job": "mesh", "le": bound}
        samples = [(time, (time - times[0]) * (number + 1) ** 2) for time in times]
        # An exemplar is refused once its window is flushed, some minutes after each even hour.
        traces = [(now - 60, 600.0, "4bf92f3577b34da6a3ce929d0e0e4736")] if bound == "1000" else []
        yield series(names, samples, traces)


def write(base, now, headers=None):
    up = {"__name__": "gauge_with_gap", "job": "mesh"}
    minutes = range(int(now) - 3600, int(now) + 1, INTERVAL)
    # Prometheus marks the end of a series with this value when a scrape fails.
    stale = struct.unpack("<d", struct.pack("<Q", 0x7FF0000000000002))[0]
    gap = [(time, 5.0) for time in minutes if not now - 2000 < time < now - 1500]
    gap = sorted([*gap, (now - 1990, stale)])
    parts = [
        *requests(now),
        *durations(now),
        series(up, gap),
        series({"__name__": "gauge_once", "job": "mesh"}, [(now - 1800, 7.0), (now - 1790, stale)]),
        metadata("istio_requests_total", 1, "Requests by workload"),
    ]
    status = send(base, parts, headers)
    assert status == 204, status
    for text in [*HOSTILE, HIDDEN]:
        names = {"__name__": "hostile", "job": text, "le": text}
        more = {"__name__": text, "job": "mesh"}
        parts = [series(names, [(now, 1.0)]), series(more, [(now, 1.0)]), metadata(text, 2, text)]
        assert send(base, parts, headers) in (200, 204)


def write_wide(base, now):
    """5,000 series."""
    parts = [
        series({"__name__": "wide", "job": "mesh", "number": str(number)}, [(now - 600, number), (now, number + 9)])
        for number in range(5000)
    ]
    assert send(base, parts) == 204
