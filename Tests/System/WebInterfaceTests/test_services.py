"""Services: each request counts once, and the cause of a failure is near."""

import json
import re
import subprocess
import time
import urllib.parse
import urllib.request

import mesh
import pytest
import traffic
from everybody import assert_is_for_everybody
from remote_write import send, series
from servers import BUILD, Engram, wait_for
from test_explore import drawn
from test_explore_histograms import native
from traffic import FAILED, SLOW, WEEK, Flow


def loaded(page, warning=""):
    page.locator(".services:not([aria-busy]):not(.stale) h1").wait_for()
    message = page.locator(".services > .message")
    assert warning in message.inner_text() and message.is_visible() == bool(warning), message.inner_text()
    return page


def opened(open_page, meshes, tenant, now=None, width=1280, scheme="light", warning="", **parameters):
    """Services at the time of the last samples, so that a slow machine sees the same numbers."""
    now = now or meshes.end
    address = {"tenant": tenant, "start": now - 300, "end": now, **parameters}
    return loaded(open_page(meshes.base + "/ui/services", address, width, color_scheme=scheme), warning)


def table(page, name, columns=("requests", "success")):
    """The name and some numbers of each row."""
    rows = page.get_by_role("table", name=name, exact=True).locator("tbody tr").all()
    return [
        (
            row.locator("th").inner_text().split("\n")[0],
            *(row.locator(f".{one}").inner_text().split("\n")[0] for one in columns),
        )
        for row in rows
    ]


def grpc(status):
    return {"grpc_response_status": status}


def unlisted(name):
    return {"destination_service_name": name}


COUNTS = {
    "both proxies report": ([Flow("web", "cart", 8)], [("cart", "8/s", "100 %")]),
    "requests never arrive": (
        [Flow("web", "cart", 8), Flow("web", "?cart.example", 2, "503", "UH", "S")],
        [("cart.example", "2/s", "80 %"), ("cart", "8/s", "100 %")],
    ),
    "retries": ([Flow("web", "cart", 8), Flow("web", "cart", 3, "503", seen_by="D")], [("cart", "8/s", "100 %")]),
    "a caller has no proxy": (
        [Flow("web", "cart", 6), Flow("?", "cart", 2, "500", seen_by="D")],
        [("cart", "8/s", "75 %")],
    ),
    "a waypoint": (
        [Flow("batch", "cart", 2, "503", seen_by="W"), Flow("web", "cart", 6, seen_by="SW")],
        [("cart", "8/s", "75 %")],
    ),
    "gRPC": (
        [
            Flow("web", "cart", 5, more=grpc("0")),
            Flow("web", "cart", 2, more=grpc("13")),
            Flow("web", "cart", 1, more=grpc("3")),
        ],
        [("cart", "8/s", "75 %")],
    ),
    "client errors and no response": (
        [Flow("web", "cart", 6, "429"), Flow("web", "cart", 2, "0", "DC")],
        [("cart", "8/s", "75 %")],
    ),
    "namesakes": (
        [Flow("web", "cart", 3), Flow("web", "test/cart", 1, "500"), Flow("west/shop/web", "west/shop/cart", 5)],
        [("cart", "1/s", "0 %"), ("cart", "5/s", "100 %"), ("cart", "3/s", "100 %")],
    ),
    "an unknown cluster": (
        [Flow("web", "cart", 3), Flow("batch", "unknown/shop/cart", 5)],
        [("cart", "8/s", "100 %")],
    ),
    "unlisted hosts": (
        [
            Flow("web", "?a.example", 1, seen_by="S", more=unlisted("PassthroughCluster")),
            Flow("web", "?b.example", 2, seen_by="S", more=unlisted("PassthroughCluster")),
            Flow("web", "?c.example", 4, "502", seen_by="S", more=unlisted("BlackHoleCluster")),
        ],
        [("BlackHoleCluster", "4/s", "0 %"), ("PassthroughCluster", "3/s", "100 %")],
    ),
    "TCP": ([Flow("web", "store", 512, metric="istio_tcp_sent_bytes_total")], [("store", "512 B/s", "–")]),
    "no traffic": ([Flow("web", "cart", 0)], [("cart", "–", "–")]),
}


@pytest.mark.parametrize("case", COUNTS)
def test_each_request_counts_once(meshes, open_page, case):
    flows, expected = COUNTS[case]
    tenant = case.replace(" ", "-")
    traffic.write(meshes.base, flows, meshes.end, tenant)
    page = opened(open_page, meshes, tenant)
    assert [row for row in table(page, "Workload") if row[0] not in ("web", "batch")] == expected


def connections(flags, rate):
    return Flow("web", "?store.example", rate, flags=flags, seen_by="S", metric="istio_tcp_connections_opened_total")


HEADLINES = {
    "a caller is not blamed": (
        [Flow("batch", "cart", 2, "503"), Flow("web", "cart", 6)],
        "25 % of the requests to cart failed in this range.",
    ),
    "a host with workloads": (
        [Flow("web", "cart", 9), Flow("web", "?cart.example", 1, "503", "UH", "S")],
        "10 % of the requests to cart.example reached no workload in this range.",
    ),
    "a wrong policy": (
        [Flow("web", "cart", 2, "403"), Flow("web", "search", 9)],
        "100 % of the requests to cart got client errors in this range.",
    ),
    "equal names": (
        [Flow("web", "cart", 2), Flow("web", "test/cart", 2, "500")],
        "100 % of the requests to cart in test failed in this range.",
    ),
    "a database is away": (
        [connections("UF,URX", 2), Flow("web", "cart", 1)],
        "100 % of the connections to store.example failed in this range.",
    ),
    "no reporter": (
        [Flow("web", "cart", 2, "500", seen_by="D", more={"reporter": ""})],
        "100 % of the requests to cart failed in this range.",
    ),
}


@pytest.mark.parametrize("case", HEADLINES)
def test_the_headline_names_the_worst(meshes, open_page, case):
    flows, expected = HEADLINES[case]
    tenant = case.replace(" ", "-")
    traffic.write(meshes.base, flows, meshes.end, tenant)
    warning = "lack the label reporter" if case == "no reporter" else ""
    assert opened(open_page, meshes, tenant, warning=warning).locator("h1").inner_text() == expected


def test_a_workload_whose_pods_are_gone_stays_and_knows_its_host(meshes, open_page):
    now = time.time()
    traffic.write(meshes.base, [Flow("web", "cart", 5)], now - 900, "gone")
    page = loaded(open_page(meshes.base + "/ui/services", {"tenant": "gone"}))
    assert page.locator("h1").inner_text().startswith("There are no samples since")
    # The caller has a new pod too. Its old pod would still report the counter of the earlier requests.
    refused = Flow("web", "?cart.example", 5, "503", "UH", "S", more={"pod": "new"})
    traffic.write(meshes.base, [refused], now, "gone")
    page.reload()
    loaded(page).locator("tr", has_text="no more samples").get_by_role("link", name="cart", exact=True).click()
    page.get_by_text("before they reached a workload with 503 UH").get_by_role("link").click()
    page.get_by_text("The host belongs to cart.").wait_for()


def test_a_busy_counter_that_is_behind_its_pod_has_a_warning(meshes, open_page):
    traffic.write(meshes.base, [Flow("web", "cart", 8)], meshes.end, "behind")
    traffic.write(meshes.base, [Flow("web", "cart", 2, "500")], meshes.end - 240, "behind", 660)
    opened(open_page, meshes, "behind", warning="Some busy series stop while other series of their target continue.")
    traffic.write(meshes.base, [Flow("web", "cart", 2, "500")], meshes.end, "behind")
    assert table(opened(open_page, meshes, "behind"), "Workload")[0] == ("cart", "10/s", "80 %")


def test_a_fixed_range_counts_all_of_its_time_and_none_of_the_future(meshes, open_page):
    flows = [Flow("web", "cart", 3), Flow("web", "cart", 6, "500", since=9000, until=7200)]
    traffic.write(meshes.base, flows, meshes.end, "past", 4 * 3600, 60)
    page = opened(open_page, meshes, "past", start=meshes.end - 3 * 3600)
    assert table(page, "Workload")[0] == ("cart", "4/s", "75 %")
    incident = page.get_by_role("table", name="Incidents").locator("tbody tr")
    assert incident.locator("td").all_inner_texts()[1:] == ["30 min", "cart shop", "10,800 failed (66.7 %)", "500"]
    assert page.locator("tbody .health-strip .failing").first.is_visible()
    incident.get_by_role("link").click()
    page.get_by_text("66.7 % of its requests failed from").wait_for()
    assert time.strftime("start=%FT%TZ", time.gmtime(meshes.end - 9450)) in urllib.parse.unquote(page.url)
    page = opened(open_page, meshes, "past", start=meshes.end - 3 * 3600, end=meshes.end + 5 * 86_400)
    assert "of the requests to cart failed" in page.locator("h1").inner_text()
    page = loaded(
        open_page(
            meshes.base + "/ui/services", {"tenant": "past", "workload": "cart", "namespace": "shop", "range": "1y"}
        )
    )
    assert page.locator("#summary-failures").text_content() == "1 line, highest failed, 20 %"


def test_a_quantile_beyond_the_last_bucket_is_only_a_bound(meshes, open_page):
    traffic.write(meshes.base, [Flow("web", "cart", 1, milliseconds=1e7)], meshes.end, "beyond")
    assert table(opened(open_page, meshes, "beyond"), "Workload", ["p99"])[0] == ("cart", "> 1 h")


def test_the_first_visit_asks_for_a_tenant_and_then_shows_its_services(meshes, open_page):
    page = open_page(meshes.base + "/ui/start")
    page.get_by_label("Tenant", exact=True).fill("incident")
    page.keyboard.press("Enter")
    page.wait_for_url("**/services#tenant=incident")


def test_the_query_behind_each_number_gives_that_number(meshes, open_page):
    flows = [
        Flow("web", "cart", 6, milliseconds=40),
        Flow("web", "cart", 2, "500", milliseconds=40),
        Flow("web", "cart", 9, "503", seen_by="D", milliseconds=4000, more={"destination_cluster": "west"}),
        Flow("batch", "west/shop/cart", 1, milliseconds=400),
    ]
    traffic.write(meshes.base, flows, meshes.end, "queries")
    page = opened(open_page, meshes, "queries")
    row = page.locator("tbody tr", has_text="shop · east").first
    shown = {name: row.locator(f".{name} a") for name in ("requests", "success", "p99")}
    assert [link.inner_text() for link in shown.values()] == ["8/s", "75 %", "49.8 ms"]
    for address, value in zip(
        [link.get_attribute("href") for link in shown.values()], ["8/s", "75 %", "49.75 ms"], strict=True
    ):
        page.goto(f"{meshes.base}/ui/{address}")
        drawn(page, "1 series")
        page.locator(".legend .last", has_text=value).wait_for()
    page = opened(open_page, meshes, "queries", workload="cart", namespace="shop", cluster="west")
    assert table(page, "Caller") == [("batch", "1/s", "100 %")]


def test_three_clicks_lead_from_the_first_page_to_the_cause_and_a_trace(meshes, open_page):
    page = open_page(meshes.base + "/ui/start", {"tenant": "incident", "start": meshes.end - 300, "end": meshes.end})
    assert (
        loaded(page).locator("h1").inner_text().startswith("40 % of the requests to ratings-v2 failed in this range.")
    )
    assert [row[0] for row in table(page, "Workload")] == ["ratings-v2", "reviews", "gateway", "ratings-v1", "store"]
    page.locator("h1 a").click()
    cause = (
        "40 % of its requests failed in this range with 503 UF (service unavailable: the connection to the destination"
    )
    page.get_by_text(cause).wait_for()
    with page.context.expect_page() as trace:
        page.locator(".traces").get_by_role("row", name="Failed").get_by_role("link").click()
    trace.value.wait_for_url(f"**/trace/{FAILED}")


def test_a_row_has_small_graphs_and_the_numbers_of_a_week_before(meshes, open_page):
    row = opened(open_page, meshes, "incident").locator("tbody tr").first
    assert row.locator("td small").all_inner_texts() == [
        f"was {text}" for text in ("7/s", "100 %", "0 %", "7.5 ms", "9.95 ms")
    ]
    assert (
        all("L" in path.get_attribute("d") for path in row.locator("path").all()) and row.locator("path").count() == 3
    )
    assert table(opened(open_page, meshes, "incident", meshes.end - WEEK), "Workload")[0] == (
        "ratings-v2",
        "7/s",
        "100 %",
    )
    page = opened(open_page, meshes, "incident", meshes.end - 86_400)
    assert "No " in page.locator("h1").inner_text() and page.locator("tbody tr").count() == 0


def test_the_table_is_sorted_and_searched_in_the_address(meshes, open_page):
    page = opened(open_page, meshes, "incident")
    page.get_by_role("button", name="p50").click()
    page.get_by_label("Find a workload").press_sequentially("SHOP rat")
    page.reload()
    assert table(loaded(page), "Workload", ["p50"]) == [("ratings-v2", "1.25 s"), ("ratings-v1", "7.5 ms")]


def test_the_page_of_a_workload_has_its_neighbours_versions_and_searches(meshes, open_page):
    page = opened(open_page, meshes, "incident", workload="reviews", namespace="shop")
    assert "40 % of its calls to ratings-v2 failed with 503 UF" in page.locator(".workload-heading").inner_text()
    assert table(page, "Caller") == [("gateway", "41/s", "97.6 %")]
    assert table(page, "Callee") == [("ratings-v2", "10/s", "60 %"), ("ratings-v1", "30/s", "100 %")]
    page.get_by_text("No exemplars").wait_for()
    address = urllib.parse.urlsplit(page.get_by_role("link", name="failed ↗").get_attribute("href"))
    search = dict(urllib.parse.parse_qsl(address.query))
    assert (address.path, search["service"], search["end"]) == ("/search", "reviews.shop", f"{meshes.end}000000")
    assert json.loads(search["tags"]) == {"error": "true"}
    assert "minDuration=100ms" in page.get_by_role("link", name="slower than p99").get_attribute("href")
    page.get_by_role("table", name="Callee").get_by_role("link", name="ratings-v2").click()
    page.get_by_role("heading", name="ratings-v2").wait_for()
    assert table(loaded(page), "Version", ["success", "p99"]) == [("v2", "60 %", "2.48 s"), ("v1", "100 %", "9.95 ms")]
    assert SLOW in page.get_by_role("row", name="Slowest").first.get_by_role("link").get_attribute("href")
    assert page.get_by_role("img", name="Heatmap").is_visible()
    for address in [link.get_attribute("href") for link in page.get_by_role("link", name="Query of").all()]:
        page.goto(f"{meshes.base}/ui/{address}")
        page.locator(".result:not(.stale) .chart").first.wait_for()


def test_a_workload_shows_its_alerts_and_the_failures_of_its_service(folder, open_page):
    rules = folder / "mesh-rules" / "anonymous" / "mesh.yml"
    rules.parent.mkdir(parents=True)
    rule = {
        "alert": "NoPods",
        "expr": 'sum by (destination_service, destination_workload) (istio_requests_total{response_flags="UH"})',
    }
    other = {
        "alert": "Elsewhere",
        "expr": "vector(1)",
        "labels": {"destination_workload": "cart", "destination_workload_namespace": "test"},
    }
    rules.write_text(json.dumps({"groups": [{"name": "mesh", "interval": "1s", "rules": [rule, other]}]}))
    engram = Engram(folder / "mesh-alerts", "--rules-directory", folder / "mesh-rules")
    try:
        flows = [Flow("web", "cart", 8, milliseconds=8), Flow("web", "?cart.example", 2, "503", "UH", "S")]
        traffic.write(engram.base, flows, time.time(), has_sizes=True)
        parameters = {"workload": "cart", "namespace": "shop", "live": 1}
        page = open_page(engram.base + "/ui/services", parameters, is_hurried=True)
        page.get_by_role("link", name="NoPods").wait_for(timeout=60_000)
        assert page.get_by_role("list", name="Alerts").get_by_role("link").count() == 1
        assert "before they reached a workload with 503 UH" in page.locator(".workload-heading").inner_text()
        page.get_by_role("heading", name="Response size").wait_for()
        assert "set ui.traceLink" in loaded(page).locator(".traces").inner_text()
    finally:
        engram.stop()


def test_pods_with_different_buckets_are_added_up(meshes, open_page):
    flow = Flow("web", "cart", 8, seen_by="S", milliseconds=8)
    traffic.write(meshes.base, [flow], meshes.end, "buckets")
    names = {**next(flow.label_sets()), "__name__": traffic.DURATION + "_bucket", "pod": "other"}
    parts = [series({**names, "le": le}, [(meshes.end - 60, 0), (meshes.end, 2400)]) for le in ("4", "+Inf")]
    assert send(meshes.base, parts, {"X-Scope-OrgID": "buckets"}) == 204
    assert table(opened(open_page, meshes, "buckets"), "Workload", ["p50", "p99"])[0] == ("cart", "4 ms", "9.9 ms")


def test_recordings_are_enough(meshes, open_page):
    times = range(meshes.end - 600, meshes.end + 1, 60)
    flows = [Flow("web", "cart", 3, seen_by="D"), Flow("web", "cart", 1, "500", seen_by="D")]
    parts = [
        series(
            {**next(flow.label_sets()), "__name__": "workload:istio_requests:rate5m"},
            [(one, flow.rate) for one in times],
        )
        for flow in flows
    ]
    bucket = {"__name__": f"workload:{traffic.DURATION}_bucket:rate5m", "destination_workload": "cart"}
    parts += [
        series({**bucket, "destination_workload_namespace": "shop", "le": le}, [(one, 4) for one in times])
        for le in ("10", "+Inf")
    ]
    assert send(meshes.base, parts, {"X-Scope-OrgID": "recorded"}) == 204
    page = opened(open_page, meshes, "recorded")
    assert table(page, "Workload", ["requests", "success", "p50"])[0] == ("cart", "4/s", "75 %", "5 ms")
    assert "seen by receivers" in page.locator(".footnote").inner_text()


def rising(names, rate, end):
    return series(names, [(end - 900 + second, rate * second) for second in range(0, 901, 30)])


def test_the_kinds_of_opentelemetry_are_offered_and_never_added(meshes, open_page):
    def spans(kind, status, rate, name="pay"):
        names = {"service_name": "cart", "span_kind": f"SPAN_KIND_{kind}", "status_code": f"STATUS_CODE_{status}"}
        return rising({"__name__": "traces_span_metrics_calls_total", "span_name": name, **names}, rate, meshes.end)

    def graph(metric, rate):
        return rising(
            {"__name__": f"traces_service_graph_request_{metric}", "client": "user", "server": "cart"}, rate, meshes.end
        )

    bucket = {
        "__name__": "traces_span_metrics_duration_seconds_bucket",
        "service_name": "cart",
        "span_kind": "SPAN_KIND_SERVER",
    }
    parts = [spans("SERVER", "UNSET", 3, "GET /"), spans("CONSUMER", "ERROR", 1), spans("CLIENT", "ERROR", 9)]
    parts += [
        rising({"__name__": "calls_total", "service_name": "old", "span_kind": "SPAN_KIND_SERVER"}, 1, meshes.end)
    ]
    parts += [rising({**bucket, "le": le}, 4, meshes.end) for le in ("0.2", "+Inf")]
    parts += [
        graph("total", 5),
        graph("failed_total", 1),
        native("http.server.request.duration", meshes.end, {"job": "shop/cart"}),
    ]
    assert send(meshes.base, parts, {"X-Scope-OrgID": "telemetry"}) == 204
    page = opened(open_page, meshes, "telemetry")
    assert table(page, "Workload", ["requests", "success", "p50"]) == [("cart", "4/s", "75 %", "100 ms")]
    assert "From spans" in page.locator(".footnote").inner_text() and page.get_by_role("tab", name="Map").is_hidden()
    page.locator("tbody").get_by_role("link", name="cart").click()
    page.get_by_role("heading", name="Operations").wait_for()
    assert table(loaded(page), "Operation") == [("pay", "1/s", "0 %"), ("GET /", "3/s", "100 %")]
    page.get_by_role("link", name="All services").click()
    page.get_by_role("combobox", name="Metrics").select_option("Spans: calls_total")
    loaded(page, "no failure can be seen")
    page.get_by_role("combobox", name="Metrics").select_option("HTTP servers")
    assert table(loaded(page), "Workload", ["requests", "success", "p50"]) == [("cart", "0.0667/s", "100 %", "2 s")]
    page.get_by_role("combobox", name="Metrics").select_option("Service graph")
    assert table(loaded(page), "Workload") == [("cart", "5/s", "80 %")]
    page.get_by_role("tab", name="Map").click()
    page.get_by_role("link", name=re.compile(r"^user;.*calls cart \(20 % fail\)")).wait_for()


def test_a_tenant_without_requests_begins_with_explore(meshes, open_page):
    page = loaded(open_page(meshes.base + "/ui/start", {"tenant": "incident"}))
    assert page.get_by_role("link", name="Services", exact=True).is_visible()
    page.goto(meshes.base + "/ui/start#tenant=empty")
    page.wait_for_url("**/explore#tenant=empty")
    assert page.get_by_role("link", name="Services", exact=True).is_hidden()
    assert "ratings" not in page.locator("body").inner_text()


def test_services_are_offered_and_say_why_if_the_metrics_cannot_be_listed(meshes, open_page):
    page = open_page(meshes.base + "/live")
    page.route(re.compile("/api/v1/services"), lambda route: route.fulfill(status=503, json={"error": "no ingester"}))
    page.goto(meshes.base + "/ui/start#tenant=incident")
    page.locator("nav").get_by_role("link", name="Services").click()
    page.locator(".services > .message", has_text="no ingester").wait_for()


def test_names_stay_text_in_pages_and_queries(meshes, open_page):
    names = [*mesh.HOSTILE[::2], mesh.HIDDEN, 'a.*|"\\{}', "__proto__"]
    traffic.write(
        meshes.base, [Flow(name, name + "2", 1, "500", milliseconds=8) for name in names], meshes.end, "hostile"
    )
    page = opened(open_page, meshes, "hostile")
    assert [row[1] for row in table(page, "Workload", ["p50"])] == ["7.5 ms"] * 10
    assert "\u202e" not in page.locator("main").inner_text()
    for name in names:
        page = opened(open_page, meshes, "hostile", workload=name + "2", namespace="shop")
        assert [row[1:] for row in table(page, "Caller", ["requests", "p50"])] == [("1/s", "7.5 ms")]
    page.get_by_role("link", name="On the map").click()
    page.get_by_role("link", name="Whole map").click()
    assert page.locator(".map a").count() == 10


def test_a_refused_query_is_said(meshes, open_page):
    page = opened(open_page, meshes, "incident", workload="ratings-v2", namespace="shop")
    page.route("**/api/v1/query_range", lambda route: route.fulfill(status=422, json={"error": "too many samples"}))
    page.reload()
    page.get_by_role("alert").get_by_text("too many samples").wait_for()
    assert table(page, "Workload")[0] == ("ratings-v2", "10/s", "60 %")


@pytest.mark.parametrize("view", [{}, {"view": "map"}, {"workload": "ratings-v2", "namespace": "shop"}], ids=str)
def test_services_are_for_everybody(meshes, open_page, view):
    changed = f"failures,{meshes.end - 600},{meshes.end}"
    for scheme, width in (("light", 1280), ("dark", 390)):
        page = opened(open_page, meshes, "incident", width=width, scheme=scheme, changed=changed, **view)
        page.get_by_text("Comparing…").first.wait_for(state="detached")
        assert_is_for_everybody(page)


def test_the_bad_pod_of_a_rollout_is_named_with_its_restarts(meshes, open_page):
    def pod(name, code):
        return Flow("web", "cart", 4, code, seen_by="D", more={"pod": name, "node": "node-" + name[-1]})

    traffic.write(meshes.base, [pod("cart-old-1", "200"), pod("cart-old-2", "200")], meshes.end, "pods", 3600)
    traffic.write(meshes.base, [pod("cart-new-3", "500")], meshes.end, "pods", 600)
    names = {"namespace": "shop", "pod": "cart-new-3", "container": "app"}
    rates = {"kube_pod_container_status_restarts_total": 1 / 300, "container_cpu_usage_seconds_total": 2}
    parts = [rising({**names, "__name__": name}, rate, meshes.end) for name, rate in rates.items()]
    assert send(meshes.base, parts, {"X-Scope-OrgID": "pods"}) == 204
    page = opened(open_page, meshes, "pods", workload="cart", namespace="shop", start=meshes.end - 1800)
    assert "The pod cart-new-3 on node-3 has 100 %" in page.locator(".workload-heading").inner_text()
    assert table(page, "Pod", ["success", "restarts", "cpu"])[0] == ("cart-new-3", "0 %", "3", "1")
    assert page.get_by_text("the last one was cart-new").is_visible()
    page.get_by_role("button", name="What changed? Failures").click()
    page.locator(".changes .answer", has_text="cart-new-3").wait_for()


def test_one_limit_brings_alerts_and_keeps_the_counts_beyond_the_retention(folder, open_page):
    end = int(time.time()) // 3600 * 3600 - 3 * 86_400
    flows = [Flow("web", "cart", 3, milliseconds=8), Flow("web", "cart", 6, "500", since=9000, until=7200)]
    engram = Engram(folder / "recorded")

    def get(path, data=None):
        with urllib.request.urlopen(f"{engram.base}/prometheus/api/v1/{path}", data) as answer:
            return answer.read().decode()

    try:
        traffic.write(engram.base, flows, end, None, 8 * 3600, 60)
        engram.stop()
        engram = Engram(
            folder / "recorded", "--limits-record-services=true", "--limits-max-sample-age=1d", port=engram.port
        )
        names = ['"requests"', '"request_seconds_bucket"']
        wait_for(lambda: all(name in get("query?query=engram:recorded:rounds") for name in names), "a round")
        assert get("rules").count('"name":"Istio') == 4
        get("admin/tsdb/delete_series", b'match[]={pod!=""}')
        assert "cart" not in get(f"query?query=istio_requests_total&time={end}")
        page = open_page(engram.base + "/ui/services", {"start": end - 3 * 3600, "end": end})
        # The selector names no metric, so it may also have removed traffic that has no recording.
        loaded(page, "A deletion may have removed samples")
        assert table(page, "Workload", ["requests", "success", "p50"])[0] == ("cart", "4/s", "75 %", "7.5 ms")
    finally:
        engram.stop()


def test_deleted_counts_are_recorded_again_beside_samples_of_1970(tmp_path):
    start = int(time.time()) // 3600 * 3600 - 3 * 86_400
    labels = {"__name__": "istio_requests_total", "reporter": "source", "destination_workload": "cart"}
    lines = [
        {"metric": labels | {"pod": pod}, "values": [0, 7], "timestamps": [1000 * (at + 60), 1000 * (at + 120)]}
        for pod, at in (("old", 0), ("new", start))
    ]
    source = tmp_path / "past.jsonl"
    source.write_text("".join(json.dumps(line) + "\n" for line in lines))
    subprocess.run([BUILD / "engram", "import", source, "--data-directory", tmp_path / "data"], check=True)
    engram = Engram(tmp_path, "--limits-record-services=true", "--compactor-interval=1s")

    def get(path, data=None):
        with urllib.request.urlopen(f"{engram.base}/prometheus/api/v1/{path}", data) as answer:
            return answer.read().decode()

    def is_recorded():
        return '"7"' in get("query?query=sum(sum_over_time(engram:recorded:requests[4d]))")

    try:
        wait_for(lambda: is_recorded() and "requests" in get("query?query=engram:recorded:rounds"), "a round")
        get("admin/tsdb/delete_series", b"match[]=engram:recorded:requests")
        assert "until the recordings" in get(f"services?start={start - 86_400}&end={start + 86_400}")
        wait_for(lambda: "deleted samples" in engram.log(), "the deletion")
        # A start begins a round at once.
        engram.stop()
        engram.start()
        wait_for(is_recorded, "the second recording")
    finally:
        engram.stop()
