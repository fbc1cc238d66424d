"""Runs the tests of the web interface in Chromium, or says why not."""

import os
import pathlib
import shutil
import sys

import pytest

OPTIONS = ["-q", "-rs", "--tb=short", "--durations=5", "-p", "no:cacheprovider"]

if not shutil.which("chromium"):
    print("chromium is not installed: the tests of the web interface are left out")
    sys.exit(1 if os.environ.get("CI") else 0)
sys.exit(pytest.main([*OPTIONS, str(pathlib.Path(__file__).parent), *sys.argv[1:]]))
