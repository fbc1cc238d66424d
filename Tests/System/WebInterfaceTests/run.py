"""Runs the tests of the web interface in Chromium, once, and names those that were skipped.

In CI (variable CI), a test fails if it is skipped because a program "is not installed".
"""

import os
import pathlib
import sys

import pytest
from servers import CHROMIUM

OPTIONS = ["-q", "--tb=short", "--durations=5", "-p", "no:cacheprovider"]


class Skips:
    """Notes which tests were skipped, and why."""

    def __init__(self):
        self.reasons = {}

    def pytest_runtest_logreport(self, report):
        if report.skipped and not hasattr(report, "wasxfail"):
            self.reasons[report.nodeid] = report.longrepr[2].removeprefix("Skipped: ")


skips = Skips()
if CHROMIUM:
    status = pytest.main([*OPTIONS, str(pathlib.Path(__file__).parent), *sys.argv[1:]], plugins=[skips])
else:
    status = 0
    skips.reasons["all tests of the web interface"] = "chromium is not installed"
for name, reason in skips.reasons.items():
    if os.environ.get("CI") and "not installed" in reason:
        print(f"FAILED (must not be skipped in CI: {reason}): {name}")
        status = status or 1
    else:
        print(f"Skipped ({reason}): {name}")
sys.exit(status)
