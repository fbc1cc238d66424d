"""The samples that `ingest.py`, `otlp.py` and `queries.py` write to each server.

The figures of docs/reference/performance.md hold for exactly these bytes: a change here means measuring all
servers again.
"""
