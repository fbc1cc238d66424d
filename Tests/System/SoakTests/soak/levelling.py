"""Decides whether the use of a resource has levelled off.

The first third of a run is its warm-up. The median of the last third may exceed that of the second third by a tenth, or
by an absolute tolerance if that is more. Medians ignore the peaks of flushes and merges.
"""

import enum
import statistics
from collections.abc import Sequence

ALLOWED_GROWTH = 0.1
# In a shorter run, caches and the ranges of queries are still filling after the first third.
MINIMUM_MINUTES = 30


class Verdict(enum.StrEnum):
    LEVEL = "level"
    GROWS = "GROWS"
    NOT_JUDGED = "not judged"


def medians(readings: Sequence[float]) -> list[float]:
    """The median of each third of at least three evenly spaced readings."""
    count = len(readings)
    return [statistics.median(readings[count * third // 3 : count * (third + 1) // 3]) for third in range(3)]


def limit(readings: Sequence[float], tolerance: float) -> float:
    """The highest median that the last third may have."""
    second = medians(readings)[1]
    return second + max(second * ALLOWED_GROWTH, tolerance)


def judge(readings: Sequence[float], minutes: float, tolerance: float) -> Verdict:
    if minutes < MINIMUM_MINUTES:
        return Verdict.NOT_JUDGED
    return Verdict.LEVEL if medians(readings)[2] <= limit(readings, tolerance) else Verdict.GROWS
