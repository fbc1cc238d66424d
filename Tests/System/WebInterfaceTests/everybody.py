"""Whether a page can be used by everybody, as far as axe can tell."""

from axe_core_python.base import AXE_SCRIPT

# A view is dimmed while it loads, and then fades in. Axe looks at the page in the same task that finds it at rest.
VIOLATIONS = """() => !document.querySelector(".stale, .chart.waiting, [aria-busy]")
    && document.getAnimations().length === 0
    && axe.run({ runOnly: ["wcag2a", "wcag2aa", "wcag21aa", "wcag22aa"], preload: false })
        .then(({ violations }) => violations.map(({ id, nodes }) => [id, nodes[0].html, nodes[0].failureSummary]))"""


def assert_is_for_everybody(page):
    """Open the page with its colour scheme: a change of the scheme builds it anew, at a moment that no test knows."""
    page.evaluate(AXE_SCRIPT)
    violations = page.wait_for_function(VIOLATIONS, timeout=60_000).json_value()
    assert violations == [], violations
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth"), "it scrolls sideways"
