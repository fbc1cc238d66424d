"""The table, and the help that Explore gives with a query."""

import pytest
from everybody import assert_is_for_everybody
from remote_write import send, series
from test_explore import TOTAL, drawn

ALL = "sum(rate(istio_requests_total[5m]))"


@pytest.mark.parametrize("is_typed", [True, False])
def test_a_window_shows_its_raw_samples_with_their_times(engram, open_page, is_typed):
    query = "gauge_with_gap[2m]"
    address = {"q": "vector(1)", "view": "table"} if is_typed else {"q": query}
    page = open_page(engram.base + "/ui/explore", {**address, "time": engram.end}, timezone_id="UTC")
    if is_typed:
        page.locator("textarea").fill(query)
        page.get_by_role("button", name="Run").click()
    page.get_by_text("4 samples of 1 series").wait_for()
    written = page.evaluate("(end) => [90, 60, 30, 0].map((ago) => new Date((end - ago) * 1000).toJSON())", engram.end)
    assert page.locator(".values tbody tr").all_inner_texts() == [f"{one[:10]} {one[11:-1]}\t5" for one in written]


@pytest.mark.parametrize("width", [1100, 390])
def test_the_table_names_shared_labels_once_cuts_nothing_and_sorts(engram, open_page, width):
    name = f"many_labels_{width}"
    names = [{f"label_{place}": f"a-rather-long-value-{number}" for place in range(9)} for number in range(120)]
    parts = [
        series({"__name__": name, "job": "same", "code": str(number), **own}, [(engram.end, number % 50)])
        for number, own in enumerate(names)
    ]
    assert send(engram.base, parts) == 204
    page = open_page(engram.base + "/ui/explore", {"q": name, "view": "table", "time": engram.end}, width=width)
    page.get_by_text("Rows 1 to 100 of 120").wait_for()
    assert page.locator("main").inner_text().count("same") == 1
    assert "label_8" not in page.locator(".values").inner_text()
    page.get_by_role("checkbox", name="All labels").check()
    assert "label_8" in page.locator(".values").inner_text()
    values = page.locator(".values td.number")
    assert values.first.inner_text() == "49"
    assert page.locator(".values td").evaluate_all("(all) => all.every((one) => one.scrollWidth <= one.clientWidth)")
    assert page.evaluate("document.documentElement.scrollWidth") <= width
    page.get_by_role("button", name="Value").click()
    assert values.first.inner_text() == "0"
    page.locator(".values th button").first.click()
    assert values.all_inner_texts()[:12] == [str(number) for number in range(12)]
    page.get_by_role("button", name="Next").click()
    assert values.count() == 20


def test_a_label_that_no_series_has_is_named_with_those_there_are(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": 'istio_requests_total{destination="basket"}'})
    page.get_by_text("No series has the label destination here.").wait_for()
    page.locator(".offers").get_by_role("button", name="destination_workload").click()
    drawn(page, "9 series")


def test_a_window_with_one_sample_is_named_and_widened(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": "sum(rate(istio_requests_total[30s]))"})
    page.get_by_text("holds one sample at most, and rate needs two: samples come every 30 s").wait_for()
    page.locator(".nothing").get_by_role("button", name="Use [2m]").click()
    drawn(page, "1 series")


def test_a_window_shorter_than_two_scrapes_gets_an_offer_while_typing(engram, open_page):
    page = open_page(engram.base + "/ui/explore")
    page.locator("textarea").fill("sum(rate(istio_requests_total[45s]))")
    page.get_by_role("button", name="shorter than two scrapes").click()
    drawn(page, "1 series")
    assert page.locator("textarea").input_value() == "sum(rate(istio_requests_total[2m]))"


@pytest.mark.parametrize(
    ("query", "reason"),
    [
        (f"100 * ({TOTAL} / {ALL})", "The two sides of / do not match: only the left side has destination_workload."),
        (f"({ALL} + 1) / on (destination_workload) group_left () ({TOTAL} + 1)", "only the right side has destination"),
    ],
    ids=["plain", "on"],
)
def test_sides_that_do_not_match_say_why(engram, open_page, query, reason):
    page = open_page(engram.base + "/ui/explore", {"q": query})
    page.get_by_text(reason).wait_for()


def test_telling_labels_are_offered_first(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": ALL})
    page.locator(".splits button").first.wait_for()
    names = [text.rstrip("0123456789") for text in page.locator(".splits button").all_inner_texts()]
    assert names == ["response_code", "destination_workload", "reporter", "instance", "pod"]


def test_the_graph_is_in_the_upper_half_of_a_phone(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL}, width=390)
    drawn(page)
    page.locator(".splits button").first.wait_for()
    assert len({button.bounding_box()["y"] for button in page.locator(".splits button").all()}) == 1
    assert page.get_by_role("img", name="Graph").bounding_box()["y"] < 844 / 2
    assert page.evaluate("document.documentElement.scrollWidth") <= 390


def test_the_title_has_the_query(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL})
    drawn(page)
    assert page.title() == f"{TOTAL} · Explore · Engram"


def test_format_rewrites_the_query_unless_it_has_a_comment(engram, open_page):
    page = open_page(
        engram.base + "/ui/explore", {"q": "sum( rate(istio_requests_total[300s]) )by(destination_workload)"}
    )
    drawn(page)
    page.get_by_role("button", name="Format").click()
    page.wait_for_url("**5m*")
    assert page.locator("textarea").input_value() == TOTAL
    page.locator("textarea").fill("up # why")
    assert page.get_by_role("button", name="Format").is_hidden()


@pytest.mark.parametrize("width", [1100, 390])
def test_a_muted_query_keeps_its_text_and_the_others_their_colours(engram, open_page, width):
    page = open_page(engram.base + "/ui/explore", {"q": [ALL, TOTAL]}, width=width)
    drawn(page, "5 series")
    swatch = page.locator(".legend tr", has_text="delivery").locator(".swatch")
    colour = swatch.get_attribute("class")
    page.get_by_role("button", name="Mute query 1").click()
    drawn(page, "4 series")
    assert swatch.get_attribute("class") == colour
    assert page.get_by_role("button", name="Mute query 2").is_disabled()
    page.reload()
    drawn(page, "4 series")
    assert page.locator("textarea").first.input_value() == ALL
    page.get_by_role("button", name="Mute query 1", pressed=True).click()
    drawn(page, "5 series")


def test_explain_has_the_estimate_beside_the_real_numbers(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL, "view": "explain"})
    page.get_by_text("estimated: 36 series").wait_for()
    assert "36 series, " in page.locator(".part").last.inner_text().split("estimated")[0]


def test_explain_does_not_offer_a_part_whose_text_is_cut(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": f"{TOTAL} + {TOTAL}", "view": "explain"})
    page.locator(".part", has_text="…").wait_for()
    assert page.locator(".part button", has_text="…").count() == 0
    page.get_by_role("button", name=TOTAL).first.click()
    drawn(page, "4 series")


def test_explain_has_estimates_for_a_query_that_waits(engram, open_page):
    page = open_page(engram.base + "/live")
    asked = []

    def expensive(route):
        asked.append(route.request.post_data)
        answer = route.fetch().json()
        answer["data"]["explain"]["fetches"][0]["estimate"]["samples"] = 30_000_000
        route.fulfill(json=answer)

    page.route("**/query_range", expensive)
    page.goto(f"{engram.base}/ui/explore#q=istio_requests_total&view=explain")
    page.get_by_text("estimated: 36 series, 30 M samples").wait_for()
    page.get_by_text("Press Run").wait_for()
    assert all("explain=1" in body for body in asked)


def test_labels_in_the_legend_stay_open_while_it_is_live(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL, "live": "1", "step": "2s"})
    page.locator(".legend button.series").first.click()
    for _ in range(2):
        with page.expect_response(lambda one: "stats=1" in (one.request.post_data or "")):
            pass
    assert page.locator(".legend .details").is_visible()


@pytest.mark.parametrize(("width", "scheme"), [(1100, "light"), (390, "dark")])
def test_the_views_of_explore_are_accessible(engram, open_page, width, scheme):
    quantile = "histogram_quantile(0.9, sum by (le) (rate(istio_request_duration_milliseconds_bucket[5m])))"
    address = {"q": [quantile, TOTAL, ALL], "mute": 3, "start": engram.end - 900, "end": engram.end, "changes": 1}
    page = open_page(engram.base + "/ui/explore", address, width=width, color_scheme=scheme)
    for tab, ready in [("Graph", ".changes .answer"), ("Table", ".values td"), ("Heatmap", ".heat-scale .points")]:
        page.get_by_role("tab", name=tab).click()
        page.locator(f".result:not(.stale) {ready}").first.wait_for()
        assert_is_for_everybody(page)
