"""How quick the pages are to be.

`make bench NAME=web` holds the median of each measurement to its goal. Other runs take the same steps once and check no
time, because everything takes longer in a debug build and on a busy machine.
"""

import math
import os
import statistics

CHECKED = "ENGRAM_TEST_GOALS" in os.environ
RUNS = 11 if CHECKED else 1
# What was measured, as lines for the end of the run.
MEASURED = []


def within(goal, measure):
    """Calls `measure`, which returns milliseconds, or infinity if the page is wrong."""
    times = [measure() for _ in range(RUNS)]
    assert all(map(math.isfinite, times))
    if CHECKED:
        median = statistics.median(times)
        name = os.environ["PYTEST_CURRENT_TEST"].split("::")[-1].split(" ")[0]
        MEASURED.append(f"median {median:4.0f} ms ({min(times):.0f} to {max(times):.0f}), goal {goal} ms  {name}")
        assert median <= goal, f"the median is above {goal} ms: {times}"
