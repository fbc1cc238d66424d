#!/usr/bin/env python3
"""Makes a cached `.build` reusable in a new checkout. Run it before each build that is cached.

The compiler finds changes by modification times, and a checkout gives all files new ones. This script gives a file its
recorded time back if the content is the same, and records all files in `.build` for the next run.
"""

import hashlib
import json
import os
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
RECORD = ROOT / ".build/source-times.json"


def main() -> None:
    recorded = json.loads(RECORD.read_text()) if RECORD.exists() else {}
    current = {}
    restored = 0
    for name in subprocess.check_output(["git", "ls-files", "-z"], cwd=ROOT, text=True).split("\0"):
        file = ROOT / name
        if not file.is_file() or file.is_symlink():
            continue
        digest = hashlib.sha256(file.read_bytes()).hexdigest()
        old_digest, nanoseconds = recorded.get(name, (None, 0))
        if digest == old_digest:
            os.utime(file, ns=(nanoseconds, nanoseconds))
            restored += 1
        current[name] = digest, file.stat().st_mtime_ns
    RECORD.parent.mkdir(exist_ok=True)
    RECORD.write_text(json.dumps(current))
    print(f"{restored} of {len(current)} files are unchanged since the cached build.")


if __name__ == "__main__":
    main()
