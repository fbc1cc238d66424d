"""Cardinality and Tenants: the bytes of metrics and tenants, and how long they are kept."""

import csv
import json
import shlex
import subprocess
import time
import urllib.request

import pytest
from everybody import assert_is_for_everybody
from remote_write import send, series
from servers import BUILD, Engram, environment

DAY = 86400
NOW = time.time()
SHOP = {"tenant": "shop"}


@pytest.fixture(scope="module")
def server(folder):
    overrides = folder / "bytes.yaml"
    overrides.write_text("apiAllowedLimits: [retention_rules]\n")
    arguments = ("--auth-mode", "header", "--limits-overrides-file", overrides)
    engram = Engram(folder / "bytes", *arguments, "--telemetry-self-monitoring-interval", "0")
    for tenant, pods in (("shop", 40), ("small", 2)):
        names = [{"__name__": "istio_requests_total", "pod": f"p{pod}"} for pod in range(pods)]
        parts = [series(one, [(NOW - 30 * DAY, 1.0), (NOW - 60, 2.0)]) for one in [*names, {"__name__": "load"}]]
        assert send(engram.base, parts, {"X-Scope-OrgID": tenant}) == 204
    urllib.request.urlopen(urllib.request.Request(engram.base + "/ingester/flush", method="POST"), timeout=60).close()
    yield engram
    engram.stop()


def test_bytes_of_metrics_add_up_to_the_tenant(server, open_page):
    page = open_page(server.base + "/ui/cardinality", SHOP)
    page.get_by_role("link", name="Bytes").click()
    metrics = page.get_by_role("table", name="Metrics by bytes")
    metrics.get_by_text("load").wait_for()
    assert metrics.locator("td.mono").all_inner_texts() == ["istio_requests_total", "load"]
    page.get_by_text("All series for ever").wait_for()
    saved = {}
    for kind in ("metric", "tenant"):
        with page.expect_download() as download:
            page.get_by_role("button", name=f"Save the {kind}s as CSV").click()
        rows = csv.DictReader(download.value.path().read_text().splitlines())
        saved[kind] = {row[kind]: int(row["bytes"]) for row in rows}
    assert list(saved["tenant"]) == ["shop", "small"]
    assert sum(saved["metric"].values()) == saved["tenant"]["shop"]
    assert_is_for_everybody(page)
    page.get_by_label("Month (UTC)").fill("2001-02")
    page.get_by_role("heading", name="No blocks").wait_for()


def test_the_advice_keeps_sums_longer_and_its_change_is_pending(server, open_page):
    page = open_page(server.base + "/ui/cardinality", {**SHOP, "metric": "istio_requests_total", "drop": "pod"})
    page.get_by_role("button", name="Show the rule").wait_for()
    page.get_by_role("button", name="Keep it for two weeks").click()
    page.get_by_text("It would remove 40 samples").wait_for()
    rule, command = page.locator(".card pre").all_inner_texts()
    assert "record: sum:istio_requests_total:rate5m" in rule
    words = shlex.split(command)
    assert json.loads(words[-1]) == {
        "retention_rules": [{"selector": '{__name__="istio_requests_total"}', "period": "14d"}]
    }
    store = ["--data-directory", server.folder / "data"]
    subprocess.run([BUILD / "engram", *words[1:], *store], check=True, capture_output=True, env=environment())

    open_page(server.base + "/ui/tenants", SHOP).get_by_text("A change of the retention hides samples now").wait_for()
    page = open_page(server.base + "/ui/cardinality", {**SHOP, "view": "bytes"})
    kept = page.get_by_role("region", name="Retention")
    kept.get_by_text("A change of the retention hides samples now").wait_for()
    assert kept.get_by_role("listitem").all_inner_texts() == [
        '{__name__="istio_requests_total"} for 14d',
        "All other series for ever",
        "All series for ever",
    ]
