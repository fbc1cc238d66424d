"""Every page: what it shows, for everybody, whatever the names are."""

import time
import urllib.request

import mesh
import pytest
from everybody import assert_is_for_everybody
from test_explore import TOTAL, drawn

PAGES = ["explore", "metrics", "cardinality", "alerts", "objectives", "tenants", "cluster", "queries"]

# What tells that a page has its data.
READY = {
    "explore": ".start a",
    "metrics": "tbody a",
    "cardinality": "tbody tr",
    "alerts": ".empty:not(:empty)",
    "objectives": ".objectives pre",
    "tenants": "tbody tr",
    "cluster": "tbody tr",
    "queries": "main section *",
}


def opened(open_page, base, name, **options):
    page = open_page(f"{base}/ui/{name}", **options)
    page.locator(READY[name]).first.wait_for()
    return page


def test_metrics_are_found_with_their_type_and_open_a_graph(engram, open_page):
    page = opened(open_page, engram.base, "metrics")
    page.get_by_label("Find a metric").fill("requests by workload")
    row = page.locator("tbody tr", has_text="istio_requests_total")
    assert "counter · Requests by workload" in row.inner_text() and "36" in row.inner_text()
    assert page.locator("tbody tr").count() == 1
    row.get_by_role("link").click()
    drawn(page, "1 series")


def test_leaving_out_labels_says_what_is_left(engram, open_page):
    page = open_page(engram.base + "/ui/cardinality", {"metric": "istio_requests_total", "period": "1d"})
    labels = page.locator(".card")
    labels.get_by_text("36 series in the last 24 hours").wait_for()
    labels.get_by_label("instance").check()
    labels.get_by_text("36 series would be left").wait_for()
    labels.get_by_label("pod").check()
    # By hand: 4 workloads, 3 codes and 2 reporters.
    labels.get_by_text("24 series would be left").wait_for()
    labels.get_by_role("button", name="Show the rule").click()
    rule = labels.locator("pre").inner_text()
    expression = rule.split("expr: ")[1].split("\n")[0].strip('"')

    def value(query):
        answer = page.request.get(engram.base + "/prometheus/api/v1/query", params={"query": query, "time": engram.end})
        return float(answer.json()["data"]["result"][0]["value"][1])

    assert value(f"count({expression})") == 24
    assert abs(value(f"sum({expression})") / value("sum(rate(istio_requests_total[5m]))") - 1) < 1e-9


def test_list_and_panel_count_the_same_period(engram, open_page):
    now = time.time()
    pods = [("old", now - 3000, 6), ("new", now, 2)]
    parts = [
        mesh.series({"__name__": "churn", "pod": f"{name}{n}"}, [(at, 1.0)])
        for name, at, count in pods
        for n in range(count)
    ]
    assert mesh.send(engram.base, parts) == 204
    page = open_page(engram.base + "/ui/cardinality", {"metric": "churn"})
    page.get_by_label("Find a metric").fill("churn")
    for period, count in (("last 20 minutes", "2"), ("last 24 hours", "8")):
        page.get_by_role("button", name=period).click()
        page.get_by_text(f"{count} series in the {period}").wait_for()
        assert page.locator("table.long td.number").inner_text() == count
        assert page.locator(".card tr", has_text="pod").locator("td.number").first.inner_text() == count


def test_no_rule_adds_up_quantiles(engram, open_page):
    names = [{"__name__": "gc_seconds", "pod": pod, "quantile": quantile} for pod in "ab" for quantile in ("0.5", "1")]
    assert mesh.send(engram.base, [mesh.series(one, [(time.time(), 1.0)]) for one in names]) == 204
    panel = open_page(engram.base + "/ui/cardinality", {"metric": "gc_seconds"}).locator(".card")
    panel.get_by_label("pod").check()
    panel.get_by_text("no rule is offered").wait_for()
    assert panel.get_by_label("quantile").count() == panel.get_by_role("button", name="Show the rule").count() == 0


def test_the_days_of_a_metric_are_below_each_other(engram, open_page):
    midnight = engram.end // 86_400 * 86_400
    for moment, number in ((midnight - 1, 3), (engram.end, 5)):
        parts = [mesh.series({"__name__": "daily", "n": str(one)}, [(moment, 1.0)]) for one in range(number)]
        assert mesh.send(engram.base, parts) == 204
    page = open_page(engram.base + "/live")
    # The counts of past days are those of blocks.
    assert page.request.post(engram.base + "/ingester/flush").status == 204
    page.goto(engram.base + "/ui/cardinality#metric=daily")
    rows = page.get_by_label("Series of each day").locator("tbody tr")
    rows.nth(1).wait_for()
    assert [row.split()[-1] for row in rows.all_inner_texts()] == ["3", "5"]


def test_deletions_under_way_are_listed(engram, open_page):
    sample = [mesh.series({"__name__": "to_delete"}, [(engram.end, 1.0)])]
    assert mesh.send(engram.base, sample) == 204
    page = open_page(engram.base + "/live")
    path = "/api/v1/admin/tsdb/delete_series?match[]=to_delete"
    assert page.request.post(engram.base + path).status == 204
    page.goto(engram.base + "/ui/tenants")
    page.get_by_label("Deletions").get_by_text("to_delete").wait_for()


def test_a_running_query_is_listed(engram, open_page):
    page = opened(open_page, engram.base, "queries")
    page.get_by_text("No running queries").wait_for()
    assert "istio" in page.locator("main").inner_text()


@pytest.mark.parametrize("name", PAGES)
def test_every_page_is_for_everybody(engram, open_page, name):
    for scheme, width in (("light", 1100), ("dark", 390)):
        assert_is_for_everybody(opened(open_page, engram.base, name, width=width, color_scheme=scheme))


def test_a_tap_shows_a_value(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL}, width=390, has_touch=True)
    drawn(page)
    box = page.get_by_role("img", name="Graph").bounding_box()
    page.touchscreen.tap(box["x"] + 200, box["y"] + 100)
    text = page.get_by_role("dialog", name="Labels of the line").inner_text()
    assert "/s" in text and "destination_workload" in text


def test_a_graph_is_read_by_keyboard(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL, "start": engram.end - 3600, "end": engram.end})
    drawn(page)
    graph = page.get_by_role("img", name="Graph")
    while not graph.evaluate("(graph) => graph === document.activeElement"):
        page.keyboard.press("Tab")
    page.keyboard.press("ArrowLeft")
    first = page.locator(".view .tooltip").inner_text()
    page.keyboard.press("ArrowDown")
    assert page.locator(".view .tooltip").inner_text() != first
    page.keyboard.press("+")
    drawn(page, "step 5 s")
    page.get_by_role("tab", name="Table").focus()
    page.keyboard.press("Enter")
    page.locator("main td", has_text="delivery").wait_for()


def test_hostile_series_stay_text(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": "hostile", "end": engram.end + 1, "start": engram.end - 60})
    drawn(page)
    legend = page.locator(".legend").inner_text()
    assert all(text in legend for text in mesh.HOSTILE)
    assert "abc\\u202egpj.exe" in legend
    page.locator(".legend button").first.click()
    page.get_by_role("tab", name="Table").click()
    page.locator("main td", has_text="javascript:").first.wait_for()


def test_the_server_may_go_and_come_back(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL})
    drawn(page, "4 series")
    engram.stop()
    page.get_by_role("button", name="response_code").click()
    page.get_by_text("not reachable since").wait_for()
    assert page.locator(".legend tbody tr").count() == 4
    engram.start()
    page.get_by_text("not reachable since").wait_for(state="hidden")
    drawn(page, "12 series")


def test_a_query_is_repeated_only_when_the_server_is_ready(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL})
    drawn(page, "4 series")
    page.context.route("**/query_range", lambda route: route.abort())
    page.context.route("**/ready", lambda route: route.fulfill(status=503, body="ingester: replaying"))
    page.get_by_role("button", name="response_code").click()
    page.get_by_text("not ready (ingester: replaying)").wait_for()
    page.context.unroute("**/query_range")
    page.context.unroute("**/ready")
    drawn(page, "12 series")
    assert not page.get_by_text("Trying again").is_visible()


@pytest.mark.parametrize("name", ["explore", "metrics", "cardinality", "objectives"])
def test_a_page_that_is_opened_during_a_start_loads_when_the_server_is_ready(engram, open_page, name):
    page = open_page("about:blank")
    for path in ["**/ready", "**/api/v1/**"]:
        page.context.route(path, lambda route: route.fulfill(status=503, body="ingester: replaying"))
    page.goto(f"{engram.base}/ui/{name}")
    page.get_by_text("not ready (ingester: replaying)").wait_for()
    # The next check comes two seconds later, so the first requests of the page have failed by then.
    page.wait_for_event("response", lambda answer: answer.url.endswith("/ready"))
    assert not page.locator(READY[name]).first.is_visible()
    page.context.unroute_all()
    page.locator(READY[name]).first.wait_for()
    assert not page.get_by_text("replaying").first.is_visible()


def test_a_second_visit_loads_only_the_document(engram, open_page):
    page = opened(open_page, engram.base, "cluster")
    page.goto("about:blank")
    sent = []
    page.on("response", lambda answer: answer.from_service_worker or sent.append(answer))
    page.goto(engram.base + "/ui/cluster")
    page.locator(READY["cluster"]).first.wait_for()
    sizes = page.evaluate("performance.getEntriesByType('resource').map((one) => [one.name, one.transferSize])")
    assert [name for name, size in sizes if "/files/" in name and size > 0] == []


def test_an_open_tab_offers_a_new_version(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL})
    drawn(page)
    with urllib.request.urlopen(engram.base + "/ui/explore") as answer:
        newer = answer.read().decode().replace("/main.js", "/newer/main.js")
    page.context.route("**/ui/explore", lambda route: route.fulfill(body=newer, content_type="text/html"))
    page.evaluate("dispatchEvent(new Event('focus'))")
    page.get_by_text("There is a new version").wait_for()
    page.context.unroute("**/ui/explore")
    page.get_by_role("button", name="Reload").click()
    drawn(page)
    assert page.locator("textarea").input_value() == TOTAL
