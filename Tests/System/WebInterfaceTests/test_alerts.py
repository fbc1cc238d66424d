"""At night: what is wrong, the page of an alert, and the replay of a rule."""

import json
import re
import time
import urllib.parse
import urllib.request

import pytest
from everybody import assert_is_for_everybody
from mesh import HOSTILE
from playwright.sync_api import expect
from remote_write import send, series
from servers import Engram, wait_for
from test_explore import drawn

expect.set_options(timeout=20_000)

SHARES = {"ratings": 0.35, "reviews": 0.08, "basket": 0.002}
FAILS = "workload:errors:ratio > 0.01"
RULES = [
    {"record": "workload:errors:ratio", "expr": "max by (workload) (last_over_time(errors_ratio[1h]))"},
    {"alert": "Chatty", "expr": "vector(1)", "labels": {"severity": "info"}},
    {
        "alert": "RequestsFail",
        "expr": FAILS,
        "labels": {"severity": "critical"},
        "annotations": {
            "summary": "{{ $value | humanizePercentage }} of the requests\nto {{ $labels.workload }} fail\n",
            "runbook_url": "https://wiki.example/fail",
        },
    },
    {"alert": "Ours", "expr": "vector(2)", "annotations": {"runbook_url": "docs/alerts.md#engramsamplesnotstored"}},
    {
        "alert": "Hostile",
        "expr": "vector(3)",
        "labels": {"text": HOSTILE[1]},
        "annotations": {"summary": HOSTILE[0], "runbook_url": HOSTILE[2]},
    },
    {"alert": "Broken", "expr": "vector(1) or label_replace(vector(1), 'a', '1', '', '')", "labels": {"a": "same"}},
    {"alert": "Hot", "expr": "heat > 4 * 20", "for": "10m", "keep_firing_for": "5m"},
    *({"alert": f"Idle{number}", "expr": f"nothing > {number}"} for number in range(30)),
]


def ask(engram, path):
    with urllib.request.urlopen(f"{engram.base}/prometheus/api/v1/{path}") as answer:
        return json.load(answer)["data"]


@pytest.fixture(scope="module")
def night(folder):
    """A server at which several things are wrong; `hour` is a full hour between 11 and 12 hours ago."""
    (folder / "night-rules").mkdir()
    groups = {"groups": [{"name": "shop", "interval": "2s", "rules": RULES}]}
    (folder / "night-rules/rules.yml").write_text(json.dumps(groups))
    engram = Engram(folder / "night", "--rules-directory", folder / "night-rules")
    try:
        now = int(time.time())
        engram.hour = hour = (now // 3600 - 11) * 3600
        times = range(now - 7200, now + 1, 60)
        parts = [
            series(
                {"__name__": "errors_ratio", "workload": name},
                [(at, share if at > now - 1200 else 0.002) for at in times],
            )
            for name, share in SHARES.items()
        ]
        for name, share in SHARES.items():
            recorded = [(at, share if at > now - 1200 else 0.002) for at in times[:-5]]
            parts.append(series({"__name__": "workload:errors:ratio", "workload": name}, recorded))
        # Hot for 30 minutes, for 3 minutes after a short pause, and later for only 5 minutes.
        hot = [*range(30), *range(33, 36), *range(120, 125)]
        heat = [(hour + 60 * minute, 90.0 if minute in hot else 20.0) for minute in range(-60, 200)]
        parts.append(series({"__name__": "heat", "room": "cellar"}, heat))
        alert = {"alertname": "RequestsFail", "alertstate": "firing", "severity": "critical", "workload": "basket"}
        parts.append(series({"__name__": "ALERTS", **alert}, [(hour + 60 * minute, 1.0) for minute in range(1, 20)]))
        parts.append(series({"__name__": "up", "job": "gone"}, [(now - 900, 1.0)]))
        assert send(engram.base, parts) == 204
        assert send(engram.base, [series({"__name__": "wordy", "text": "x" * 9000}, [(now, 1.0)])]) == 400
        wait_for(lambda: len(ask(engram, "query?query=ALERTS")["result"]) == 5, "five alerts")
        wait_for(lambda: "lastError" in json.dumps(ask(engram, "rules")), "a broken rule")
        yield engram
    finally:
        engram.stop()


def parameters(page):
    return dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(page.url).fragment))


def clock(seconds):
    """The pattern of a time in UTC, whose date is shown unless it is today."""
    return r"(\S+ )?" + time.strftime("%H:%M", time.gmtime(seconds))


def alert_page(night, open_page, workload, **options):
    labels = json.dumps({"severity": "critical", "workload": workload})
    return open_page(night.base + "/ui/alerts", {"rule": "RequestsFail", "labels": labels}, **options)


def test_what_is_wrong_stands_on_the_first_page_and_in_the_navigation(night, open_page):
    page = open_page(night.base)
    wrong = page.get_by_role("region", name="What is wrong")
    lines = wrong.get_by_role("listitem")
    expect(lines).to_have_count(4)
    wrong.get_by_role("button", name="3 more").click()
    expect(lines).to_contain_text(
        [
            "RequestsFail fires 2 times, among them: 35% of the requests to ratings fail",
            "The rule Broken cannot be evaluated",
            "Data of 1 series was refused",
            "Ours fires.",
            f"Hostile fires: {HOSTILE[0]}",
            "No samples of the job gone",
            "Chatty fires.",
        ]
    )
    marked = page.locator("nav a:has(.mark)")
    assert [text.split() for text in marked.all_inner_texts()] == [["Alerts", "5"], ["Tenants"]]
    lines.first.get_by_role("link").click()
    expect(page.locator("tbody tr")).to_have_count(2)


def test_marks_are_those_of_the_tenant(folder, open_page):
    engram = Engram(folder / "marks", "--auth-mode", "header")
    try:
        wordy = [series({"__name__": "wordy", "text": "x" * 9000}, [(time.time(), 1.0)])]
        assert send(engram.base, wordy, {"X-Scope-OrgID": "red"}) == 400
        page = open_page(engram.base + "/ui/cluster", {"tenant": "red"})
        page.locator("nav .mark").first.wait_for()
        page.locator(".tenant .menu").click()
        page.get_by_label("Another tenant").fill("blue")
        with page.expect_response(lambda answer: "discarded" in answer.url) as answer:
            page.keyboard.press("Enter")
        assert answer.value.request.headers["x-scope-orgid"] == "blue"
        assert page.locator("nav .mark").count() == 0
    finally:
        engram.stop()


def test_the_list_is_dense_and_its_filter_is_in_the_address(night, open_page):
    page = open_page(night.base + "/ui/alerts")
    rows = page.locator("tbody tr:not(.space)")
    expect(rows.nth(1)).to_contain_text("35% of the requests to ratings fail")
    assert rows.nth(1).locator("td.number").inner_text() == "35 %"
    assert rows.nth(19).bounding_box()["y"] + 29 <= 800
    page.get_by_role("button", name="firing 5").click()
    page.get_by_label("Find a rule").fill("requests")
    page.reload()
    expect(rows).to_have_count(2)
    rows.first.get_by_role("link").click()
    page.get_by_role("link", name="All alerts", exact=True).click()
    assert parameters(page) == {"find": "requests", "state": "firing"}
    phone = open_page(night.base + "/ui/alerts", width=390)
    phone.locator("tbody a").first.wait_for()
    for name in ("Alerts", "Tenants"):
        expect(phone.locator("nav a", has_text=name).locator(".mark")).to_be_in_viewport(ratio=1)
    # The table counts on these heights.
    heights = [one.locator("tbody tr").nth(1).bounding_box()["height"] for one in (page, phone)]
    assert heights == [29, 57]


def test_an_alert_has_a_page_with_its_line_and_what_is_behind_it(night, open_page):
    page = open_page(night.base + "/ui/alerts")
    page.get_by_role("link", name="requests to reviews").click()
    page.get_by_role("button", name="12 h").click()
    page = open_page(page.url)
    page.get_by_text("In front: reviews. Pale: 2 more.").wait_for()
    expect(page.get_by_role("region", name="Values")).to_contain_text("the threshold, 1 %. Shaded: when it fired.")
    expect(page.get_by_role("button", name="12 h")).to_have_attribute("aria-pressed", "true")
    assert "value 8 %" in page.locator("main").inner_text() and page.title() == "RequestsFail · Engram"
    link = page.get_by_role("region", name="Runbook").get_by_role("link")
    assert link.get_attribute("href") == "https://wiki.example/fail"
    expect(page.get_by_role("region", name="Delivery")).to_contain_text("Nobody is told")
    expect(page.get_by_role("region", name="History")).to_contain_text("it fired once")
    sources = page.get_by_role("region", name="What it reads").get_by_role("link")
    assert sources.all_inner_texts() == ["workload:errors:ratio", "errors_ratio"]
    sources.first.click()
    expect(page.locator("h1")).to_have_text("workload:errors:ratio")
    expect(page.get_by_role("region", name="History")).to_be_hidden()


def test_a_drag_over_the_graph_of_an_alert_says_what_changed(night, open_page):
    page = alert_page(night, open_page, "ratings")
    page.get_by_role("button", name="3 h").click()
    page.get_by_text("Drag over a bump").wait_for()
    box = page.get_by_role("img", name="Graph").bounding_box()
    page.mouse.move(box["x"] + 0.7 * box["width"], box["y"] + 100)
    page.mouse.down()
    page.mouse.move(box["x"] + 0.98 * box["width"], box["y"] + 100, steps=3)
    page.mouse.up()
    expect(page.locator(".changes .answer")).to_contain_text("ratings")
    dragged = parameters(page)["changed"]
    page.get_by_role("button", name="Zoom in").click()
    assert "{start},{end}".format(**parameters(page)) == dragged
    expect(page.locator(".changes")).to_be_hidden()


def test_an_alert_of_a_mesh_leads_to_its_workload(night, open_page):
    labels = json.dumps({"destination_workload": "ratings", "destination_workload_namespace": "shop"})
    page = open_page(night.base + "/ui/alerts", {"rule": "RequestsFail", "labels": labels})
    page.get_by_role("link", name="traces of ratings").click()
    assert "/ui/services#" in page.url and parameters(page) == {"workload": "ratings", "namespace": "shop"}


def test_an_alert_that_has_ended_has_its_history(night, open_page):
    page = alert_page(night, open_page, "basket", timezone_id="UTC")
    page.get_by_text("neither firing nor pending").wait_for()
    history = page.get_by_role("region", name="History")
    expect(history).to_contain_text("it fired once, for 20 min")
    expect(history.get_by_role("link")).to_have_text(re.compile(f"^{clock(night.hour)} – {clock(night.hour + 1200)}$"))
    history.get_by_role("link").click()
    assert int(parameters(page)["start"]) == night.hour - 1800


def test_a_limit_of_the_length_of_queries_shortens_the_history(folder, open_page):
    (folder / "limited-rules").mkdir()
    groups = {"groups": [{"name": "shop", "rules": [{"alert": "Past", "expr": "nothing"}]}]}
    (folder / "limited-rules/rules.yml").write_text(json.dumps(groups))
    engram = Engram(
        folder / "limited", "--rules-directory", folder / "limited-rules", "--limits-max-query-length", "7d"
    )
    try:
        fired = series({"__name__": "ALERTS", "alertname": "Past", "alertstate": "firing"}, [(time.time() - 7200, 1.0)])
        assert send(engram.base, [fired]) == 204
        history = open_page(engram.base + "/ui/alerts", {"rule": "Past"}).get_by_role("region", name="History")
        expect(history).to_contain_text(re.compile("In the last 7 days it fired once.*Earlier days.*exceeds the limit"))
    finally:
        engram.stop()


def test_an_impossible_range_gives_the_usual_one(night, open_page):
    for asked in ({"range": "99999999y"}, {"start": "1", "end": "9" * 30}):
        page = open_page(night.base + "/ui/alerts", {"rule": "Ours", **asked})
        expect(page.get_by_role("button", name="1 h", exact=True)).to_have_attribute("aria-pressed", "true")


def test_a_tab_in_the_background_loads_as_soon_as_it_is_looked_at(night, open_page):
    page = open_page(night.base + "/live")
    page.add_init_script("Object.defineProperty(document, 'hidden', {get: () => !window.isSeen})")
    page.goto(night.base + "/ui/alerts")
    page.locator(".alerts").wait_for(state="attached")
    assert page.locator("tbody a, nav .mark").count() == 0
    with page.expect_request("**/api/v1/discarded", timeout=10_000):
        page.evaluate("window.isSeen = true; document.dispatchEvent(new Event('visibilitychange'))")
    page.locator("tbody a").first.wait_for()


def test_our_runbook_is_in_the_executable(night, open_page):
    runbook = open_page(night.base + "/ui/alerts", {"rule": "Ours"}).get_by_role("region", name="Runbook")
    expect(runbook).to_contain_text("The log of the ingester says why its flushes fail. Do not delete its disk")
    expect(runbook.get_by_role("heading", name="EngramFlushesFail")).to_be_visible()
    expect(runbook).to_contain_text("(docs/operation/postgresql.md#roles)")


def test_hostile_alerts_stay_text(night, open_page):
    page = open_page(night.base + "/ui/alerts")
    page.get_by_role("link", name="Hostile").click()
    page.get_by_text("it fired once").wait_for()
    assert all(text in page.locator("main").inner_text() for text in HOSTILE)
    assert page.get_by_role("region", name="Runbook").get_by_role("link").count() == 0
    open_page(night.base + "/ui/alerts", {"rule": HOSTILE[0]}).get_by_text(f"There is no rule {HOSTILE[0]}").wait_for()


def test_an_expression_opens_its_rule_or_else_a_table(night, open_page):
    page = open_page(night.base + "/ui/alerts", {"expr": FAILS.replace(" ", "")})
    page.get_by_text("2 firing").wait_for()
    expect(page.get_by_role("region", name="History")).to_contain_text("it fired 3 times, some at the same time")
    other = open_page(night.base + "/ui/alerts", {"expr": "heat"})
    other.wait_for_url("**/ui/explore#*")
    expect(other.locator("textarea")).to_have_value("heat")


def test_a_rule_is_replayed_with_its_times(night, open_page):
    page = open_page(night.base + "/ui/alerts", {"rule": "Hot", "range": "2d"}, timezone_id="UTC")
    page.get_by_text("the threshold, 80.").wait_for()
    page.get_by_role("button", name="Replay 30 days").click()
    page.get_by_text("It would have fired once, for 31 min.").wait_for()
    page.get_by_role("link", name=re.compile(f"{clock(night.hour + 600)} – {clock(night.hour + 41 * 60)}")).wait_for()
    page.get_by_text("Evaluated every 1 min").wait_for()
    page.get_by_text("heat has samples only since the hour before").wait_for()
    page.get_by_role("link", name="Try it with changes").click()
    for pending, keep, answer in (
        ("2m", "", "It would have fired 3 times, for 32 min in all."),
        ("1h", "", "it was true, but never for long enough"),
        ("soon", "", "A duration is like"),
        ("", "1m", "It would have fired 3 times, for 41 min in all."),
    ):
        page.get_by_label("for", exact=True).fill(pending)
        page.get_by_label("keep_firing_for").fill(keep)
        page.keyboard.press("Enter")
        page.get_by_text(answer).wait_for()
    page.reload()
    page.get_by_text("for 41 min in all").wait_for()
    page.locator("textarea").fill("heat >")
    page.get_by_role("button", name="Replay 30 days").click()
    page.get_by_text("The rule cannot be replayed").wait_for()


def test_a_replay_can_be_cancelled_and_says_where_it_stops(night, open_page):
    page = open_page(night.base + "/ui/alerts", {"view": "try", "q": "many"})
    held = []
    page.route("**/query_range", lambda route: held.append(route))
    page.get_by_role("button", name="Replay 30 days").click()
    page.get_by_role("progressbar").wait_for()
    with page.expect_event("requestfailed"):
        page.get_by_role("button", name="Cancel").click()
    expect(page.get_by_role("progressbar")).to_be_hidden()
    assert len(held) == 1 and "replay" not in parameters(page)
    page.unroute("**/query_range")
    assert send(night.base, [series({"__name__": "many", "n": str(n)}, [(night.hour, 1.0)]) for n in range(501)]) == 204
    page.get_by_role("button", name="Replay 30 days").click()
    page.get_by_text(re.compile("The replay stopped at .* more than 500 series")).wait_for()


@pytest.mark.parametrize(("scheme", "width"), [("light", 1366), ("dark", 390)])
def test_the_pages_of_the_night_are_for_everybody(night, open_page, scheme, width):
    options = {"width": width, "color_scheme": scheme}
    trial = {"view": "try", "q": FAILS, "replay": "1"}
    for page, ready in (
        (open_page(night.base + "/ui/alerts", **options), "requests to ratings"),
        (alert_page(night, open_page, "ratings", **options), "In front: ratings"),
        (open_page(night.base + "/ui/alerts", trial, **options), "Evaluated every"),
    ):
        page.get_by_text(ready).wait_for()
        assert_is_for_everybody(page)


def test_the_navigation_leads_back_to_the_last_query(night, open_page):
    page = open_page(night.base + "/ui/explore", {"q": "errors_ratio", "range": "3h"})
    drawn(page, "3 series")
    page.locator("nav").get_by_role("link", name="Alerts").click()
    page.locator("tbody a").first.wait_for()
    page.locator("nav").get_by_role("link", name="Explore").click()
    drawn(page, "3 series")
    assert parameters(page) == {"q": "errors_ratio", "range": "3h"}


def test_the_notice_of_the_operator_is_on_every_page(folder, open_page):
    engram = Engram(folder / "notice", "--ui-notice", HOSTILE[0])
    try:
        for name in ("alerts", "cluster"):
            open_page(f"{engram.base}/ui/{name}").locator(".notice", has_text=HOSTILE[0]).wait_for()
    finally:
        engram.stop()
