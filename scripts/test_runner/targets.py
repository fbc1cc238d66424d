"""Finds the test targets, and selects those of a run."""

import os
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

from .options import Options
from .tiers import Tier, tier_of

LISTING_TIMEOUT_SECONDS = 300


class SelectionError(Exception):
    """The run cannot start."""


@dataclass(frozen=True)
class Target:
    name: str
    tier: Tier
    source_size: int
    # The IDs of its tests: Target.Suite/test()/File.swift:line:column.
    tests: list[str]


def discover(options: Options) -> list[Target]:
    """All targets, or those that ENGRAM_TEST_TARGETS names.

    The built tests and the folders must agree, or some tests would never run.
    """
    tests = built_tests(options)
    only = os.environ.get("ENGRAM_TEST_TARGETS", "").split()
    targets = [
        Target(folder.name, tier_of(folder), size, tests.pop(folder.name, []))
        for folder in sorted(options.package.glob("Tests/*/*Tests"))
        if (not only or folder.name in only) and (size := source_size(folder))
    ]
    if tests:
        raise SelectionError(f"the tests of {', '.join(tests)} belong to no tier: they are not in Tests/*/*Tests")
    if unbuilt := [target.name for target in targets if not target.tests]:
        raise SelectionError(f"no test of {', '.join(unbuilt)} is built: check Package.swift and run make build-tests")
    return targets


def select(targets: list[Target], options: Options) -> list[Target]:
    """The targets of the tier in which the filter matches a test. Prints which other tiers have matches."""
    try:
        pattern = re.compile(options.filter)
    except re.error as error:
        raise SelectionError(f"the filter '{options.filter}' is not a regular expression: {error}") from None
    matching = [target for target in targets if any(map(pattern.search, target.tests))]
    selected = [target for target in matching if options.tier in (target.tier.name, "all")]
    if options.filter:
        for tier in sorted({target.tier.name for target in matching if target not in selected}):
            print(f"The filter matches tests of another tier: make {tier} FILTER='{options.filter}'")
    if not selected:
        raise SelectionError("the filter matches no test of this tier" if options.filter else "this tier has no tests")
    return selected


def built_tests(options: Options) -> dict[str, list[str]]:
    """The IDs of the tests in the test program, by target."""
    command = [*options.command, "--list-tests", "--verbose"]
    try:
        listing = subprocess.check_output(command, encoding="utf-8", timeout=LISTING_TIMEOUT_SECONDS)
    except FileNotFoundError:
        raise SelectionError(f"{command[0]} does not exist: run make build-tests") from None
    except (OSError, subprocess.SubprocessError) as error:
        raise SelectionError(f"cannot list the tests: {error}") from None
    tests: dict[str, list[str]] = {}
    for test in listing.splitlines():
        tests.setdefault(test.partition(".")[0], []).append(test)
    return tests


def source_size(folder: Path) -> int:
    return sum(file.stat().st_size for file in folder.rglob("*.swift"))
