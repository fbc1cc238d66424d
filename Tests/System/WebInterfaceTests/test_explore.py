"""Queries and their graphs."""

import datetime
import re

import pytest
from remote_write import send, series
from servers import wait_for

TOTAL = "sum by (destination_workload) (rate(istio_requests_total[5m]))"

POINTS_CENTRE = """(chart) => {
    const canvas = chart.querySelector("canvas.points");
    const { data, width } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
    const found = [];
    for (let pixel = 0; pixel < data.length / 4; pixel += 1) {
        if (data[4 * pixel + 3] > 0) found.push([pixel % width, Math.floor(pixel / width)]);
    }
    return found.reduce(([x, y], one) => [x + one[0] / found.length, y + one[1] / found.length], [0, 0]);
}"""


def drawn(page, text="series in"):
    """Waits for the answer of a query."""
    page.locator(".result:not(.stale) #status", has_text=text).wait_for()


def test_typing_with_completion_draws_a_graph(engram, open_page):
    page = open_page(engram.base + "/ui/explore")
    asked = []
    page.on("request", lambda request: asked.append(request.url))
    field = page.locator("textarea")
    options = page.get_by_role("option")
    for text, wanted in [("istio_req", "istio_requests_total"), ("{resp", "response_code"), ('="', "200")]:
        field.press_sequentially(text)
        options.get_by_text(wanted, exact=True).wait_for()
        field.press("Tab")
    assert field.input_value() == 'istio_requests_total{response_code="200"}'
    field.press("Enter")
    drawn(page, "12 series")
    values = [url for url in asked if "/values?" in url and "__name__" not in url]
    assert values and all("istio_requests_total" in url for url in values)


def test_the_server_says_which_functions_are_offered(engram, open_page):
    page = open_page(engram.base + "/ui/explore")
    field = page.locator("textarea")
    options = page.get_by_role("option")
    # The page does not know this one.
    field.press_sequentially("histogram_stdd")
    options.get_by_text("histogram_stddev", exact=True).wait_for()
    field.fill("")
    field.press_sequentially("sort")
    options.get_by_text("sort_desc", exact=True).wait_for()
    # It is experimental, and off.
    assert options.get_by_text("sort_by_label", exact=True).count() == 0


def test_values_fit_to_the_other_labels(engram, open_page):
    page = open_page(engram.base + "/ui/explore")
    field = page.locator("textarea")
    field.fill('istio_requests_total{reporter="destination", pod=')
    field.press_sequentially('"')
    page.get_by_role("option").first.wait_for()
    assert [row for row in page.get_by_role("option").all_inner_texts() if row.endswith("-2")] == []
    assert page.get_by_role("option").count() == 4


def test_an_error_is_underlined_where_it_is(engram, open_page):
    page = open_page(engram.base + "/ui/explore")
    page.locator("textarea").fill('up{a="äöü"} +* 2')
    page.locator("#query-error").wait_for()
    assert page.locator(".editor .error").inner_text() == "*"
    assert "unexpected" in page.locator("#query-error").inner_text()


def test_a_label_splits_the_lines_and_back_joins_them(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": "sum(rate(istio_requests_total[5m]))"})
    drawn(page, "1 series")
    page.get_by_role("button", name="response_code").click()
    drawn(page, "3 series")
    assert page.locator("textarea").input_value() == "sum by (response_code) (rate(istio_requests_total[5m]))"
    page.go_back()
    drawn(page, "1 series")
    assert "response_code" not in page.locator("textarea").input_value()


def test_a_drag_zooms_and_the_link_shows_the_same_elsewhere(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL}, timezone_id="Europe/Berlin")
    drawn(page)
    box = page.get_by_role("img", name="Graph").bounding_box()
    y = box["y"] + 100
    page.mouse.move(box["x"] + 400, y)
    page.mouse.down()
    page.mouse.move(box["x"] + 600, y, steps=4)
    page.mouse.up()
    page.wait_for_url("**start=*")
    drawn(page)
    legend = page.locator(".legend").inner_text()
    page.evaluate("navigator.clipboard.writeText = async (text) => { window.copied = text }")
    page.get_by_role("button", name="Copy link").click()
    other = open_page(engram.base + "/live", timezone_id="Asia/Tokyo")
    # A clock that is an hour ahead.
    other.clock.set_fixed_time(datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=1))
    other.goto(page.evaluate("window.copied"))
    drawn(other)
    assert other.locator(".legend").inner_text() == legend
    assert other.locator(".tab-notes .menu").inner_text() != page.locator(".tab-notes .menu").inner_text()


def test_series_of_a_second_query_have_their_own_names(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL})
    drawn(page, "4 series")
    page.get_by_role("button", name="Add a query").click()
    page.locator("textarea").nth(1).fill("sum(istio_requests_total)")
    page.get_by_role("button", name="Run").click()
    drawn(page, "5 series")
    names = page.locator(".legend tbody tr").all_inner_texts()
    assert sum("sum(istio_requests_total)" in name for name in names) == 1
    assert sum("delivery" in name for name in names) == 1


def test_a_link_to_an_expensive_query_waits(engram, open_page):
    page = open_page(engram.base + "/live")
    asked = []

    def expensive(route):
        body = route.request.post_data or ""
        asked.append(body)
        if "explain=1" not in body:
            return route.continue_()
        estimate = {"series": 4000, "samples": 30_000_000, "storedSamples": 0, "seriesInMemory": 0}
        fetches = [{"from": 0, "through": 1, "estimate": estimate}]
        route.fulfill(json={"status": "success", "data": {"explain": {"fetches": fetches}}})

    page.context.route("**/query_range", expensive)
    page.goto(f"{engram.base}/ui/explore#q=istio_requests_total")
    page.get_by_text("30 M samples. Press Run").wait_for()
    assert all("explain=1" in body for body in asked)
    page.get_by_role("button", name="Run").click()
    drawn(page)


def test_a_slow_query_shows_its_time_and_can_be_cancelled(engram, open_page):
    page = open_page(engram.base + "/ui/explore")
    # One of them takes a second.
    slow = "max_over_time(sum(quantile_over_time(0.5, rate(istio_requests_total[5m])[3h:1s]))[9h:1s] offset {}s)"
    page.locator("textarea").fill(" + ".join(slow.format(number) for number in range(20)))
    page.get_by_role("button", name="Run").click()
    page.get_by_role("button", name="Cancel").click()
    active = engram.base + "/prometheus/api/v1/status/active_queries"
    wait_for(lambda: page.request.get(active).json()["data"] == [], "the end of the query", 5)
    assert page.get_by_role("button", name="Cancel").count() == 0


def test_a_missing_scrape_is_a_gap_and_a_single_sample_a_dot(engram, open_page):
    column = """(part) => {
        const canvas = document.querySelector("canvas.lines");
        const left = 40, x = Math.round(left + part * (canvas.width - left));
        const { data } = canvas.getContext("2d").getImageData(x - 12, 0, 24, canvas.height);
        return data.some((value, index) => index % 4 === 3 && value > 0);
    }"""
    hour = {"start": engram.end - 3600, "end": engram.end}
    page = open_page(engram.base + "/ui/explore", {"q": "gauge_with_gap", **hour})
    drawn(page)
    assert page.evaluate(column, 0.2) and page.evaluate(column, 0.9)
    assert not page.evaluate(column, 1 - 1750 / 3600)
    other = open_page(engram.base + "/ui/explore", {"q": "count_over_time(gauge_once[30s])", "step": "30s", **hour})
    drawn(other)
    assert other.evaluate(column, 0.5)


def test_buckets_become_a_heatmap_and_exemplars_lead_to_traces(engram, traces, open_page):
    query = "sum by (le) (rate(istio_request_duration_milliseconds_bucket[5m]))"
    page = open_page(engram.base + "/ui/explore", {"q": query})
    page.get_by_text("observation with a trace").wait_for()
    chart = page.get_by_role("img", name="Heatmap of 5 buckets")
    place = chart.evaluate(POINTS_CENTRE)
    chart.hover(position={"x": place[0], "y": place[1]})
    assert "600 ms" in page.locator(".view .tooltip").inner_text()
    with page.context.expect_page() as opened:
        chart.click(position={"x": place[0], "y": place[1]})
    opened.value.get_by_text("a trace").wait_for()
    assert (("/trace/4bf92f3577b34da6a3ce929d0e0e4736", None)) in traces.RequestHandlerClass.requests


def test_nothing_found_names_what_there_is(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": 'istio_requests_total{response_code="503"}'})
    page.get_by_text('No series has response_code="503"').wait_for()
    page.get_by_role("button", name="500", exact=True).click()
    drawn(page)


def test_links_of_prometheus_open_the_same_graph(engram, open_page):
    page = open_page(engram.base + "/prometheus/graph?g0.expr=istio_requests_total&g0.range_input=30m")
    drawn(page, "36 series")
    assert re.search("30 min", page.locator(".tab-notes .menu").inner_text())


@pytest.mark.parametrize("view", ["table", "explain"])
def test_other_views_answer(engram, open_page, view):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL, "view": view})
    page.locator("main").get_by_text(
        "delivery" if view == "table" else "rate(istio_requests_total[5m])"
    ).last.wait_for()


def test_queries_with_different_units_have_a_graph_each(engram, open_page):
    quantile = "histogram_quantile(0.5, sum by (le) (rate(istio_request_duration_milliseconds_bucket[5m])))"
    page = open_page(
        engram.base + "/ui/explore", {"q": [quantile, TOTAL], "start": engram.end - 3000, "end": engram.end}
    )
    drawn(page, "5 series")
    assert page.get_by_role("img", name="Graph").count() == 2
    assert "Last" in page.locator(".legend thead").inner_text()
    requests = page.locator(".legend tbody tr", has_text="delivery").inner_text()
    assert "/s" in requests and " ms" not in requests
    assert " ms" in page.locator(".legend tbody tr", has_text="histogram_quantile").inner_text()


def test_a_series_that_has_ended_has_no_value_now(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": "gauge_once"})
    drawn(page)
    assert re.fullmatch(r"–, ended [\d -]*\d\d:\d\d", page.locator(".legend td.last").inner_text())


def test_a_refused_query_has_one_message_and_no_graph_in_colour(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL})
    drawn(page)
    page.locator("textarea").fill("sum(up) +* 2")
    page.get_by_role("button", name="Run").click()
    page.locator(".result.outdated").wait_for()
    page.locator("#query-error").wait_for()
    assert page.locator("main").inner_text().count("unexpected") == 1
    assert page.locator("#status").inner_text() == ""
    page.go_back()
    drawn(page)
    assert page.locator(".outdated").count() == 0 and page.locator("#query-error").is_hidden()
    page.locator("textarea").fill('"up"')
    page.get_by_role("button", name="Run").click()
    page.get_by_text("A text in quotes has no graph").wait_for()


def test_a_long_range_says_what_its_window_leaves_out(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL, "range": "30d"})
    sentence = page.get_by_text("Each point looks at 5 min of 2 h")
    sentence.wait_for()
    page.get_by_role("button", name="Look at all 2 h").click()
    sentence.wait_for(state="hidden")
    assert "[2h]" in page.locator("textarea").input_value()
    # The last point is now, whatever the time of day is.
    drawn(page, "4 series")


def test_a_click_on_a_line_shows_its_labels_in_sight_and_they_stay(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": "istio_requests_total", "live": "1", "step": "2s"}, width=1366)
    page.set_viewport_size({"width": 1366, "height": 768})
    drawn(page)
    row = page.locator(".legend tbody tr").nth(1).bounding_box()
    assert row["y"] + row["height"] <= 768
    page.get_by_role("img", name="Graph").click(position={"x": 600, "y": 200})
    labels = page.get_by_role("dialog", name="Labels of the line")
    box = labels.bounding_box()
    assert 0 <= box["y"] and box["y"] + box["height"] <= 768
    for _ in range(2):
        with page.expect_response(lambda one: "stats=1" in (one.request.post_data or "")):
            pass
    labels.locator("dl > div", has_text="response_code").get_by_role("button", name="Only these").click()
    drawn(page, "12 series")
    assert labels.is_hidden()
    page.get_by_role("img", name="Graph").click(position={"x": 600, "y": 200})
    labels.wait_for()


def test_samples_after_the_last_step_are_not_said_to_be_missing(engram, open_page):
    last = engram.end // 600 * 600 - 600
    assert send(engram.base, [series({"__name__": "after_step"}, [(last + 60, 1.0)])]) == 204
    page = open_page(
        engram.base + "/ui/explore", {"q": "after_step", "start": last - 1800, "end": last + 90, "step": "600s"}
    )
    page.get_by_text("The samples are newer than the last step").wait_for()
