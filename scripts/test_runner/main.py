"""Selects the targets, runs them and gives the verdict."""

import shutil
import signal
import sys
import tempfile
import time
from pathlib import Path

from . import children, report
from .history import History
from .options import Options, parse
from .results import Result
from .scheduler import Scheduler
from .targets import SelectionError, Target, discover, select


def main() -> int:
    options = parse()
    try:
        return run(select(discover(options), options), options)
    except SelectionError as error:
        sys.stdout.flush()
        print(f"FAILED: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 128 + signal.SIGINT


def run(targets: list[Target], options: Options) -> int:
    """Returns the exit status. The logs are kept only if a test has failed."""
    started, cpu_before = time.monotonic(), children.cpu_seconds()
    history = History(options.build / "test-times.json")
    folder = Path(tempfile.mkdtemp(prefix="engram-test-logs-"))
    scheduler = Scheduler(options, folder)
    results: list[Result] = []
    with children.contained(options.grace):
        for process in scheduler.run(history.longest_first(targets)):
            report.print_target(process)
            results += process.results.by_id.values()
            if not options.filter and not process.abort_cause:
                history.record(process.target, process.wall_seconds)

    report.print_slowest(results)
    report.print_skipped(results)
    report.print_failed(results)
    has_failed = any(result.failures for result in results)
    if has_failed:
        print(f"The output and the events of each target are in {folder}")
    else:
        shutil.rmtree(folder)
    verdict = "INTERRUPTED" if scheduler.interruption else "FAILED" if has_failed else "Passed"
    times = report.describe_times(time.monotonic() - started, children.cpu_seconds() - cpu_before)
    print(f"{verdict}: {report.count(results)} {times}")
    return 128 + scheduler.interruption if scheduler.interruption else int(has_failed)
