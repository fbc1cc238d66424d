"""Tests the criterion of the soak test with generated readings."""

import unittest
from collections.abc import Callable

from soak.levelling import Verdict, judge


def verdict(value_at: Callable[[int], float], minutes: int = 60) -> Verdict:
    return judge([value_at(minute) for minute in range(minutes)], minutes, tolerance=4)


class LevellingTests(unittest.TestCase):
    def test_a_steady_leak_fails(self) -> None:
        self.assertEqual(verdict(lambda minute: 100 + minute), Verdict.GROWS)

    def test_a_leak_under_a_sawtooth_fails(self) -> None:
        self.assertEqual(verdict(lambda minute: minute + minute % 5 * 20), Verdict.GROWS)

    def test_a_leak_that_begins_late_fails(self) -> None:
        self.assertEqual(verdict(lambda minute: max(40, minute)), Verdict.GROWS)

    def test_a_cache_that_fills_passes(self) -> None:
        self.assertEqual(verdict(lambda minute: min(minute, 20) * 10), Verdict.LEVEL)

    def test_a_sawtooth_passes(self) -> None:
        self.assertEqual(verdict(lambda minute: minute % 5 * 20), Verdict.LEVEL)

    def test_a_single_peak_passes(self) -> None:
        self.assertEqual(verdict(lambda minute: 9000 if minute == 59 else 100), Verdict.LEVEL)

    def test_a_small_count_may_grow_by_the_tolerance(self) -> None:
        self.assertEqual(verdict(lambda minute: 4 * (minute >= 40)), Verdict.LEVEL)
        self.assertEqual(verdict(lambda minute: 5 * (minute >= 40)), Verdict.GROWS)

    def test_a_short_run_is_not_judged(self) -> None:
        self.assertEqual(verdict(lambda minute: 100, minutes=29), Verdict.NOT_JUDGED)
