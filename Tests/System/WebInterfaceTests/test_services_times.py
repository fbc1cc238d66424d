"""How quick Services is; `make bench NAME=web` has 500 workloads and 200,000 series, other runs a fiftieth."""

import time

import goals
import pytest
import traffic
from goals import within
from servers import Engram

WORKLOADS = 500 if goals.CHECKED else 10
WORKLOAD = "workload=work-7&namespace=team-0"
DONE = "(selector) => document.querySelector(`.services:not([aria-busy]) ${selector}`) && performance.now()"


@pytest.fixture(scope="module")
def large(folder):
    """An hour of a mesh with the usual histograms, scraped every 15 s, and the same a week earlier."""
    engram = Engram(folder / "large-mesh")
    engram.end = int(time.time()) // 60 * 60
    flows = list(traffic.large_mesh(WORKLOADS, 20))
    earlier = [flow for flow in flows if not flow.trace]
    traffic.write(engram.base, earlier, engram.end - 7 * 86_400 + 600, None, 4500, 60, True)
    series = traffic.write(engram.base, flows, engram.end, None, 3900, 15, True)
    goals.MEASURED.append(f"Services has {WORKLOADS} workloads and {series:,} series.")
    yield engram
    engram.stop()


@pytest.mark.parametrize(
    ("address", "selector"),
    [
        ("start", "td.p99 path"),
        ("services#view=map", ".map .namespace" if goals.CHECKED else ".map a"),
        (f"services#{WORKLOAD}", ".traces table"),
        (f"services#{WORKLOAD}&changed=failures,{{start}},{{end}}", ".changes .answer code"),
    ],
    ids=["table", "map", "workload", "changes"],
)
def test_a_page_of_services_is_complete_within_a_second(large, open_page, address, selector):
    page = open_page("about:blank", width=1366)

    def complete():
        page.goto("about:blank")
        page.goto(f"{large.base}/ui/" + address.format(start=large.end - 600, end=large.end))
        milliseconds = page.wait_for_function(DONE, arg=selector).json_value()
        assert page.locator(".services > .message").is_hidden()
        return milliseconds

    within(1000, complete)
