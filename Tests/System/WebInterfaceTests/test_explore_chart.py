"""What a chart draws besides its lines, and the controls around it."""

from test_explore import POINTS_CENTRE, TOTAL, drawn

# Two level lines, at 1 and at 3, from second 0 to second 100.
CHART = """async ([more, shown]) => {
    const script = document.querySelector('script[type="module"]').src;
    const { createChart } = await import(script.replace("main.js", "chart/chart.js"));
    const values = new Float64Array(202).fill(1).fill(3, 101);
    const summaries = [1, 3].map((value) => ({ highest: value, lowest: value }));
    const frame = { start: 0, step: 1, count: 101, values, labels: [{}, {}], summaries };
    const chart = createChart({});
    document.querySelector("main").replaceChildren(chart.element);
    chart.draw({ frame, unit: "", isRate: false, isLog: false, name: () => "a", colour: () => 0, ...more });
    chart.mark({ shown, all: 9 });
    for (const _ of [1, 2, 3]) await new Promise(requestAnimationFrame);
}"""

# The highest opacity, up to 255, in a column of a layer between two heights; all places are shares of the canvas.
OPACITY = """([layer, x, from, to]) => {
    const canvas = document.querySelector(`canvas.${layer}`);
    const { width, height } = canvas;
    const { data } = canvas.getContext("2d").getImageData(x * width, from * height, 1, (to - from) * height);
    return Math.max(...data.filter((_, index) => index % 4 === 3));
}"""


def chart_page(engram, open_page, more, points=()):
    page = open_page(engram.base + "/ui/explore")
    page.locator("textarea").wait_for()
    page.evaluate(CHART, [more, list(points)])
    return page


def test_one_line_is_in_front_and_a_time_is_shaded(engram, open_page):
    page = chart_page(engram, open_page, {"front": 0, "shaded": [{"start": 60, "end": 500}]})
    assert page.evaluate(OPACITY, ["lines", 0.5, 0.5, 1]) == 255
    assert 0 < page.evaluate(OPACITY, ["lines", 0.5, 0, 0.5]) < 100
    assert page.evaluate(OPACITY, ["axes", 0.8, 0.1, 0.15]) > 0
    assert page.evaluate(OPACITY, ["axes", 0.4, 0.1, 0.15]) == 0


def test_an_exemplar_above_the_axis_stays_at_its_top(engram, open_page):
    page = chart_page(engram, open_page, {}, [{"time": 50, "value": 700, "series": {"job": "x"}, "trace": "high"}])
    chart = page.get_by_role("img", name="Graph")
    x, y = chart.evaluate(POINTS_CENTRE)
    assert 5 < y < 15 and page.get_by_text("above the axis").is_visible()
    chart.hover(position={"x": x, "y": y})
    page.locator(".tooltip", has_text="700").wait_for()
    with page.context.expect_page() as opened:
        chart.click(position={"x": x, "y": y})
    opened.value.wait_for_url("**/trace/high")


def test_keys_step_through_exemplars_and_open_one(engram, open_page):
    points = [{"time": 10 * value, "value": value, "series": {}, "trace": f"of{value}"} for value in (1, 3, 2)]
    page = chart_page(engram, open_page, {}, points)
    page.get_by_text("3 of 9").wait_for()
    chart = page.get_by_role("img", name="Graph")
    for trace in ("of3", "of2"):
        chart.press("t")
        assert trace in page.locator(".tooltip").inner_text()
    with page.context.expect_page() as opened:
        chart.press("Enter")
    opened.value.wait_for_url("**/trace/of2")


def test_the_range_names_its_zone_and_goes_back_a_year(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL, "step": "10s"}, timezone_id="America/New_York")
    drawn(page)
    assert "America/New York" in page.locator(".range").inner_text()
    page.get_by_role("button", name="Last hour").click()
    page.get_by_role("button", name="Last year").click()
    drawn(page, "1 d")
    assert "range=1y" in page.url


def test_switches_are_in_sight_and_in_the_address(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL})
    drawn(page)
    for name, mark in [("Stacked", "scale=stacked"), ("Logarithmic", "scale=log"), ("Live", "live=1")]:
        page.get_by_role("checkbox", name=name).check()
        assert mark in page.url
    assert not page.get_by_role("checkbox", name="Stacked").is_checked()
    page.get_by_role("tab", name="Table").click()
    page.get_by_role("checkbox", name="Logarithmic").wait_for(state="hidden")
    assert page.get_by_role("checkbox", name="Live").is_checked()
