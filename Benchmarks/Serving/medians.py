"""Medians of measurements that have several figures."""

import statistics
from collections.abc import Iterable, Sequence


def of_columns(runs: Iterable[Sequence[float]]) -> list[float]:
    """The median of each figure, from runs that list their figures in the same order."""
    return [statistics.median(column) for column in zip(*runs, strict=True)]
