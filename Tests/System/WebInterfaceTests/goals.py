"""How quick the pages are to be.

`make bench-web` holds the pages to it. Other runs only go the same way once, and print what it took: on a busy machine
everything takes longer.
"""

import os

CHECKED = "ENGRAM_TEST_GOALS" in os.environ
# What was measured, as lines for the end of the run.
MEASURED = []


def within(goal, measure, attempts=12):
    """Calls `measure`, which returns milliseconds; one of several attempts has to reach the goal."""
    times = []
    while not times or (CHECKED and min(times) > goal and len(times) < attempts):
        times.append(measure())
    name = os.environ["PYTEST_CURRENT_TEST"].split("::")[-1].split(" ")[0]
    MEASURED.append(f"{min(times):6.0f} ms, goal {goal:4} ms  {name}")
    assert min(times) < float("inf")
    assert min(times) <= goal or not CHECKED, f"never within {goal} ms: {times}"
