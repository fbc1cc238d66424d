"""The tiers of tests. The folder of a test target decides its tier."""

from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Tier:
    # The make target that runs the tier.
    name: str
    # Whether a process starts all suites at once. Their trait `sideBySide` then decides how many of them run.
    is_parallel: bool
    # A process counts as hanging if no test starts or ends for this long.
    timeout_seconds: float


FIRST = Tier("test", is_parallel=False, timeout_seconds=300)
# These tests mostly wait for other processes.
SYSTEM = Tier("test-system", is_parallel=True, timeout_seconds=900)
NIGHTLY = Tier("test-nightly", is_parallel=False, timeout_seconds=3600)
ALL = (FIRST, SYSTEM, NIGHTLY)


def tier_of(folder: Path) -> Tier:
    """The tier of the target in `Tests/<Layer>/<Target>`."""
    return {"System": SYSTEM, "Nightly": NIGHTLY}.get(folder.parent.name, FIRST)
