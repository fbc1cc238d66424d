"""Turns the event stream of swift-testing, version 0, into the results of one target."""

import json
import re
from dataclasses import dataclass, field
from typing import Any, Literal

NO_REASON = "no reason given"
# Version 0 has the reason of a skip only inside its message.
REASON = re.compile(r' (?:skipped|was cancelled after [^:]*): "(.*)"$', re.DOTALL)
PLACE_IN_ID = re.compile(r"/[^/]+\.swift:\d+:\d+$")

Outcome = Literal["passed", "failed", "skipped"]


@dataclass
class Result:
    name: str
    seconds: float = 0
    skip_reason: str | None = None
    # The event stream does not tell why a case of a parameterized test has cancelled itself.
    cancelled_cases: int = 0
    failures: list[str] = field(default_factory=list)

    @property
    def outcome(self) -> Outcome:
        return "failed" if self.failures else "skipped" if self.skip_reason else "passed"


class Results:
    """The results of tests by ID. A suite or the target itself has a result only if it fails outside of its tests."""

    def __init__(self, target: str, is_ci: bool) -> None:
        self.target = target
        self.is_ci = is_ci
        self.by_id: dict[str, Result] = {}
        # The keys are the IDs of all test functions, without those of suites.
        self.is_parameterized: dict[str, bool] = {}
        # When each unfinished test started, in seconds on the clock of the test process.
        self.running: dict[str, float] = {}
        self.has_ended = False
        # The failures that are not printed yet, as the name of the test and the message.
        self.new_failures: list[tuple[str, str]] = []

    @property
    def has_failures(self) -> bool:
        return any(result.failures for result in self.by_id.values())

    def read(self, line: bytes) -> None:
        try:
            record = json.loads(line)
        except ValueError:
            self._fail(self.target, f"the event stream has a damaged line: {line[:200]!r}")
            return
        if record["kind"] == "test" and record["payload"]["kind"] == "function":
            self.is_parameterized[record["payload"]["id"]] = record["payload"]["isParameterized"]
        elif record["kind"] == "event":
            self._handle(record["payload"])

    def explains(self, status: int) -> bool:
        """Whether the run was complete, and the exit status is the one that its events call for."""
        return self.has_ended and bool(self.by_id) and (status == 0 or status == 1 and self.has_failures)

    def abort(self, cause: str) -> None:
        """Fails the tests that were running, and names those that were still to run."""
        for test in self.running:
            self._fail(test, f"did not end: {cause}")
        others = [name_of(test) for test in self.is_parameterized if test not in self.by_id]
        if others:
            self._fail(self.target, "\n".join([f"{cause}; tests without a result: {len(others)}", *others]))
        elif not self.running:
            self._fail(self.target, cause)

    def _handle(self, event: dict[str, Any]) -> None:
        kind, test = event["kind"], event.get("testID", self.target)
        texts = {message["symbol"]: message["text"] for message in event["messages"]}
        if kind == "runEnded":
            self.has_ended = True
        # Known issues and warnings have other symbols.
        elif kind == "issueRecorded" and "fail" in texts:
            self._fail(test, describe_issue(event))
        elif test in self.is_parameterized:
            self._follow(test, kind, event["instant"]["absolute"])
            # A test that cancels itself also ends with this symbol.
            if kind in ("testEnded", "testSkipped") and "skip" in texts:
                self._skip(test, texts["skip"])

    def _follow(self, test: str, kind: str, now: float) -> None:
        match kind:
            case "testStarted":
                self.running[test] = now
            case "testCaseCancelled" if self.is_parameterized[test]:
                self._result(test).cancelled_cases += 1
            case "testEnded":
                self._result(test).seconds = now - self.running.pop(test, now)

    def _skip(self, test: str, message: str) -> None:
        match = REASON.search(message)
        reason = self._result(test).skip_reason = (match and match[1]) or NO_REASON
        if self.is_ci and (reason == NO_REASON or "not installed" in reason):
            self._fail(test, f"must not be skipped in CI: {reason}")

    def _fail(self, test: str, message: str) -> None:
        result = self._result(test)
        result.failures.append(message)
        self.new_failures.append((result.name, message))

    def _result(self, test: str) -> Result:
        return self.by_id.setdefault(test, Result(name_of(test)))


def name_of(test: str) -> str:
    return PLACE_IN_ID.sub("", test)


def describe_issue(event: dict[str, Any]) -> str:
    text = "\n".join(message["text"] for message in event["messages"])
    if place := event["issue"].get("sourceLocation"):
        return f"{place['fileID']}:{place['line']}:{place['column']}: {text}"
    return text
