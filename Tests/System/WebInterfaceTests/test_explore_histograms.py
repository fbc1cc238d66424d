"""Quantiles, heatmaps and exemplars without typing."""

import pytest
from remote_write import double, field, labels, send, varint
from test_explore import POINTS_CENTRE, drawn

BUCKETS = "sum by (le) (rate(istio_request_duration_milliseconds_bucket[5m]))"


def native(name, end, more=None, seconds=900, slow=0):
    """A native histogram with as many observations in (1, 2] as in (2, 4], which gains in the last `slow` seconds."""
    text = labels({"__name__": name, **(more or {})})
    for count, time in enumerate(range(end - seconds, end + 1, 30), 1):
        extra = max(0, time - end + slow)
        span = field(11, varint(1 << 3) + varint(2) + varint(2 << 3) + varint(2))
        deltas = field(12, varint(2 * count) + varint(2 * extra))
        sample = varint(1 << 3) + varint(2 * count + extra) + double(3, 4.5 * count) + span + deltas
        text += field(4, sample + varint(15 << 3) + varint(time * 1000))
    return field(1, text)


@pytest.mark.parametrize("quantiles", [[0.5], [0.5, 0.9]])
def test_the_line_of_a_quantile_has_exemplars(engram, open_page, quantiles):
    page = open_page(engram.base + "/ui/explore", {"q": [f"histogram_quantile({q}, {BUCKETS})" for q in quantiles]})
    page.get_by_text("observation with a trace").wait_for()
    # Two queries of one histogram do not count its exemplar twice.
    assert " of " not in page.locator(".view span.points").inner_text()
    chart = page.get_by_role("img", name="Graph")
    x, y = chart.evaluate(POINTS_CENTRE)
    chart.hover(position={"x": x, "y": y})
    page.locator(".view .tooltip", has_text="600 ms").wait_for()
    with page.context.expect_page() as opened:
        chart.click(position={"x": x, "y": y})
    opened.value.wait_for_url("**/trace/4bf92f3577b34da6a3ce929d0e0e4736")


def test_exemplars_that_are_refused_are_said_to_be_missing(engram, open_page):
    page = open_page(engram.base + "/live")
    page.route("**/query_exemplars", lambda route: route.fulfill(status=422, json={"error": "too many exemplars"}))
    page.goto(f"{engram.base}/ui/explore#q=histogram_quantile(0.5, {BUCKETS})")
    page.get_by_text("missing: too many exemplars").wait_for()


def test_buttons_lead_from_buckets_to_quantiles_and_to_the_heatmap(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": "istio_request_duration_milliseconds_bucket"})
    drawn(page, "5 series")
    for name, quantile in [("p50", 0.5), ("p90", 0.9), ("p99", 0.99)]:
        page.get_by_role("button", name=name, exact=True).click()
        page.get_by_role("button", name=name, exact=True, pressed=True).wait_for()
        drawn(page, "1 series")
        assert page.locator("textarea").input_value() == f"histogram_quantile({quantile}, {BUCKETS})"
    page.get_by_role("button", name="Heatmap").click()
    page.get_by_role("img", name="Heatmap of 5 buckets").wait_for()
    page.get_by_role("tab", name="Graph").click()
    page.get_by_role("button", name="p99", exact=True, pressed=True).wait_for()


def test_the_heatmap_of_a_quantile_shows_its_buckets_and_quantile_lines(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": f"histogram_quantile(0.95, {BUCKETS})"})
    drawn(page)
    page.get_by_role("tab", name="Heatmap").click()
    page.get_by_text(f"Buckets of {BUCKETS}").wait_for()
    has_blue = """() => {
        const canvas = document.querySelector(".view canvas.lines");
        const { data } = canvas.getContext("2d").getImageData(canvas.width / 2, 0, 1, canvas.height);
        return data.some((blue, index) => index % 4 === 2 && blue > data[index - 1] + 60);
    }"""
    assert not page.evaluate(has_blue)
    page.get_by_role("checkbox", name="Quantiles").check()
    page.locator(".heat-scale", has_text="p99").wait_for()
    assert page.evaluate(has_blue) and "quantiles=1" in page.url


def test_a_native_histogram_has_the_same_buttons(engram, open_page):
    assert send(engram.base, [native("native_seconds", engram.end)]) == 204
    page = open_page(engram.base + "/ui/explore", {"q": "native_seconds", "start": engram.end - 600, "end": engram.end})
    page.get_by_role("button", name="p50", exact=True).click()
    page.locator(".legend td.last", has_text="2 s").wait_for()
    assert page.locator("textarea").input_value() == "histogram_quantile(0.5, sum(rate(native_seconds[5m])))"
    page.get_by_role("button", name="Heatmap").click()
    page.get_by_role("img", name="Heatmap of 2 buckets").wait_for()
    page.get_by_role("checkbox", name="Quantiles").check()
    page.locator(".heat-scale", has_text="p99").wait_for()
