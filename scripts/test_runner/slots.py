"""Separates the time that a test runs from the time that it waits for its turn.

A process runs a bounded number of test cases at a time, each in a slot. The library reports a test as started when it
joins the queue for a slot. It reports the real start only for the cases of a parameterized test. The queue is served in
order, so the start of any other test is estimated from the times at which slots were released.
"""

import collections


class Slots:
    """All times are seconds on the clock of the test process."""

    def __init__(self, width: int) -> None:
        # When each slot was last released, oldest first. Slots that hold a parameterized case are not listed.
        self._released = [0.0] * width
        # When each unfinished test without parameters joined the queue, oldest first.
        self._queued: dict[str, float] = {}
        # The starts of the cases whose slots are still listed as released.
        self._case_starts: list[float] = []
        self._open_cases = collections.Counter[str]()
        self._case_seconds = collections.defaultdict[str, float](float)

    def enqueue(self, test: str, now: float) -> None:
        """Notes the reported start of a test without parameters."""
        self._queued[test] = now

    def start_case(self, test: str, now: float) -> None:
        self._case_starts.append(now)
        self._open_cases[test] += 1
        self._case_seconds[test] -= now

    def end_case(self, test: str, now: float) -> None:
        self._release(now)
        self._open_cases[test] -= 1
        self._case_seconds[test] += now

    def end_test(self, test: str, now: float) -> float:
        """Returns how long the test ran; for a parameterized test, the sum of its cases."""
        if test not in self._queued:
            return self._case_seconds[test]
        self._release(now)
        rank = min(list(self._queued).index(test), len(self._released) - 1)
        started = self._released.pop(rank) if self._released else now
        return now - max(self._queued.pop(test), started)

    def running(self) -> list[str]:
        """The tests that hold a slot."""
        without_cases = max(0, len(self._released) - len(self._case_starts))
        return [*+self._open_cases, *list(self._queued)[:without_cases]]

    def _release(self, now: float) -> None:
        self._released.append(now)
        # A case may be reported just before the end of the test whose slot it took, so it is matched only now.
        while self._case_starts and self._released:
            start = self._case_starts.pop()
            self._released.remove(min((abs(time - start), time) for time in self._released)[1])
