"""Remembers how long each target took, so that no long target starts last and leaves the other cores idle."""

import contextlib
import json
import math
from pathlib import Path

from .targets import Target


class History:
    def __init__(self, file: Path) -> None:
        self.file = file
        self.seconds: dict[str, float] = {}
        with contextlib.suppress(OSError, ValueError):
            self.seconds = json.loads(file.read_text())

    def longest_first(self, targets: list[Target]) -> list[Target]:
        """Targets without a recorded time come first, ordered by the size of their sources."""
        return sorted(targets, key=lambda one: (self.seconds.get(one.name, math.inf), one.source_size), reverse=True)

    def record(self, target: Target, seconds: float) -> None:
        self.seconds[target.name] = round(seconds, 2)
        # The build may belong to another user.
        with contextlib.suppress(OSError):
            self.file.write_text(json.dumps(self.seconds, indent=2, sort_keys=True) + "\n")
