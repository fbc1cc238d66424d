"""A cluster of real processes, and a server with many rules."""

import os
import pathlib
import re
import signal
import subprocess
import time

import pytest
from goals import within
from remote_write import send, series
from servers import BUILD, ROOT, Engram, environment, free_port, wait_for

POSTGRES = list(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb"))


class Cluster:
    """The cluster of `scripts/cluster`, with one distributor and one querier."""

    MEMBERS = ["distributor-1", "ingester-1", "ingester-2", "ingester-3", "querier-1"]

    def __init__(self, folder):
        self.folder = folder
        # Its ports are up to 122 above the first one.
        self.port = free_port(123)
        self.base = f"http://127.0.0.1:{self.port + 30}"
        self.distributor = f"http://127.0.0.1:{self.port + 10}"

    def run(self, *words):
        ports = {"ENGRAM_CLUSTER_DIR": str(self.folder), "ENGRAM_CLUSTER_PORT_BASE": str(self.port)}
        subprocess.run(
            [ROOT / "scripts/cluster", *words],
            check=True,
            timeout=300,
            env=environment() | ports | {"ENGRAM_BIN_DIR": str(BUILD)},
        )

    def kill(self, name):
        os.kill(int((self.folder / f"{name}.pid").read_text().split()[0]), signal.SIGKILL)


@pytest.fixture(scope="module")
def cluster(folder):
    if not POSTGRES:
        pytest.skip("PostgreSQL is not installed")
    cluster = Cluster(folder / "cluster")
    try:
        cluster.run("start", *cluster.MEMBERS)
        yield cluster
    finally:
        cluster.run("clean")


def test_a_querier_lists_tenants_that_have_no_blocks_yet(cluster, open_page):
    now = time.time()
    samples = [series({"__name__": "up", "n": str(number)}, [(now, 1.0)]) for number in range(7)]
    # The first writes may come before the distributor has connections.
    headers = {"X-Scope-OrgID": "new-team"}
    wait_for(lambda: send(cluster.distributor, samples, headers) == 204, "a stored sample")
    page = open_page(cluster.base + "/ui/tenants")
    row = page.locator("tbody tr", has_text="new-team")
    # All three ingesters have a copy of each series.
    row.get_by_text("7", exact=True).wait_for()
    assert page.get_by_role("dialog").count() == 0
    row.get_by_role("button").click()
    page.get_by_text("max_query_length", exact=True).wait_for()
    assert "tenant=new-team" in page.url


def test_a_killed_ingester_is_named_first_until_it_is_back(cluster, open_page):
    page = open_page(cluster.base + "/ui/cluster", is_hurried=True)
    sentence = page.locator("h1")
    sentence.get_by_text("This querier sees no problem. 3 ingesters in 3 zones").wait_for()
    cluster.kill("ingester-2")
    sentence.get_by_text("ingester-2").wait_for(timeout=15_000)
    cluster.run("start", "ingester-2")
    sentence.get_by_text("This querier sees no problem. 3 ingesters in 3 zones").wait_for(timeout=60_000)


def rules(folder):
    """10,000 rules: one of them raises an alert, and one cannot be evaluated."""
    folder.mkdir()
    lines = ["groups:", "- name: first", "  interval: 1s", "  rules:"]
    lines += ["  - {alert: Burning, expr: vector(1), labels: {pod: p}}"]
    lines += ["  - {alert: Broken, expr: '-{__name__=~\"process_.+\"}'}"]
    for group in range(100):
        lines += [f"- name: group-{group}", "  interval: 1h", "  rules:"]
        lines += [f"  - {{alert: Alert{100 * group + n}, expr: up < -{n}}}" for n in range(2 if group == 0 else 0, 100)]
    (folder / "rules.yml").write_text("\n".join(lines) + "\n")


def test_ten_thousand_rules_are_listed_and_filtered_at_once(folder, open_page):
    rules(folder / "rules")
    engram = Engram(folder / "with-rules", "--rules-directory", folder / "rules")
    try:
        page = open_page(engram.base + "/ui/alerts")
        rows = page.locator("tbody tr:not(.space)")
        page.get_by_text("firing 1", exact=True).wait_for()
        page.get_by_text("broken 1", exact=True).wait_for()
        assert "Broken" in rows.nth(0).inner_text() and "Burning" in rows.nth(1).inner_text()
        assert rows.count() < 100

        def listing():
            page.goto("about:blank")
            page.goto(engram.base + "/ui/alerts")
            listed = "() => document.querySelector('tbody a') && performance.now()"
            return page.wait_for_function(listed).json_value()

        within(1000, listing)
        key = """async (letter) => {
            const field = document.querySelector("input[type=search]");
            field.focus();
            const begun = performance.now();
            document.execCommand("insertText", false, letter);
            await new Promise(requestAnimationFrame);
            return performance.now() - begun;
        }"""

        def slowest_key():
            page.get_by_label("Find a rule").fill("")
            return max(page.evaluate(key, letter) for letter in "alert9999")

        within(50, slowest_key)
        assert page.get_by_label("Find a rule").input_value() == "alert9999"
        assert rows.count() == 1 and "Alert9999" in rows.inner_text()
    finally:
        engram.stop()


def test_alerts_that_are_not_delivered_are_named_and_can_be_read_on_a_phone(folder, open_page):
    summary = "34.66% of the requests to shop/{{ $labels.workload }} fail"
    lines = ["groups:", "- name: mesh", "  interval: 1s", "  rules:"]
    for name, wait in (("ratings-v2", "0s"), ("reviews-v3", "10m")):
        lines += ["  - alert: IstioRequestsFail", f"    for: {wait}", f"    annotations: {{summary: '{summary}'}}"]
        lines += [f"    expr: label_replace(vector(1), 'workload', '{name}', '', '')"]
    (folder / "mesh-rules").mkdir()
    (folder / "mesh-rules/rules.yml").write_text("\n".join(lines) + "\n")
    alertmanager = f"http://127.0.0.1:{free_port()}"
    options = ["--rules-directory", folder / "mesh-rules", "--rules-alertmanagers", alertmanager]
    engram = Engram(folder / "undelivered", *options)
    try:
        sentence = f"Alerts are not delivered to the Alertmanager {alertmanager}"
        open_page(engram.base + "/ui/cluster").locator("h1", has_text=sentence).wait_for()
        page = open_page(engram.base + "/ui/alerts")
        page.get_by_text(sentence).wait_for()
        page.get_by_text("This tenant: an Alertmanager has taken no alerts since").wait_for()
        page.locator("tbody tr", has_text=re.compile(r"fires in \d min")).get_by_role("link").click()
        page.get_by_text("It fires after 10 min").wait_for()
        phone = open_page(engram.base + "/ui/alerts", width=390)
        row = phone.locator("tbody tr", has_text="shop/ratings-v2")
        assert row.get_by_text("IstioRequestsFail").evaluate("(name) => name.scrollWidth <= name.clientWidth")
        assert row.locator("td.metric small").bounding_box()["width"] > 320
    finally:
        engram.stop()
