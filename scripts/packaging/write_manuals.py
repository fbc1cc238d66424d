"""Writes man pages and completions from the help of the executables: write_manuals.py EXECUTABLES SHARE"""

import gzip
import os
import re
import subprocess
import sys
import textwrap
import time
from collections.abc import Iterator
from pathlib import Path

SERVERS = ["engram", "engram-distributor", "engram-ingester", "engram-querier"]
# Below share/, where each shell looks.
COMPLETIONS = {
    "bash": "bash-completion/completions/{}",
    "zsh": "zsh/site-functions/_{}",
    "fish": "fish/vendor_completions.d/{}.fish",
}
# An option or some commands in a list, and the start of its description.
ENTRY = re.compile(r"  (-\S+(?: -\S+)?(?: <[^>]+>| [A-Z_]{2,}| \S+\|\S+)?|(?:\S+, )*\S+)(?: +(.*))?")
HEADING = re.compile(r"([A-Z][A-Za-z]+):(?: +(.*))?")
EXECUTABLES, SHARE = map(Path, sys.argv[1:])


def output(program: str, *arguments: str) -> str:
    # The caller's variables could change the width of the text, or be refused as settings.
    return subprocess.check_output([EXECUTABLES / program, *arguments], text=True, env={})


def escaped(text: str) -> str:
    text = text.replace("\\", r"\e").replace("-", r"\-").replace("'", r"\(aq").replace("`", r"\(ga")
    return re.sub(r"(?m)^\.", r"\\&.", "".join(c if c.isascii() else rf"\[u{ord(c):04X}]" for c in text))


def roff(help_text: str) -> Iterator[str]:
    """Turns paragraphs, lists and usage lines of a help text into those of a man page."""
    for paragraph in help_text.strip().split("\n\n"):
        lines = paragraph.splitlines()
        title = ""
        if heading := HEADING.fullmatch(lines[0]):
            title, first = heading[1].capitalize(), heading[2]
            lines[:1] = [" " * heading.start(2) + first] if first else []
        if title == "Usage":
            # A line that is indented by 11 spaces continues the line before it.
            for line in re.sub(r"\n {11}(?=\S)", " ", "\n".join(lines)).splitlines():
                entry = ENTRY.fullmatch(line)
                if entry and entry[2]:
                    yield f".TP\n.B {escaped(entry[1])}\n{escaped(entry[2])}"
                else:
                    yield f".PP\n.B {escaped(line.strip())}"
        elif title != "Overview" and (title or lines[0].startswith("  -")):
            if title:
                yield f".PP\n{title}:"
            for line in lines:
                entry = ENTRY.fullmatch(line)
                if entry:
                    yield f".TP\n.B {escaped(entry[1])}"
                if text := (entry[2] if entry else line.strip()):
                    yield escaped(text)
        elif any("  " in line.strip() for line in lines):
            # A table.
            yield f".PP\n.nf\n{escaped(paragraph)}\n.fi"
        else:
            yield f".PP\n{escaped(textwrap.dedent(chr(10).join(lines)))}"


def commands(parent: list[str], help_text: str) -> Iterator[str]:
    """A section for each command that the help lists, and for the commands below these."""
    listed = re.search(r"^(?:Usage: .*|SUBCOMMANDS:)\n((?:.+\n)+)", help_text, re.MULTILINE)
    entries = [ENTRY.fullmatch(line) for line in (listed[1] if listed else "").splitlines()]
    for name in (name for entry in entries if entry for name in entry[1].split(", ")):
        text = output("engram", "help", *parent, name)
        yield f".SS {escaped(' '.join(['engram', *parent, name]))}"
        yield from roff(text)
        yield from commands([*parent, name], text)


def manual(program: str, server_help: str) -> str:
    title, _, settings = server_help.partition("\n")
    version = output(program, "--version").split()[1]
    date = time.strftime("%Y-%m-%d", time.gmtime(int(os.environ.get("SOURCE_DATE_EPOCH", time.time()))))
    lines = [
        f'.TH {program.upper()} 1 {date} "Engram {version}"\n.ad l\n.nh',
        f".SH NAME\n{escaped(title.replace(':', ' -', 1))}",
    ]
    if program == "engram":
        overview = output(program, "help")
        lines += [".SH SYNOPSIS", *roff(overview), ".SH COMMANDS", *commands([], overview)]
    lines += [".SH SERVER" if program == "engram" else ".SH SYNOPSIS"]
    lines += roff(settings)
    lines += [
        ".SH FILES",
        f".TP\n.I {escaped(f'/etc/engram/{program}.yaml')}\nThe settings of the systemd unit.",
        f".TP\n.I {escaped(f'/etc/engram/{program}.env')}\nIts environment variables, if the file exists.",
        ".SH SEE ALSO",
        ",\n".join(f".BR {escaped(other)} (1)" for other in SERVERS if other != program),
    ]
    return "\n".join(lines) + "\n"


def completion(program: str, shell: str, server_help: str) -> str:
    """engram writes its own script. The others have only options, whose values are completed as files."""
    if program == "engram":
        return output(program, "--generate-completion-script", shell).removeprefix("#!/bin/bash\n")
    options = re.findall(r"^  --([a-z0-9-]+)( \S)?", server_help, re.MULTILINE)
    if shell == "bash":
        return f"complete -o default -W '{' '.join(f'--{name}' for name, _ in options)}' {program}\n"
    if shell == "zsh":
        words = [f"'--{name}{':value:_files' if value else ''}'" for name, value in options]
        return f"#compdef {program}\n_arguments {' '.join(words)}\n"
    return "".join(f"complete -c {program} -l {name}{' -r' if value else ''}\n" for name, value in options)


def write(path: str, content: bytes) -> None:
    (SHARE / path).parent.mkdir(parents=True, exist_ok=True)
    (SHARE / path).write_bytes(content)


def main() -> None:
    for program in SERVERS:
        server_help = output(program, "help", "configuration") if program == "engram" else output(program, "--help")
        write(f"man/man1/{program}.1.gz", gzip.compress(manual(program, server_help).encode(), mtime=0))
        for shell, path in COMPLETIONS.items():
            write(path.format(program), completion(program, shell, server_help).encode())


if __name__ == "__main__":
    main()
