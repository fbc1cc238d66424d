"""The soak test; `make soak` runs it."""

import pathlib
import sys

# These folders have commands.py and remote_write.py.
sys.path += [
    str(pathlib.Path(__file__).resolve().parents[2] / name) for name in ("KubernetesTests", "WebInterfaceTests")
]
