"""How long the report of services takes for an hour, and for a recorded month.

    make bench NAME=services

Each workload has two callers and some failures, with Envoy's buckets, of which six have requests. The last three hours
have both reporters and a scrape every 15 s. The days before have only the source and a scrape every five minutes, which
gives the same recordings.
"""

import argparse
import json
import statistics
import time
from collections.abc import Iterator

import numpy as np
from cramjam import snappy

import peers
from replaced_pods import BOUNDS, SAMPLE
from server import Client, field, varint
from year import DAY, HOUR, connect


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--days", type=int, default=30)
    parser.add_argument("--workloads", type=int, default=500)
    options = parser.parse_args()
    end = int(time.time())
    recent = (end - 3 * HOUR) // 300 * 300
    with peers.engram("engram", "--compactor-interval=5s") as engram:
        client = connect(engram)
        for start in range(recent - options.days * DAY, recent, DAY):
            write(client, options.workloads, range(start, start + DAY, 300), "source")
        settle(engram)
        for reporter in ("source", "destination"):
            write(connect(engram), options.workloads, range(recent, end, 15), reporter)
        plain = measure(engram, "the month without recordings", end, options.days * DAY)
        record(engram, end)
        measure(engram, "the last hour", end, HOUR)
        if abs(measure(engram, "the month", end, options.days * DAY) / plain - 1) > 1e-3:
            raise RuntimeError("the recordings have other counts")
        measure(engram, "the month of one workload", end, options.days * DAY, "&workload=work-7&namespace=team-0")


def samples_at(times: range) -> np.typing.NDArray[np.void]:
    """Samples in the bytes of remote write, whose values are still to be set."""
    seconds = np.array(times)
    samples = np.empty(len(times), SAMPLE)
    samples["head"], samples["tag"] = np.void(b"\x12\x10\x09"), 0x10
    samples["time"] = (
        (1000 * seconds[:, None] >> np.arange(0, 42, 7) & 127 | [128] * 5 + [0]).astype(np.uint8).view("V6")[:, 0]
    )
    return samples


def write(client: Client, workloads: int, times: range, reporter: str) -> None:
    seconds, samples = np.array(times), samples_at(times)
    for number in range(workloads):
        volume = seconds - 1.7e9 + 200 * np.sin(seconds / 700 + number)
        parts = []
        for labels, rate in series(number, reporter):
            samples["value"] = np.floor(volume * rate)
            parts += [b"\x0a", varint(len(labels) + samples.nbytes), labels, samples.tobytes()]
        client.request("/api/v1/push", bytes(snappy.compress_raw(b"".join(parts))))


def series(number: int, reporter: str) -> Iterator[tuple[bytes, float]]:
    """The labels of each series of a workload, and its events a second."""

    def encoded(labels: dict[str, str]) -> bytes:
        return b"".join(field(1, field(1, name.encode()) + field(2, value.encode())) for name, value in labels.items())

    for caller, code, rate in ((number // 3, "200", 9.0), (number + 1, "200", 5.0), (number // 3, "500", 0.01)):
        common = {
            "reporter": reporter,
            "response_code": code,
            "pod": f"pod-{caller if reporter == 'source' else number}",
        }
        for side, own in (("source", caller), ("destination", number)):
            common |= {f"{side}_workload": f"work-{own}", f"{side}_workload_namespace": f"team-{own // 20}"}
        labels = encoded(common)
        yield labels + encoded({"__name__": "istio_requests_total"}), rate
        for index, bound in enumerate(BOUNDS):
            bucket = {
                "__name__": "istio_request_duration_milliseconds_bucket",
                "le": f"{bound:g}".replace("inf", "+Inf"),
            }
            yield labels + encoded(bucket), rate * min(max(index - 1, 0), 6) / 6


def settle(engram: peers.Peer) -> None:
    connect(engram).request("/ingester/flush", b"")
    engram.wait_until_idle()


def record(engram: peers.Peer, end: int) -> None:
    engram.stop()
    engram.command.append("--limits-record-services=true")
    engram.start()
    client, began = connect(engram), time.monotonic()
    while True:
        client.request(f"/api/v1/query?query=engram:recorded:hours&time={end // HOUR * HOUR - HOUR}")
        if b'"requests"' in client.answer and b'"request_seconds_bucket"' in client.answer:
            break
        time.sleep(1)
    print(f"the past is recorded after {time.monotonic() - began:.0f} s", flush=True)
    settle(engram)


def measure(engram: peers.Peer, title: str, end: int, length: int, more: str = "") -> float:
    """Prints the median of five times, and returns the number of requests."""
    client = connect(engram)
    times = [client.request(f"/api/v1/services?start={end - length}&end={end}{more}") for _ in range(5)]
    print(f"{title}: {1000 * statistics.median(times):.0f} ms", flush=True)
    return float(sum(row["requests"] for row in json.loads(client.answer)["data"]["rows"]))


if __name__ == "__main__":
    main()
