"""What `engram import` costs: CPU time and peak memory for each kind of source, at two sizes.

    make bench NAME=import

The series are counters with a sample every 30 s. Each import goes into a new SQLite store. The blocks of Prometheus
come from `engram export`. The table has the medians of three imports.
"""

import argparse
import itertools
import json
import os
import pathlib
import random
import re
import subprocess
import tempfile
from collections.abc import Iterator

import medians
from server import PROGRAM, Server

# Seconds.
START = 1_700_006_400
INTERVAL = 30
PER_DAY = 86_400 // INTERVAL
RUNS = 3


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--series", type=int, default=1000)
    parser.add_argument("--days", type=int, nargs="+", default=[1, 4])
    options = parser.parse_args()
    print(f"{'source':24}{'samples':>12}{'CPU s per million':>20}{'peak MiB':>10}{'repeat, CPU s':>16}")
    for days in options.days:
        # Not /tmp, which may be in memory.
        with tempfile.TemporaryDirectory(prefix="engram-bench-", dir="/var/tmp") as name:
            folder = pathlib.Path(name)
            samples = options.series * days * PER_DAY
            for title, lines in [("OpenMetrics", open_metrics), ("JSON lines", json_lines)]:
                with (folder / "text").open("w") as file:
                    file.writelines(lines(options.series, days))
                measure(title, str(folder / "text"), samples)
            with Server(["--telemetry-self-monitoring-interval", "0"]) as server:
                run(["import", str(folder / "text"), *server.store], folder)
                url = f"http://127.0.0.1:{server.port}"
                run(["export", "--url", url, "--format", "blocks", "--output", str(folder / "blocks")], folder)
            measure("blocks of Prometheus", str(folder / "blocks"), samples)


def counters(series: int, days: int) -> Iterator[tuple[dict[str, str], list[int]]]:
    """The labels and the values of each series."""
    generator = random.Random(1)
    for number in range(series):
        labels = {"__name__": f"requests_{number * 50 // series}_total", "job": "shop", "pod": f"shop-{number}"}
        yield labels, list(itertools.accumulate(generator.choices(range(100), k=days * PER_DAY)))


def open_metrics(series: int, days: int) -> Iterator[str]:
    for labels, values in counters(series, days):
        name = labels.pop("__name__") + "{" + ",".join(f'{key}="{value}"' for key, value in labels.items()) + "}"
        yield "".join(f"{name} {value} {START + index * INTERVAL}\n" for index, value in enumerate(values))
    yield "# EOF\n"


def json_lines(series: int, days: int) -> Iterator[str]:
    times = [(START + index * INTERVAL) * 1000 for index in range(days * PER_DAY)]
    for labels, values in counters(series, days):
        line = json.dumps({"metric": labels, "values": values, "timestamps": times}, separators=(",", ":"))
        yield line + "\n"


def measure(title: str, source: str, samples: int) -> None:
    seconds, peak, repeated = medians.of_columns(import_twice(source, samples) for _ in range(RUNS))
    print(f"{title:24}{samples:12,}{seconds / samples * 1e6:20.3f}{peak / 2**20:10.0f}{repeated:16.2f}", flush=True)


def import_twice(source: str, samples: int) -> tuple[float, int, float]:
    """The CPU seconds and the peak bytes of an import into a new store, and the CPU seconds of repeating it."""
    with tempfile.TemporaryDirectory(prefix="engram-bench-") as name:
        folder = pathlib.Path(name)
        command = ["import", source, "--data-directory", f"{folder}/data"]
        output, seconds, peak = run(command, folder)
        if not re.search(rf"^stored {samples} samples", output, re.MULTILINE):
            raise RuntimeError(f"expected {samples} samples: {output}")
        _, repeated, _ = run(command, folder)
    return seconds, peak, repeated


def run(arguments: list[str], folder: pathlib.Path) -> tuple[str, float, int]:
    """The output of a command, its CPU seconds, and its most resident bytes."""
    environment = os.environ | {"XDG_CACHE_HOME": str(folder)}
    with (folder / "log").open("w") as log:
        process = subprocess.Popen([PROGRAM, *arguments], stdout=log, stderr=log, env=environment)
    _, status, used = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    output = (folder / "log").read_text()
    if process.returncode:
        raise RuntimeError(output)
    return output, used.ru_utime + used.ru_stime, used.ru_maxrss * 1024


if __name__ == "__main__":
    main()
