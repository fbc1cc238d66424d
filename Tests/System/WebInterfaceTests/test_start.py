"""What a new user sees; these tests come first, before the server has any data."""

import shlex
import shutil
import subprocess
import time

import pytest
from remote_write import send, series
from servers import BUILD, Engram, environment, prometheus, wait_for

# The columns of the graph that have a line.
PAINTED = """() => {
    const canvas = document.querySelector(".start canvas.lines");
    if (!canvas?.width || !canvas.offsetWidth) return 0;
    const { data, width, height } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
    const columns = new Set();
    for (let index = 3; index < data.length; index += 4) if (data[index] > 0) columns.add((index >> 2) % width);
    return columns.size;
}"""


def test_a_fresh_server_shows_a_graph_that_moves(fresh, open_page):
    page = open_page(fresh.base, is_hurried=True)
    wait_for(lambda: page.evaluate(PAINTED) > 100, "a line")
    assert "ui/explore" in page.url
    assert "Engram runs" in page.locator(".start h1").inner_text()
    before = page.locator("#chart-summary").inner_text()
    wait_for(lambda: page.locator("#chart-summary").inner_text() != before, "new samples")


@pytest.mark.skipif(not shutil.which("prometheus"), reason="prometheus is not installed")
def test_the_offered_lines_bring_the_graph_of_a_prometheus(fresh, folder, open_page):
    page = open_page(fresh.base, is_hurried=True)
    lines = page.locator(".code pre").inner_text()
    assert f"{fresh.base}/api/v1/push" in lines
    program = prometheus(folder, lines)
    try:
        page.wait_for_url("**/explore#q=*", timeout=60_000)
        page.locator(".legend tbody tr").first.wait_for()
        assert "series arrived from job prometheus" in page.locator(".arrival").inner_text()
    finally:
        program.stop()


def test_a_refused_series_is_found_in_a_few_clicks(engram, open_page):
    import mesh

    names = {"__name__": "long_label", "path": "x" * 3000}
    assert mesh.send(engram.base, [mesh.series(names, [(time.time(), 1.0)])]) == 400
    page = open_page(engram.base)
    page.locator("nav").get_by_role("link", name="Tenants").click()
    entry = page.locator(".refusal", has_text="long_label")
    assert "2048" in entry.inner_text().replace(",", "") and "once" in entry.inner_text()
    entry.locator("summary").click()
    assert "source_labels: [__name__, path]" in entry.inner_text() and "long_label;" in entry.inner_text()
    page.get_by_label("Find a limit").fill("label_value_length")
    page.get_by_role("button", name="2,048").click()
    page.get_by_label("New value of max_label_value_length").fill("4000")
    page.get_by_label("Why").fill("long paths")
    page.get_by_role("button", name="Save").click()
    page.locator("p", has_text="long paths").wait_for()
    assert mesh.send(engram.base, [mesh.series(names, [(time.time(), 1.0)])]) == 204


def test_one_sample_is_enough_for_the_first_graph(folder, open_page):
    engram = Engram(folder / "one-sample")
    try:
        page = open_page(engram.base, is_hurried=True)
        page.get_by_text("Waiting for the first sample").wait_for()
        names = ("up", "alloc_bytes_total", "load")
        parts = [series({"__name__": name, "job": "node"}, [(time.time(), 1.0)]) for name in names]
        assert send(engram.base, parts) == 204
        page.get_by_text("Your first 3 series arrived from job node.").wait_for(timeout=60_000)
        page.locator(".legend tbody tr", has_text="node").wait_for()
    finally:
        engram.stop()


def test_a_limit_that_cannot_be_changed_here_has_a_command_that_works(engram, open_page):
    page = open_page(engram.base + "/ui/tenants")
    limits = page.get_by_role("region", name="Limits")
    page.get_by_label("Find a limit").fill("max_label_name_length")
    command = limits.locator("pre", has_text="max_label_name_length").inner_text()
    assert limits.locator("table button").count() == 0
    words = [BUILD / "engram", *shlex.split(command)[1:], "--data-directory", engram.folder / "data"]
    subprocess.run(words, check=True, env=environment())


@pytest.mark.skipif(not shutil.which("promtool"), reason="promtool is not installed")
def test_prometheus_takes_the_rule_for_a_long_label(engram, folder, open_page):
    assert send(engram.base, [series({"__name__": "wordy", "text": "x" * 9000}, [(time.time(), 1.0)])]) == 400
    entry = open_page(engram.base + "/ui/tenants").locator(".refusal", has_text="wordy")
    entry.locator("summary").click()
    rule = "".join(f"    {line}\n" for line in entry.locator("pre").inner_text().splitlines())
    (folder / "wordy.yml").write_text(f"remote_write:\n  - url: {engram.base}/api/v1/push\n{rule}")
    subprocess.run(["promtool", "check", "config", folder / "wordy.yml"], check=True)
