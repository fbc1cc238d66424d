"""Prints the progress and the summary of a run."""

import collections
from collections.abc import Iterable

from .process import TargetProcess
from .results import Result, Results

SLOWEST_COUNT = 10
# The logs have everything that these bounds cut off.
MAX_LINE_LENGTH = 600
MAX_LINES = 40
# The console lines of tests that start, pass or are skipped begin with these symbols.
PROGRESS = ("◇", "✔", "➜")


def print_new_failures(results: Results) -> None:
    for name, message in results.new_failures:
        print(f"✘ {name}\n{excerpt(message.splitlines())}", flush=True)
    results.new_failures.clear()


def print_target(process: TargetProcess) -> None:
    name = process.target.name
    # Only the output has the cause of a crash, and the arguments of a failed case.
    if process.results.has_failures:
        lines = process.log.read_text(errors="replace").splitlines()
        print(f"The output of {name}:\n{excerpt([line for line in lines if not line.startswith(PROGRESS)])}")
    times = describe_times(process.wall_seconds, process.cpu_seconds)
    print(f"== {name}: {count(process.results.by_id.values())} {times}", flush=True)


def print_slowest(results: list[Result]) -> None:
    timed = sorted(((result.seconds, result.name) for result in results if result.seconds), reverse=True)
    if timed:
        print("\nSlowest tests:")
    for seconds, name in timed[:SLOWEST_COUNT]:
        print(f"{seconds:7.1f} s  {name}")


def print_skipped(results: list[Result]) -> None:
    names = collections.defaultdict(list)
    for result in results:
        if result.skip_reason and not result.failures:
            names[result.skip_reason].append(result.name)
        elif result.cancelled_cases:
            names["only some cases, which cancelled themselves"].append(f"{result.name}: {result.cancelled_cases}")
    for reason in sorted(names):
        print(f"Skipped ({reason}):", *sorted(names[reason]), sep="\n  ")


def print_failed(results: list[Result]) -> None:
    """Repeats the first line of each test's first failure."""
    if failed := [result for result in results if result.failures]:
        print("Failed:")
    for result in failed:
        print(f"  {result.name}\n{excerpt(result.failures[0].splitlines()[:3])}")


def count(results: Iterable[Result]) -> str:
    counts = collections.Counter(result.outcome for result in results)
    return f"{counts['passed']} passed, {counts['failed']} failed, {counts['skipped']} skipped"


def describe_times(wall_seconds: float, cpu_seconds: float) -> str:
    return f"in {wall_seconds:.1f} s, {cpu_seconds:.1f} s of CPU"


def excerpt(lines: list[str]) -> str:
    """Indents the lines. Of a long text it keeps the start, the end, and the cause of a crash."""
    if len(lines) > MAX_LINES:
        half = MAX_LINES // 2
        causes = [line for line in lines[half:-half] if "Fatal error" in line or "crashed" in line]
        lines = [*lines[:half], "…", *causes[:half], *lines[-half:]]
    return "\n".join(f"    {line[:MAX_LINE_LENGTH]}" for line in lines)
