"""Metrics, Cardinality, Tenants and Queries: what is stored, what uses it, and what was refused."""

import json
import re
import shlex
import subprocess
import time
import urllib.parse

import pytest
from everybody import assert_is_for_everybody
from remote_write import metadata, send, series
from servers import BUILD, Engram, environment, wait_for
from test_access import tokens

COUNTER, SUMMARY = 1, 5

RULES = """groups:
  - name: wide
    interval: 1h
    rules:
      - {alert: WideIsBusy, expr: 'sum by (label_00) (rate(wide_total[5m])) > 9'}
      - {alert: Another, expr: 'wide_total_not > 9'}
"""


@pytest.fixture(scope="module")
def server(folder):
    rules = folder / "usage-rules"
    rules.mkdir()
    (rules / "wide.yml").write_text(RULES)
    engram = Engram(folder / "usage", "--rules-directory", rules)
    wide = [{"__name__": "wide_total", **{f"label_{n:02}": f"{pod}" for n in range(14)}} for pod in range(4)]
    pauses = [{"__name__": "pause_seconds", "quantile": quantile} for quantile in ("0.5", "0.9", "1")]
    others = [{"__name__": name} for name in ("pause_seconds_sum", "pause_seconds_count", "jobs_total")]
    carts = [{"__name__": "carts", "app": app, "pod": pod} for app in ("ratings", "web") for pod in "abc"]
    parts = [series(names, [(time.time() - 60, 1.0)]) for names in wide + pauses + others + carts]
    parts += [metadata("jobs", COUNTER, "Jobs done"), metadata("pause_seconds", SUMMARY, "Pauses")]
    assert send(engram.base, parts) == 204
    yield engram
    engram.stop()


def address(page):
    return urllib.parse.parse_qs(urllib.parse.urlsplit(page.url).fragment)


def test_own_metrics_and_those_of_openmetrics_have_help(server, open_page):
    page = open_page(server.base + "/ui/metrics", {"find": "jobs_total"})
    page.get_by_text("counter · Jobs done").wait_for()
    page.get_by_label("Find a metric").fill("engram_build_info")
    page.get_by_text("gauge · Always 1").wait_for()


def test_a_summary_is_one_row_with_a_line_for_each_quantile(server, open_page):
    page = open_page(server.base + "/ui/metrics", {"find": "pause_seconds"})
    page.get_by_text("summary · Pauses").wait_for()
    assert page.locator("tbody td.number").all_inner_texts() == ["5"]
    page.get_by_role("link", name="pause_seconds").click()
    page.locator(".legend tbody tr").nth(2).wait_for()


def test_metrics_are_found_by_the_value_of_a_label(server, open_page):
    page = open_page(server.base + "/ui/metrics", {"find": "ratings"})
    page.get_by_role("button", name='app="ratings"').click()
    link = page.get_by_role("link", name="carts")
    assert 'carts{app="ratings"}' in urllib.parse.unquote(link.get_attribute("href"))
    assert page.locator("tbody td.number").all_inner_texts() == ["3"]
    field = page.get_by_label("Filter by labels")
    field.fill("app=")
    field.press("Enter")
    page.get_by_text('invalid parameter "selector"').wait_for()
    assert link.count() == 0


def test_cardinality_is_filtered_by_labels(server, open_page):
    page = open_page(server.base + "/ui/cardinality", {"labels": 'app="web"'})
    page.get_by_role("heading", name="3 series").wait_for()
    page.get_by_text("Labels with the most values: pod (3), app (1)").wait_for()
    # A rule is for the whole metric.
    page.get_by_text("6 series in the last 20 minutes, in all").wait_for()


@pytest.mark.parametrize("size", [(1366, 768), (390, 844)])
def test_ticked_labels_are_in_the_address_and_their_outcome_is_in_sight(server, open_page, size):
    page = open_page(server.base + "/ui/cardinality", {"metric": "wide_total"})
    page.set_viewport_size({"width": size[0], "height": size[1]})
    page.get_by_label("label_00").check()
    page.get_by_text("4 series would be left").wait_for()
    box = page.get_by_text("4 series would be left").bounding_box()
    assert page.evaluate("scrollY") == 0 and box["y"] + box["height"] < size[1]
    assert page.get_by_label("label_00").evaluate("(box) => box === document.activeElement")
    assert page.locator("table.long td").evaluate_all(
        "(cells) => cells.every((cell) => cell.cellIndex !== 2 || cell.scrollWidth <= cell.clientWidth)"
    )
    assert address(page)["drop"] == ["label_00"]
    page.reload()
    page.get_by_text("4 series would be left").wait_for()
    assert page.get_by_label("label_00").is_checked()
    assert_is_for_everybody(page)


def test_a_day_is_chosen(server, open_page):
    midnight = int(time.time()) // 86_400 * 86_400
    # The last moment of the day counts, and the first one of the next does not.
    for moment, pods in ((midnight - 0.001, "abc"), (midnight, "defgh")):
        parts = [series({"__name__": "nightly", "pod": pod}, [(moment + 0.0001, 1.0)]) for pod in pods]
        assert send(server.base, parts) == 204
    day = time.strftime("%Y-%m-%d", time.gmtime(midnight - 1))
    page = open_page(server.base + "/ui/cardinality", {"metric": "nightly", "find": "nightly"})
    page.get_by_label("Day (UTC)").fill(day)
    page.get_by_text(f"3 series on {day} (UTC)").wait_for()
    assert page.locator("table.long td.number").inner_text() == "3"
    assert page.locator(".card tr", has_text="pod").locator("td.number").first.inner_text() == "3"
    assert address(page)["period"] == [day]


def test_what_uses_a_metric_is_listed(server, open_page):
    page = open_page(server.base + "/live")
    answer = page.request.get(
        server.base + "/api/v1/query", params={"query": "max(wide_total)"}, headers={"X-Dashboard-Uid": "shop"}
    )
    assert answer.ok
    page.goto(server.base + "/ui/cardinality#metric=wide_total&drop=label_00&drop=label_01")
    page.get_by_text("Rules or recent queries use label_00.").wait_for()
    page.get_by_role("button", name="See what uses it").click()
    page.get_by_text("alerting rule WideIsBusy").wait_for()
    text = page.locator(".card").inner_text()
    assert "max(wide_total)\ndashboard shop" in text and "Another" not in text and "count without" not in text


def test_the_rule_for_the_tenant_works_and_keeps_those_before(server, open_page):
    def run(page, number):
        words = shlex.split(page.locator("pre", has_text="engram tenants").inner_text())
        assert len(json.loads(words[-1])["metric_relabel_configs"]) == number
        command = [BUILD / "engram", *words[1:], "--data-directory", server.folder / "data"]
        subprocess.run(command, check=True, env=environment())
        limits = server.base + "/api/v1/user_limits"
        wait_for(lambda: len(page.request.get(limits).json()["metric_relabel_configs"]) == number, "the rule")

    def write(moment):
        names = [{"__name__": name, "pod": pod, "ip": pod} for name in ("it's.big", "twice", "kept") for pod in "ab"]
        assert send(server.base, [series(one, [(moment, 1.0)]) for one in names]) == 204

    now = time.time()
    write(now - 600)
    page = open_page(server.base + "/ui/cardinality", {"metric": "it's.big"})
    page.get_by_role("button", name="Drop the metric").click()
    run(page, 1)
    page = open_page(server.base + "/ui/cardinality", {"metric": "twice", "drop": "ip"})
    page.get_by_role("button", name="Show the rule").click()
    run(page, 2)
    write(now)
    found = page.request.get(server.base + "/api/v1/query", params={"query": '{pod="a", app=""}'}).json()
    assert [one["metric"] for one in found["data"]["result"] if one["metric"]["__name__"] != "nightly"] == [
        {"__name__": "kept", "ip": "a", "pod": "a"},
        {"__name__": "twice", "pod": "a"},
    ]


@pytest.mark.parametrize("options", [{"width": 1100}, {"width": 390, "color_scheme": "dark"}])
def test_refusals_are_grouped_and_lead_to_their_limit(server, open_page, options):
    assert send(server.base, [series({"__name__": "early"}, [(time.time() + 7200, 1.0)])]) == 400
    for number in range(30):
        names = {"__name__": "wordy", "n": str(number), "path": "x" * 3000}
        assert send(server.base, [series(names, [(time.time(), 1.0)])]) == 400
    page = open_page(server.base + "/ui/tenants", **options)
    assert "(2 h ahead)" in page.locator(".refusal", has_text="early").inner_text()
    assert page.locator(".refusal", has_text="label_value_too_long").count() == 1
    entry = page.locator(".refusal", has_text="wordy")
    entry.get_by_text("30 series").click()
    entry.get_by_text("and 25 more").wait_for()
    assert "x" * 100 not in entry.inner_text()
    assert re.findall(r"limits\.(?!md)\w+", page.locator("main").inner_text()) == []
    assert_is_for_everybody(page)
    entry.get_by_role("button", name="max_label_value_length").click()
    assert "Maximum length of a label value in bytes." in page.locator(".limits tbody tr").inner_text()


def test_tenants_show_what_they_hold_in_memory(server, open_page):
    assert send(server.base, [series({"__name__": "held"}, [(time.time(), 1.0)])]) == 204
    page = open_page(server.base + "/ui/tenants")
    page.get_by_role("columnheader", name="Memory").wait_for()
    page.get_by_role("cell", name=re.compile(r"recent samples [\d.]+ [kKM]i?B")).wait_for()


def test_all_tenants_are_offered_only_to_those_who_may_see_them(folder, open_page):
    data = folder / "running"
    own = tokens(data, "create", "--tenant", "red", "--scope", "read")
    reader = tokens(data, "create", "--all-tenants", "--scope", "read")
    operator = tokens(data, "create", "--all-tenants", "--scope", "admin,read")
    engram = Engram(data, "--auth-mode", "token")
    try:
        for token in (own, reader, operator):
            page = open_page(engram.base + "/ui/queries", {"tenant": "red"})
            page.get_by_label("Access token").fill(token)
            page.keyboard.press("Enter")
            page.get_by_text("No running queries").wait_for()
            if token != operator:
                # The second answer comes after that about all tenants.
                page.wait_for_event("response", lambda answer: "top_queries" in answer.url)
                assert page.get_by_label("All tenants").count() == 0
        headers = {"Authorization": f"Bearer {reader}", "X-Scope-OrgID": "blue"}
        assert page.request.get(engram.base + "/api/v1/query?query=of_blue", headers=headers).ok
        page.get_by_label("All tenants").check()
        assert page.get_by_role("link", name="of_blue").get_attribute("href").endswith("&tenant=blue")
    finally:
        engram.stop()
