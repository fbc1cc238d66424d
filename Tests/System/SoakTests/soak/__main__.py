"""Runs a cluster under a steady load, and checks that its resources level off and that it returns every sample.

ENGRAM_BIN_DIR names the folder of the executables, and ENGRAM_CLUSTER_PORT_BASE moves the ports.
"""

import argparse
import shutil
import signal
import sys

from commands import Failure, expect, say

from . import activity, cluster, past, peers, pods, report
from .layout import WORK
from .load import Load


def main() -> int:
    parser = argparse.ArgumentParser(prog="soak", description=__doc__)
    parser.add_argument("minutes", type=int)
    minutes = parser.parse_args().minutes
    if minutes < 1:
        parser.error("minutes must be at least 1")
    # The cluster's processes have sessions of their own, and would outlive this one.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        # The pods come first: if another run has their port, this one fails before it deletes that run's data.
        with pods.running():
            cluster.control("clean")
            shutil.rmtree(WORK, ignore_errors=True)
            WORK.mkdir()
            say(f"starting; logs, data and readings.csv are in {WORK}")
            with peers.minio(), cluster.running():
                soak(minutes)
    except (Failure, OSError) as failure:
        say(f"FAILED: {failure}")
        return 1
    except KeyboardInterrupt:
        say("interrupted")
        return 130
    report.print_omissions(minutes)
    say("passed")
    return 0


def soak(minutes: int) -> None:
    past.write()
    load = Load()
    with peers.prometheus():
        for minute in range(minutes):
            load.run_minute(minute)
            report.print_progress(load, minutes)
        problems = report.print_resources(load, minutes) + report.print_work(load, minutes)
        say("reading every sample back")
        load.read_back(minutes)
        problems += [f"{count} {name}" for name, count in activity.errors().items() if count]
        problems += [f"a loss is recorded: {cause}" for cause in cluster.sql("select cause from data_losses")]
    expect(not problems, "; ".join(problems))


if __name__ == "__main__":
    sys.exit(main())
