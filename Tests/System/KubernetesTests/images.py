"""Builds the image of this checkout and that of the last release, and gives them to the nodes."""

import io
import json
import os
import pathlib
import subprocess
import tarfile

from commands import ROOT, WORK, Failure, run, say

LAST_RELEASE = "1b0e526"


def provide(old: bool, scripts: pathlib.Path | None) -> str:
    """The name of an image that the nodes have. `scripts` are those that made the cluster, if any did."""
    prefix = "ENGRAM_OLD_" if old else "ENGRAM_"
    if given := os.environ.get(prefix + "IMAGE"):
        return given
    name = f"localhost/engram:{LAST_RELEASE if old else 'test'}"
    context = run("kubectl", "config", "current-context").strip() if scripts is None else ""
    if scripts is None and not context.startswith("kind-"):
        raise Failure(f"set {prefix}IMAGE to an image that the nodes of {context} can pull")
    say(f"building {name}")
    checkout = check_out(LAST_RELEASE) if old else ROOT
    if scripts is None:
        subprocess.run(["docker", "build", "-f", checkout / "deploy/Dockerfile", "-t", name, checkout], check=True)
        run("kind", "load", "docker-image", "--name", context.removeprefix("kind-"), name)
        return name
    environment = dict(os.environ)
    if old:
        environment.pop("ENGRAM_OUT", None)
        environment["ENGRAM_BINARIES"] = os.environ.get("ENGRAM_OLD_BINARIES") or build(checkout)
    built, named = WORK / "built.tar", WORK / "named.tar"
    subprocess.run([scripts / "build-image", checkout, built], env=environment, check=True)
    rename(built, named, name)
    built.unlink()
    say(f"loading {name}")
    run(scripts / "load-image", named)
    named.unlink()
    return name


def check_out(commit: str) -> pathlib.Path:
    checkout = WORK / commit
    if not checkout.exists():
        archive = WORK / "release.tar"
        run("git", "-C", ROOT, "archive", "--prefix", f"{commit}/", "--output", archive, commit)
        run("tar", "-xf", archive, "-C", WORK)
        archive.unlink()
    return checkout


def build(checkout: pathlib.Path) -> str:
    """The folder of the executables."""
    subprocess.run(["make", "-C", checkout, "build"], check=True)
    return str(checkout / ".build/release")


def rename(source: pathlib.Path, target: pathlib.Path, name: str) -> None:
    """Copies the archive of an image under another name, so that the nodes can have two."""
    with tarfile.open(source) as archive, tarfile.open(target, "w") as copy:
        for member in archive:
            content = archive.extractfile(member) if member.isfile() else None
            if content and member.name == "manifest.json":
                text = json.dumps([{**image, "RepoTags": [name]} for image in json.load(content)]).encode()
                content, member.size = io.BytesIO(text), len(text)
            copy.addfile(member, content)
