"""The values of a cluster's series, scrape by scrape.

Counters grow unevenly and with the time of day, and many hardly move. Gauges wander.
"""

import math

import numpy as np
from numpy.typing import NDArray

from workload.cluster import SEED, Cluster, Kind

Floats = NDArray[np.float64]


class Values:
    """The current value of each series, in `now`."""

    def __init__(self, cluster: Cluster, interval_seconds: int) -> None:
        self.random = np.random.Generator(np.random.SFC64([SEED, 2]))
        kinds = np.array([series.kind for series in cluster.series])
        # The indices of the series of each kind.
        self.indices = {kind: np.flatnonzero(kinds == kind) for kind in Kind}
        rates = np.array([series.rate for series in cluster.series])
        self.rates: dict[Kind, Floats] = {kind: rates[indices] for kind, indices in self.indices.items()}
        self.interval_seconds = interval_seconds
        self.now: Floats = np.where(np.isin(kinds, [Kind.CONSTANT, Kind.GAUGE, Kind.WALK]), rates, 0.0)
        increase = self._mean_increase(Kind.COUNTER)
        self.now[self.indices[Kind.COUNTER]] = np.floor(increase * self.random.uniform(0, 5000, len(increase)))

        # A histogram mixes fast and slow observations, each with a fixed distribution. So its quantiles move, while
        # no bucket ever shrinks.
        histograms = np.array([series.histogram for series in cluster.series])
        self.histograms = {kind: histograms[self.indices[kind]] for kind in (Kind.BUCKET, Kind.COUNT, Kind.SUM)}
        self.mean_observations = np.array([histogram.rate for histogram in cluster.histograms]) * interval_seconds
        self.fast_count = np.floor(self.mean_observations * 1000)
        self.slow_count = np.floor(self.fast_count * 0.05)
        self.fast_value = np.array([histogram.fast for histogram in cluster.histograms])
        self.slow_value = np.array([histogram.slow for histogram in cluster.histograms])
        bounds = np.array([series.bound for series in cluster.series])[self.indices[Kind.BUCKET]]
        with np.errstate(over="ignore"):
            self.fast_share = 1 - np.exp(-((bounds / self.fast_value[self.histograms[Kind.BUCKET]]) ** 1.5))
            self.slow_share = 1 - np.exp(-((bounds / self.slow_value[self.histograms[Kind.BUCKET]]) ** 1.5))

    def step(self, second_of_day: int) -> None:
        """Moves on by one scrape."""
        load = 1 + 0.4 * math.sin(2 * math.pi * second_of_day / 86400)
        self._step_counters(load)
        self._step_gauges()
        self._step_histograms(load)

    def _step_counters(self, load: float) -> None:
        self.now[self.indices[Kind.COUNTER]] += self._arrivals(self._mean_increase(Kind.COUNTER) * load)
        chance = np.minimum(self._mean_increase(Kind.SLOW_COUNTER), 0.5)
        self.now[self.indices[Kind.SLOW_COUNTER]] += self.random.random(len(chance), dtype=np.float32) < chance
        mean = self._mean_increase(Kind.FLOAT_COUNTER)
        increase = np.maximum(0, mean * load * (1 + 0.3 * self._noise(len(mean))))
        self.now[self.indices[Kind.FLOAT_COUNTER]] += np.rint(increase * 1e6) / 1e6

    def _step_gauges(self) -> None:
        gauges, level = self.indices[Kind.GAUGE], self.rates[Kind.GAUGE]
        noise = self._noise(len(gauges))
        # Nearly half of the gauges stay as they are.
        moved = level * 0.01 * noise * (np.abs(noise) > 0.6)
        self.now[gauges] = np.maximum(0, np.rint(self.now[gauges] * 0.99 + level * 0.01 + moved))
        walks, level = self.indices[Kind.WALK], self.rates[Kind.WALK]
        walked = self.now[walks] * 0.95 + level * (0.05 + 0.1 * self._noise(len(walks)))
        self.now[walks] = np.maximum(0, np.rint(walked * 100) / 100)

    def _step_histograms(self, load: float) -> None:
        self.fast_count += self._arrivals(self.mean_observations * load)
        self.slow_count += self._arrivals(self.mean_observations * load * 0.05)
        buckets = self.histograms[Kind.BUCKET]
        fast, slow = self.fast_count[buckets] * self.fast_share, self.slow_count[buckets] * self.slow_share
        self.now[self.indices[Kind.BUCKET]] = np.floor(fast) + np.floor(slow)
        self.now[self.indices[Kind.COUNT]] = (self.fast_count + self.slow_count)[self.histograms[Kind.COUNT]]
        sums = np.rint((self.fast_count * self.fast_value + self.slow_count * self.slow_value) * 9) / 10
        self.now[self.indices[Kind.SUM]] = sums[self.histograms[Kind.SUM]]

    def _mean_increase(self, kind: Kind) -> Floats:
        return self.rates[kind] * self.interval_seconds

    def _arrivals(self, mean: Floats) -> Floats:
        """Whole numbers around the means, as uneven as real traffic."""
        deviation = np.sqrt(mean + mean * mean * 0.04)
        arrivals: Floats = np.maximum(0, np.rint(mean + deviation * self._noise(len(mean))))
        return arrivals

    def _noise(self, count: int) -> NDArray[np.float32]:
        return self.random.standard_normal(count, dtype=np.float32)
