"""The process that runs the tests of one target."""

import os
import signal
import subprocess
import time
from pathlib import Path

from .options import Options
from .results import Results
from .targets import Target


class TargetProcess:
    """Starts when it is created. The caller reaps the process, and then calls `finish`."""

    def __init__(self, target: Target, options: Options, folder: Path) -> None:
        self.target = target
        self.results = Results(target.name, is_ci=bool(os.environ.get("CI")))
        self.log = folder / f"{target.name}.log"
        # Why the run is incomplete, if it is.
        self.abort_cause: str | None = None
        self.wall_seconds = self.cpu_seconds = 0.0
        self._timeout = target.tier.timeout_seconds if options.timeout is None else options.timeout
        self._started = self._last_event = time.monotonic()
        self._events = (folder / f"{target.name}.jsonl").open("w+b", buffering=0)
        self._partial_line = b""
        with self.log.open("wb") as log:
            self._child = subprocess.Popen(
                [*options.command, *arguments(target, options.filter, self._events.name)],
                stdin=subprocess.DEVNULL,
                stdout=None if options.show_output else log,
                stderr=subprocess.STDOUT,
                cwd=options.package,
                env=os.environ | {"NO_COLOR": "1"},
            )
        self.pid = self._child.pid

    def watch(self) -> None:
        """Reads new events, and kills the process if it hangs."""
        self._read_events()
        if time.monotonic() - self._last_event > self._timeout:
            self.kill(f"{self.target.name} made no progress for {self._timeout:g} s")

    def kill(self, cause: str) -> None:
        self.abort_cause = self.abort_cause or cause
        # Popen.kill could reap the process, and its CPU time would be lost.
        os.kill(self.pid, signal.SIGKILL)

    def finish(self, status: int, cpu_seconds: float) -> None:
        """A negative status is the number of a signal."""
        self._child.returncode = status
        self.wall_seconds, self.cpu_seconds = time.monotonic() - self._started, cpu_seconds
        self._read_events()
        self._events.close()
        if not self.abort_cause and not self.results.explains(status):
            ending = f"signal {-status}" if status < 0 else f"status {status}"
            self.abort_cause = f"{self.target.name} ended unexpectedly with {ending}"
        if self.abort_cause:
            self.results.abort(self.abort_cause)

    def _read_events(self) -> None:
        *lines, self._partial_line = (self._partial_line + self._events.read()).split(b"\n")
        for line in lines:
            self.results.read(line)
            self._last_event = time.monotonic()


def arguments(target: Target, pattern: str, events: str) -> list[str]:
    # The library runs the union of several filters, so one expression has to hold both conditions.
    both = rf"^(?={target.name}\.).*(?:{pattern})" if pattern else rf"^{target.name}\."
    parallelism = "--parallel" if target.tier.is_parallel else "--no-parallel"
    return ["--filter", both, parallelism, "--event-stream-version", "0", "--event-stream-output-path", events]
