"""One browser and one server for all tests; some tests start a server of their own."""

import os
import pathlib
import time
import urllib.parse

import goals
import mesh
import pytest
import traffic
from playwright.sync_api import sync_playwright
from servers import CHROMIUM, Engram, trace_server

# Pictures of every test, for people who want to look; none by default.
PICTURES = os.environ.get("PICTURES")
# Shortens the pauses between the refreshes of a page, for tests that wait for the next one.
HURRY = """{
    const later = window.setTimeout;
    window.setTimeout = (action, delay, ...rest) => later(action, delay >= 2000 ? delay / 5 : delay, ...rest);
}"""
# The tests share servers, and those of the start need one without data. Files of other topics run last.
TOPICS = ["start", "explore", "alerts", "pages", "access", "times", "servers", "services", "objectives"]


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items):
    """Orders the tests by topic, which is the word after `test_` in the name of their file."""
    ranks = {topic: rank for rank, topic in enumerate(TOPICS)}
    items.sort(key=lambda item: ranks.get(item.path.stem.split("_")[1], len(ranks)))


@pytest.fixture(scope="session")
def browser():
    with sync_playwright() as playwright:
        yield playwright.chromium.launch(executable_path=CHROMIUM, args=["--no-sandbox"])


@pytest.fixture(scope="session")
def traces():
    server = trace_server()
    yield server
    server.shutdown()


@pytest.fixture(scope="session")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("web")


@pytest.fixture(scope="session")
def fresh(folder, traces):
    """A server that has just been started for the first time."""
    address = f"http://127.0.0.1:{traces.server_port}/trace/{{trace_id}}"
    overrides = folder / "overrides.yaml"
    overrides.write_text("apiAllowedLimits: [max_label_value_length]\n")
    server = Engram(folder / "fresh", "--ui-trace-link", address, "--limits-overrides-file", overrides)
    yield server
    server.stop()


@pytest.fixture(scope="session")
def engram(fresh):
    """The same server, with an hour of data."""
    fresh.end = int(time.time())
    mesh.write(fresh.base, fresh.end)
    return fresh


@pytest.fixture(scope="session")
def meshes(folder, traces):
    """A server with a tenant for each mesh; `incident` has a failure that goes on."""
    link = f"http://127.0.0.1:{traces.server_port}/trace/{{trace_id}}"
    engram = Engram(folder / "services", "--auth-mode", "header", "--ui-trace-link", link)
    engram.end = int(time.time())
    last_week = [traffic.Flow("reviews", "ratings-v2", 7, milliseconds=8, more={"pod": "last-week"})]
    traffic.write(engram.base, last_week, engram.end - traffic.WEEK + 1800, "incident", 5400, 60)
    traffic.write(engram.base, traffic.INCIDENT, engram.end, "incident", 3600)
    yield engram
    engram.stop()


@pytest.fixture
def open_page(browser, request):
    """Opens pages; at the end nothing may have failed in any of them."""
    if not browser.is_connected():
        pytest.exit("Chromium has crashed in the last test, so the remaining tests did not run.", returncode=1)
    contexts, problems = [], []

    def open_one(url, parameters=None, width=1100, is_hurried=False, **options):
        context = browser.new_context(viewport={"width": width, "height": 800}, **options)
        context.set_default_timeout(20_000)
        if is_hurried:
            context.add_init_script(HURRY)
        contexts.append(context)
        page = context.new_page()
        page.on("pageerror", lambda error: problems.append(f"error: {error}"))
        page.on(
            "console",
            lambda one: one.type == "error" and "Failed to load" not in one.text and problems.append(one.text),
        )
        page.on("dialog", lambda one: problems.append(f"dialog: {one.message}"))
        page.problems = problems
        page.goto(url + (f"#{urllib.parse.urlencode(parameters, True)}" if parameters else ""))
        return page

    yield open_one
    for number, context in enumerate(contexts):
        for page in context.pages:
            if PICTURES:
                pathlib.Path(PICTURES).mkdir(exist_ok=True)
                page.screenshot(path=f"{PICTURES}/{request.node.name}-{number}.png")
            assert page.evaluate("window.hacked") is None
        context.close()
    assert problems == []


def pytest_terminal_summary(terminalreporter):
    for line in goals.MEASURED:
        terminalreporter.write_line(line)
