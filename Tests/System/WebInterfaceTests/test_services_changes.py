"""What changed? The label values that account for a bump in a graph."""

import re
import urllib.parse

import pytest
import traffic
from remote_write import send
from test_explore import drawn
from test_explore_histograms import native
from test_services import opened
from traffic import Flow

ALL = 'rate(istio_requests_total{reporter="source"}[5m])'
FAILED = 'rate(istio_requests_total{reporter="source", response_code=~"5.."}[5m])'
BUCKETS = f'rate({traffic.DURATION}_bucket{{reporter="source"}}[5m])'


def answer(page):
    return page.locator(".changes .answer, .changes .message").first.inner_text()


def explained(open_page, meshes, tenant, query, back=0):
    times = {"start": meshes.end - back - 600, "end": meshes.end - back}
    return open_page(meshes.base + "/ui/explore", {"tenant": tenant, "q": query, "changes": 1, **times})


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        (f"sum({FAILED}) / sum({ALL})", "ratings-v2, reviews-pod, 503, UF: 80 % of the rise"),
        (
            f"100 * (1 - sum by (job) ({FAILED}) / sum by (job) ({ALL}))",
            "ratings-v2, reviews-pod, 503, UF: 80 % of the fall",
        ),
        (f"sum by (destination_workload) ({FAILED})", "ratings-v2, 503, UF: 80 % of the rise"),
        (
            f"histogram_quantile(0.99, sum by (le) ({BUCKETS}))",
            "ratings-v2, reviews-pod: 100 % of the additional slow requests",
        ),
        (f"sum by (le) ({BUCKETS})", "ratings-v2, reviews-pod: 100 % of the additional slow requests"),
    ],
    ids=["ratio", "success", "sum", "quantile", "heatmap"],
)
def test_the_workload_that_fails_accounts_for_the_rise(meshes, open_page, query, expected):
    assert answer(explained(open_page, meshes, "incident", query)) == expected


def test_nothing_is_blamed_without_a_change_or_for_one_that_is_everywhere(meshes, open_page):
    assert answer(explained(open_page, meshes, "incident", f"sum({ALL})", 1200)).startswith("Nothing stands out")
    flows = [Flow("web", name, rate) for name, rate in (("cart", 9), ("search", 1))]
    more = [Flow(flow.caller, flow.callee, flow.rate, since=600, more={"le": "skipped"}) for flow in flows]
    traffic.write(meshes.base, flows + more, meshes.end, "doubled", 3600)
    assert answer(explained(open_page, meshes, "doubled", f"sum({ALL})")) == "The rise is everywhere alike."


def test_a_shift_between_lines_is_named_although_their_sum_stays(meshes, open_page):
    flows = [Flow("web", "cart-v1", 8, until=900), Flow("web", "cart-v2", 8, since=900), Flow("web", "search", 5)]
    traffic.write(meshes.base, flows, meshes.end, "shift", 3600)
    page = explained(open_page, meshes, "shift", f"sum by (destination_workload) ({ALL})")
    assert re.fullmatch(
        r"The sum stayed the same, but cart-v2 rose from .* to 8/s, and cart-v1 fell from .* to 0/s\.", answer(page)
    )

    def refuse_the_lines(route):
        is_lines = "by (destination_workload)" in urllib.parse.unquote_plus(
            route.request.post_data or route.request.url
        )
        route.fulfill(status=422, json={"error": "too many samples"}) if is_lines else route.continue_()

    page.route(re.compile(r"/api/v1/query(\?|$)"), refuse_the_lines)
    page.reload()
    page.get_by_text("The single lines are not compared: too many samples").wait_for()


def test_a_native_histogram_is_explained_too(meshes, open_page):
    parts = [native("latency_seconds", meshes.end, {"job": job}, 1800, slow) for job, slow in (("a", 0), ("b", 600))]
    assert send(meshes.base, parts, {"X-Scope-OrgID": "native"}) == 204
    page = explained(open_page, meshes, "native", "histogram_quantile(0.9, sum(rate(latency_seconds[5m])))")
    assert answer(page) == "b: 100 % of the additional slow requests"


def test_a_drag_over_a_graph_of_a_workload_explains_it_and_each_label_opens_as_a_query(meshes, open_page):
    page = opened(open_page, meshes, "incident", workload="gateway", namespace="edge", start=meshes.end - 3600)
    page.get_by_role("button", name="What changed? Failures").click()
    assert answer(page) == "500, failure: 100 % of the rise"
    page = opened(open_page, meshes, "incident", workload="ratings-v2", namespace="shop", start=meshes.end - 3600)
    box = page.locator("section", has=page.get_by_role("heading", name="Failures")).get_by_role("img").bounding_box()
    page.mouse.move(box["x"] + box["width"] * 0.85, box["y"] + 50)
    page.mouse.down()
    page.mouse.move(box["x"] + box["width"], box["y"] + 50)
    page.mouse.up()
    assert answer(page).endswith("503 UF, failure: 100 % of the rise")
    page.locator(".changes").get_by_role("button", name="Close").click()
    assert "changed" not in page.url
    page.go_back()
    page.locator(".changes").get_by_role("link", name="code").click()
    drawn(page, "1 series")
