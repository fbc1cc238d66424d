"""Reaps the descendants of this process, and makes sure that none outlives it."""

import contextlib
import ctypes
import os
import signal
import time
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

POLL_SECONDS = 0.02
# This constant is from <linux/prctl.h>.
PR_SET_CHILD_SUBREAPER = 36


class Exit(NamedTuple):
    pid: int
    # A negative status is the number of a signal.
    status: int
    # The time includes that of the children which the process has waited for.
    cpu_seconds: float


@contextlib.contextmanager
def contained(grace_seconds: float) -> Iterator[None]:
    """Adopts orphans, even from other process groups, and ends all descendants after the `with` block.

    The servers of tests stop and remove their folders when their test process ends, so they get time for that.
    """
    if ctypes.CDLL(None, use_errno=True).prctl(PR_SET_CHILD_SUBREAPER, ctypes.c_ulong(1), 0, 0, 0):
        raise OSError(ctypes.get_errno(), "cannot adopt orphaned processes")
    try:
        yield
    finally:
        deadline = time.monotonic() + grace_seconds
        while remaining := child_ids():
            if time.monotonic() >= deadline:
                for pid in remaining:
                    os.kill(pid, signal.SIGKILL)
            time.sleep(POLL_SECONDS)
            reap()


def reap() -> list[Exit]:
    """The children that have ended since the last call."""
    exits = []
    with contextlib.suppress(ChildProcessError):
        while True:
            pid, status, usage = os.wait4(-1, os.WNOHANG)
            if not pid:
                break
            exits.append(Exit(pid, os.waitstatus_to_exitcode(status), usage.ru_utime + usage.ru_stime))
    return exits


def cpu_seconds() -> float:
    """The CPU time of all children that were reaped, even by a shell that this process has replaced."""
    used = os.times()
    return used.children_user + used.children_system


def child_ids() -> list[int]:
    found = []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        # The process may end meanwhile.
        with contextlib.suppress(OSError):
            if int(Path("/proc", pid, "stat").read_bytes().rpartition(b")")[2].split()[1]) == os.getpid():
                found.append(int(pid))
    return found
