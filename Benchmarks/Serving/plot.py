"""Draws the table of queries in docs/reference/performance.md as queries.png beside it.

Benchmarks/Serving/run plot
"""

import pathlib

from matplotlib.figure import Figure

PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs/reference/performance.md"
# The marker and the colour of each column that is drawn.
STYLES = {"Engram, blocks": ("o", "#0b62a4"), "VictoriaMetrics": ("s", "#d98a00"), "Prometheus": ("^", "#777777")}


def read_table() -> dict[str, dict[str, float]]:
    """The milliseconds of each query by server."""
    table = next(part for part in PAGE.read_text().split("\n\n") if part.startswith("| query |"))
    header, *rows = ([cell.strip() for cell in line.strip("|").split("|")] for line in table.splitlines())
    return {
        row[0].strip("`"): dict(zip(header[1:], map(float, row[1:]), strict=True))
        for row in rows
        if row[0].startswith("`")
    }


def main() -> None:
    times = read_table()
    queries = sorted(times, key=lambda query: times[query]["VictoriaMetrics"])
    figure = Figure(figsize=(8, 7), layout="constrained")
    axes = figure.add_subplot(xscale="log", xlabel="median time in ms (logarithmic; further left is faster)")
    for server, (marker, colour) in STYLES.items():
        axes.plot([times[query][server] for query in queries], queries, marker, color=colour, label=server)
    axes.xaxis.set_major_formatter("{x:g}")
    axes.grid(color="#e8e8e8")
    axes.margins(y=0.02)
    axes.legend(loc="lower right")
    figure.savefig(PAGE.with_name("queries.png"), dpi=100, metadata={"Software": None})


if __name__ == "__main__":
    main()
