"""Takes targets from a queue, and runs a bounded number of them at a time."""

import collections
import signal
import time
from collections.abc import Iterator
from pathlib import Path

from . import children, report
from .options import Options
from .process import TargetProcess
from .targets import Target


class Scheduler:
    def __init__(self, options: Options, folder: Path) -> None:
        self.options = options
        self.folder = folder
        # The number of the signal that has interrupted the run.
        self.interruption: int | None = None
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            # A run under nohup has to survive its terminal.
            if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:
                signal.signal(number, self._interrupt)

    def run(self, targets: list[Target]) -> Iterator[TargetProcess]:
        """Yields each process when it has ended. Prints failures as they happen."""
        waiting = collections.deque(targets)
        running: dict[int, TargetProcess] = {}
        while running or (waiting and not self.interruption):
            while waiting and not self.interruption and len(running) < self.options.jobs:
                process = TargetProcess(waiting.popleft(), self.options, self.folder)
                running[process.pid] = process
            time.sleep(children.POLL_SECONDS)
            for process in running.values():
                if self.interruption:
                    process.kill(f"{process.target.name} was interrupted")
                process.watch()
                report.print_new_failures(process.results)
            for pid, status, cpu_seconds in children.reap():
                if ended := running.pop(pid, None):
                    ended.finish(status, cpu_seconds)
                    report.print_new_failures(ended.results)
                    yield ended

    def _interrupt(self, number: int, _frame: object) -> None:
        self.interruption = number
