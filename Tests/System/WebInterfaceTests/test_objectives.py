"""Objectives: the budgets, their place in Services and Alerts, and the form that makes one."""

import json
import re
import time
import urllib.request

import pytest
import traffic
from everybody import assert_is_for_everybody
from playwright.sync_api import expect
from remote_write import send, series
from servers import Engram, wait_for
from test_access import tokens
from test_services import loaded
from traffic import Flow

FLOWS = [Flow("web", "cart", 98, milliseconds=8), Flow("web", "cart", 2, "500", milliseconds=200)]
OBJECTIVES = [
    {"name": "absent", "workload": "shop/absent", "target": 99},
    {"name": "fast", "workload": "shop/cart", "latency": "150ms", "target": 96, "alerts": []},
    {"name": "works", "workload": "shop/cart", "target": 99.9, "interval": "1s"},
]
REPORT = re.compile(r"/api/v1/objectives")


@pytest.fixture(scope="module")
def server(folder):
    engram = Engram(folder / "objectives", "--auth-mode", "header")
    for tenant in ("shop", "form", "taken"):
        traffic.write(engram.base, FLOWS, time.time(), tenant, 3600)
    store(engram, "shop", OBJECTIVES)
    yield engram
    engram.stop()


def store(server, tenant, objectives):
    url, body = server.base + "/prometheus/config/v1/rules/objectives", json.dumps({"objectives": objectives})
    urllib.request.urlopen(urllib.request.Request(url, body.encode(), {"X-Scope-OrgID": tenant})).close()


def stored(server, tenant):
    request = urllib.request.Request(server.base + "/api/v1/objectives", headers={"X-Scope-OrgID": tenant})
    with urllib.request.urlopen(request) as response:
        return json.load(response)["data"]


def column(page, table, title):
    cells = page.get_by_role("table", name=table).locator(f'[data-title="{title}"]')
    cells.first.wait_for()
    return cells


def form(open_page, server, tenant, namespace="shop", workload="cart", **options):
    address = {"tenant": tenant, "workload": workload, "namespace": namespace}
    page = loaded(open_page(server.base + "/ui/services", address, **options))
    page.get_by_role("button", name="Set an objective").click()
    return page


@pytest.mark.parametrize(("scheme", "width"), [("light", 1100), ("dark", 390)])
def test_the_list_leads_to_an_incident_in_services(server, open_page, scheme, width):
    page = open_page(server.base + "/ui/objectives", {"tenant": "shop"}, width, color_scheme=scheme)
    expect(column(page, "Budgets", "Budget left")).to_have_text(["−1,900 %", "50 % to 100 %", "unknown"])
    expect(column(page, "Budgets", "Burn rate, last hour")).to_have_text(["20×", "0×", "–"])
    expect(column(page, "Budgets", "Objective")).to_contain_text(["no samples"])
    assert_is_for_everybody(page)
    page.get_by_role("link", name="works").click()
    expect(column(page, "Incidents", "Budget used")).to_have_text(["2,000 %"])
    expect(page.locator("#budget-graph")).to_contain_text("1,900 %")
    assert_is_for_everybody(page)
    column(page, "Incidents", "Start").get_by_role("link").click()
    assert re.search("services#workload=cart&namespace=shop&start=.*&end=", loaded(page).url)
    page.get_by_role("button", name="Set an objective").click()
    assert_is_for_everybody(page)


def test_months_without_numbers_say_why(server, open_page):
    page = open_page(server.base + "/ui/objectives", {"tenant": "shop", "month": "2099-01"})
    expect(column(page, "Budgets", "Objective")).to_contain_text(["the month has not begun"] * 3)
    page.get_by_label("Period").select_option(index=4)
    expect(column(page, "Budgets", "Objective")).to_contain_text(["no samples"] * 3)
    page.get_by_role("link", name="works").click()
    expect(page.locator(".facts .budget-left")).to_have_text("unknown")
    expect(page.get_by_role("img", name="Graph")).to_be_hidden()


def test_a_tenant_without_objectives_learns_how_to_make_one(server, open_page):
    page = open_page(server.base + "/ui/objectives", {"tenant": "empty", "name": "gone"})
    page.get_by_text("no such objective").wait_for()
    page.get_by_role("link", name="All objectives").click()
    page.get_by_text("engram rules push").wait_for()


def test_each_budget_of_an_objective_has_its_own_view(server, open_page):
    traffic.write(server.base, [*FLOWS, Flow("web", "pay", 5)], time.time(), "by")
    counters = {"total": "istio_requests_total", "bad": 'istio_requests_total{response_code="500"}'}
    store(server, "by", [{"name": "all", "target": 96, "by": ["destination_workload"], **counters}])
    page = open_page(server.base + "/ui/objectives", {"tenant": "by"})
    page.get_by_role("link", name="pay").click()
    expect(page.locator(".facts .budget-left")).to_have_text("100 %")
    page.goto(page.url.replace("pay", "gone"))
    page.get_by_text("this period has no budget").wait_for()


def test_services_neither_waits_for_budgets_nor_repeats_the_request(server, open_page):
    page, held = open_page(server.base + "/live", is_hurried=True), []
    page.route(REPORT, lambda route: held.append(route))
    page.goto(server.base + "/ui/services#tenant=shop&live=1&before=none")
    with loaded(page).expect_response("**/api/v1/services?*"):
        pass
    loaded(page)
    assert [route.request.url.split("?")[1] for route in held] == ["workloads=true"]
    held[0].continue_()
    page.get_by_role("link", name="Latency budget left now: 50 % to 100 %").click()
    page.get_by_role("heading", name="fast").wait_for()


def test_services_requests_the_earlier_range_before_the_first_report_arrives(server, open_page):
    page, held = open_page(server.base + "/live"), []
    page.route(re.compile(r"/api/v1/services\?"), lambda route: held.append(route))

    def is_earlier(request):
        found = re.search(r"/services\?start=(\d+)", request.url)
        return bool(found) and int(found[1]) < time.time() - traffic.WEEK

    with page.expect_request(is_earlier):
        page.goto(server.base + "/ui/services#tenant=shop")


def test_the_form_previews_and_saves_any_name_as_text(server, open_page):
    page = form(open_page, server, "form", timezone_id="Europe/Berlin")
    page.get_by_label("Indicator").select_option("latency")
    page.get_by_label("At most").fill("100ms")
    page.get_by_label("Target").fill("96")
    expect(column(page, "Periods", "Budget left")).to_have_text(["50 %"])
    expect(column(page, "Periods", "Samples cover")).to_contain_text(["only"])
    assert stored(server, "form") == []
    name = '<img src=x onerror="hacked=1">: #a/b \\ {{ x }}\u2028ü'
    page.get_by_label("Name", exact=True).fill(name)
    page.get_by_role("combobox", name="Period").select_option("month")
    page.get_by_role("button", name="Save").click()
    page.get_by_text("96 % within 100 ms each month (Europe/Berlin)").wait_for()
    assert [(row["namespace"], row["name"]) for row in stored(server, "form")] == [("objectives", name)]


def test_the_form_shows_refusals_and_asks_before_it_replaces(server, open_page):
    store(server, "taken", [{"name": "a/b #c", "workload": "shop/cart", "target": 95}])
    page = form(open_page, server, "taken")
    page.get_by_label("Target").fill("100")
    page.get_by_text("target must be a percentage").wait_for()
    page.get_by_role("button", name="Save").click()
    page.get_by_text(re.compile("Saving failed.*target must be")).wait_for()
    page.get_by_label("Target").fill("97")
    page.get_by_label("Name", exact=True).fill("a/b #c")
    page.get_by_role("button", name="Save").click()
    page.get_by_text("This name is taken").wait_for()
    assert [row["target"] for row in stored(server, "taken")] == [95]
    page.get_by_role("button", name="Replace it").click()
    page.get_by_text("97 % over 30 d").wait_for()


def test_the_form_of_a_gateway_counts_what_it_sends(server, open_page):
    page = form(open_page, server, "shop", workload="web")
    expect(page.locator("form pre")).to_contain_text("caller: ")
    expect(column(page, "Periods", "Budget left")).to_contain_text(["%"])


def test_the_form_names_metrics_that_are_not_those_of_istio(server, open_page):
    names = {"__name__": "traces_span_metrics_calls_total", "service_name": "cart", "span_kind": "SPAN_KIND_SERVER"}
    names["status_code"] = "STATUS_CODE_UNSET"
    samples = [(time.time() - 600 + second, float(second)) for second in range(0, 600, 30)]
    assert send(server.base, [series(names, samples)], {"X-Scope-OrgID": "spans"}) == 204
    page = form(open_page, server, "spans", namespace="")
    expect(page.locator("form pre")).to_contain_text("kind: ")
    expect(column(page, "Periods", "Budget left")).to_have_text(["100 %"])


def test_a_token_with_a_selector_gets_services_without_budgets(folder, open_page):
    data = folder / "objectives-tokens"
    writer = tokens(data, "create", "--tenant", "shop", "--scope", "write")
    reader = tokens(data, "create", "--tenant", "shop", "--scope", "read", "--selector", '{source_workload="web"}')
    engram = Engram(data, "--auth-mode", "token")
    try:
        now = int(time.time())
        parts = list(traffic.series_of(FLOWS[0], range(now - 600, now, 30)))
        assert send(engram.base, parts, {"Authorization": f"Bearer {writer}"}) == 204
        page = open_page(engram.base + "/ui/services")
        page.get_by_label("Access token").fill(reader)
        with page.expect_response(REPORT) as refusal:
            page.keyboard.press("Enter")
        assert refusal.value.status == 403
        loaded(page).get_by_role("link", name="cart", exact=True).wait_for()
        assert page.get_by_role("dialog").count() == 0
    finally:
        engram.stop()


@pytest.mark.parametrize("rule", ["engram:objective:budget_left.*works", "ErrorBudgetBurn.*budget of works.*critical"])
def test_generated_rules_lead_to_their_objective(server, open_page, rule):
    page = open_page(server.base + "/ui/alerts", {"tenant": "shop"}, is_hurried=True)
    page.get_by_role("link", name=re.compile(rule)).click()
    page.get_by_text("Drag over a bump").wait_for()
    page.get_by_label("What it reads").get_by_role("link", name="works").click()
    expect(page.locator(".facts .budget-left")).to_have_text("−1,900 %")


def test_recorded_failures_outlive_their_series_although_the_other_series_remain(server, open_page):
    def ask(path, data=None):
        request = urllib.request.Request(f"{server.base}/prometheus/api/v1/{path}", data, {"X-Scope-OrgID": "cut"})
        with urllib.request.urlopen(request) as response:
            return response.read().decode()

    end = (int(time.time()) - 900) // 3600 * 3600
    counters = [
        series({"__name__": "calls", "code": code}, [(end - 60 * (300 - n), n * step) for n in range(301)])
        for code, step in (("200", 99.0), ("500", 1.0))
    ]
    assert send(server.base, counters, {"X-Scope-OrgID": "cut"}) == 204
    store(
        server, "cut", [{"name": "calls", "total": "calls", "bad": 'calls{code="500"}', "target": 98, "interval": "1s"}]
    )
    wait_for(lambda: "engram_recording" in ask("query?query=engram:recorded:rounds"), "a round")
    ask("admin/tsdb/delete_series", b'match[]=calls{code="500"}')
    page = open_page(server.base + "/ui/objectives", {"tenant": "cut"})
    page.get_by_text("300 of 30,000").wait_for()
    deleted = time.time()
    later = f"query?query=engram:objective:budget_left+and+timestamp(engram:objective:budget_left)%3E{deleted}"
    wait_for(lambda: "value" in ask(later), "an evaluation")
    assert '"0.5"' in ask(later)
