"""Prints the progress of a run, and its final tables."""

from commands import say

from . import activity, levelling
from .load import Load
from .resources import TOLERANCES


def print_progress(load: Load, minutes: int) -> None:
    used = [
        f"{sum(values[-1] for resource, values in load.readings.items() if resource.unit == unit):.0f} {unit}"
        for unit in TOLERANCES
    ]
    blocks = [f"{load.work[-1][f'blocks {state}']} {state}" for state in ("flushed", "merged", "in the bucket")]
    say(f"minute {len(load.work) - 1} of {minutes}: {', '.join(used)}; blocks: {', '.join(blocks)}")


def print_resources(load: Load, minutes: int) -> list[str]:
    """Returns a problem for each resource that grows."""
    problems = []
    print()
    print_row("Median in each third", ["first", "second", "last", "limit"])
    for (owner, unit), readings in load.readings.items():
        verdict = levelling.judge(readings, minutes, TOLERANCES[unit])
        figures = [*levelling.medians(readings), levelling.limit(readings, TOLERANCES[unit])]
        print_row(f"{owner}, {unit}", [f"{figure:.1f}" for figure in figures], verdict)
        if verdict == levelling.Verdict.GROWS:
            problems.append(f"the {unit} of {owner} do not level off")
    return problems


def print_work(load: Load, minutes: int) -> list[str]:
    """Returns a problem for each kind of work that is missing from a half of the run."""
    problems = []
    print()
    print_row("Work in each half", ["first", "second"])
    for name, total in load.work[-1].items():
        first = load.work[minutes // 2].get(name, 0)
        if 0 < first < total:
            verdict = "continues"
        elif minutes < activity.MINIMUM_MINUTES:
            verdict = "not judged"
        else:
            verdict = "MISSING"
            problems.append(f"a half of the run had no {name}")
        print_row(name, [str(first), str(total - first)], verdict)
    print()
    return problems


def print_omissions(minutes: int) -> None:
    for question, minimum in [
        ("memory, files, threads and tables level off", levelling.MINIMUM_MINUTES),
        ("flushes, merges, moves, rules and dashboards keep working", activity.MINIMUM_MINUTES),
    ]:
        if minutes < minimum:
            say(f"NOT JUDGED: whether {question}; that takes at least {minimum} minutes")


def print_row(name: str, cells: list[str], verdict: str = "") -> None:
    print(f"{name:<32}{''.join(cell.rjust(10) for cell in cells)}  {verdict}".rstrip())
