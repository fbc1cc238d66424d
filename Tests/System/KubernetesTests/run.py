#!/usr/bin/env python3
"""Plays the life cycle of the chart under checked writers and readers, in a namespace of its own.

It uses the cluster that kubectl points to, whose nodes it must reach, and cordons and cuts off some of them. Without
one, it starts a cluster with the scripts in ../shared/kubernetes, or is skipped. In CI (variable CI), skips fail.

variables:
  ENGRAM_IMAGE         an image that the nodes have or can pull; otherwise it is built, for kind with docker
  ENGRAM_OLD_IMAGE     the same for the last release; otherwise it is built from the history of git
  ENGRAM_BINARIES      with the scripts: the executables for the image, instead of .build/release
  ENGRAM_OUT           with the scripts: instead, a folder with all that the stage `build` of the Dockerfile makes
  ENGRAM_OLD_BINARIES  with the scripts: those of the last release
  KUBERNETES_SCRIPTS   another folder of the scripts

PostgreSQL is that of the Secret default/postgres-app, which psql must reach, or else a pod. The step
rotated-password changes the password of its user for some minutes, and ends all connections of that user.
"""

import argparse
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import time

# For remote_write.py.
sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "WebInterfaceTests"))

import images
from cluster import LOGS, Cluster
from commands import ROOT, WORK, Failure, Skip, attempt, expect, run, say, succeeds
from load import RequestFailed, Tally
from release import Release
from steps import STEPS, Step


def main() -> int:
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    steps = chosen_steps()
    scripts = pathlib.Path(os.environ.get("KUBERNETES_SCRIPTS") or ROOT.parent / "shared/kubernetes")
    WORK.mkdir(exist_ok=True)
    if succeeds("kubectl", "get", "nodes", "--request-timeout=10s"):
        if not shutil.which("helm"):
            return skip("helm is not installed")
        identity = ["kubectl", "get", "namespace", "kube-system", "-o", "jsonpath={.metadata.uid}"]
        is_from_scripts = attempt(scripts / "in-cluster", *identity).stdout == run(*identity)
        return play_all(steps, provide_images(steps, scripts if is_from_scripts else None))
    if not (scripts / "start-cluster").exists():
        return skip("kubectl reaches no cluster")
    ran_before = succeeds(scripts / "in-cluster", "true")
    try:
        subprocess.run([scripts / "start-cluster"], check=True)
        environment = os.environ | provide_images(steps, scripts)
        with subprocess.Popen([scripts / "in-cluster", sys.executable, *sys.argv], env=environment) as inner:
            try:
                return inner.wait()
            finally:
                inner.terminate()
    finally:
        if not ran_before:
            subprocess.run([scripts / "stop-cluster"], check=True)


def chosen_steps() -> list[Step]:
    listing = "steps:\n" + "".join(f"  {step.name:21} {step.play.__doc__}\n" for step in STEPS)
    parser = argparse.ArgumentParser(
        description=__doc__, epilog=listing, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("steps", nargs="*", metavar="STEP", help="the steps to play; all unless given")
    names = parser.parse_args().steps
    if unknown := set(names) - {step.name for step in STEPS}:
        parser.error(f"{min(unknown)} is not a step; --help lists them")
    return [step for step in STEPS if step.name in names or not names]


def skip(reason: str) -> int:
    if os.environ.get("CI"):
        print(f"FAILED (must not be skipped in CI: {reason}): all tests on Kubernetes")
        return 1
    print(f"Skipped ({reason}): all tests on Kubernetes")
    return 0


def provide_images(steps: list[Step], scripts: pathlib.Path | None) -> dict[str, str]:
    names = {"ENGRAM_IMAGE": images.provide(old=False, scripts=scripts)}
    if any(step.name == "upgrade-from-release" for step in steps):
        names["ENGRAM_OLD_IMAGE"] = images.provide(old=True, scripts=scripts)
    return names


def play_all(steps: list[Step], names: dict[str, str]) -> int:
    shutil.rmtree(LOGS, ignore_errors=True)
    LOGS.mkdir()
    results: list[tuple[str, str]] = []
    with Cluster() as cluster:
        say(f"context {run('kubectl', 'config', 'current-context').strip()}, namespace {cluster.namespace}")
        release = Release(cluster, names["ENGRAM_IMAGE"], names.get("ENGRAM_OLD_IMAGE", ""))
        try:
            for number, step in enumerate(steps, 1):
                say(f"[{number}/{len(steps)}] {step.name}: {step.play.__doc__}")
                start = time.monotonic()
                verdict = play(step, release)
                tally = f", {release.load.tally}" if release.has_load else ""
                results.append((verdict, f"{step.name}: {time.monotonic() - start:.0f} s{tally}"))
                say(" ".join(results[-1]))
                if verdict == "FAILED":
                    release.remove()
        finally:
            release.remove()
    print("", *(f"{verdict:8}{text}" for verdict, text in results), f"The logs of all pods are in {LOGS}.", sep="\n")
    bad = {"FAILED", "skipped"} if os.environ.get("CI") else {"FAILED"}
    return int(any(verdict in bad for verdict, _ in results))


def play(step: Step, release: Release) -> str:
    """Plays a step, checks all requests since the last one, and returns the verdict."""
    try:
        if step.installs:
            release.remove()
        elif release.has_load and release.is_cluster:
            release.load.tally = Tally()
            release.load.start()
        else:
            release.install_cluster(release.image)
        step.play(release)
        load = release.load
        release.settle()
        load.run_for(20)
        load.stop()
        failed_reads = len(load.tally.failed_reads)
        load.read_everything()
        expect(load.acknowledged_samples > 0, "no write was acknowledged")
        expect(len(load.tally.failed_reads) == failed_reads, "the samples cannot be read at the end")
        expect(not load.tally.wrong_answers, "answers were wrong")
        expect(step.requests_may_fail or not load.tally.failures, "requests failed")
        say(f"  all {load.acknowledged_samples} acknowledged samples are there")
        return "passed"
    except Skip as reason:
        say(f"  skipped: {reason}")
        return "skipped"
    except (Failure, RequestFailed) as problem:
        say(f"  {problem}")
        if release.has_load:
            notes = release.load.tally.wrong_answers + release.load.tally.failures
            (LOGS / f"requests-of-{step.name}.log").write_text("".join(note + "\n" for note in notes))
            print(*notes[:10], sep="\n")
        print(attempt("kubectl", "-n", release.cluster.namespace, "get", "pods", "-o", "wide").stdout, flush=True)
        return "FAILED"


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (Failure, subprocess.CalledProcessError) as failure:
        sys.exit(str(failure))
