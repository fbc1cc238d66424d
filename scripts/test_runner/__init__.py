"""The parts of `scripts/run-tests`; `main.py` connects them."""
