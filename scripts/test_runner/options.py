"""The command line."""

import argparse
import os
from pathlib import Path

from . import tiers

DESCRIPTION = """Runs each built test of a tier once, with one process for each target. In CI (variable CI), a test
fails if it is skipped because a program "is not installed", or without a reason."""


class Options(argparse.Namespace):
    filter: str
    tier: str
    package: Path
    build: Path
    jobs: int
    timeout: float | None
    grace: float
    show_output: bool

    @property
    def command(self) -> list[str]:
        """The command that starts the program with all tests."""
        return [str(self.build / "engramPackageTests.xctest"), "--testing-library", "swift-testing"]


def parse() -> Options:
    cores = len(os.sched_getaffinity(0))
    parser = argparse.ArgumentParser(description=DESCRIPTION)
    add = parser.add_argument
    add("filter", nargs="?", default="", help="a regular expression that is searched for in Target.Suite/test")
    add("--tier", choices=[*(tier.name for tier in tiers.ALL), "all"], default=tiers.FIRST.name)
    add("--package", type=Path, default=Path(__file__).parents[2], help="the folder that has Package.swift")
    add("--build", type=Path, default=".build/debug", help="the folder of the test program (%(default)s)")
    add("--jobs", type=int, default=cores, help="the number of test processes, at most one for each core")
    add("--timeout", type=float, help="seconds without progress until a process is killed (depends on the tier)")
    add("--grace", type=float, default=10, help="seconds that servers get to stop after the tests (%(default)s)")
    add("--show-output", action="store_true", help="print the output of the tests instead of writing it to logs")
    options = parser.parse_args(namespace=Options())
    options.package = options.package.resolve()
    options.build = options.package / options.build
    options.jobs = max(1, min(options.jobs, cores))
    return options
