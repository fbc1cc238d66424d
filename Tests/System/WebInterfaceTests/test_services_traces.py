"""Traces without exemplars, from a real Jaeger."""

import json
import shutil
import socket
import subprocess
import time
import urllib.request

import pytest
import traffic
from servers import ROOT, Engram, answers, free_port, wait_for
from test_services import opened, table
from traffic import Flow

# Jaeger listens on all interfaces unless each of its ports is named.
PORTS = [
    "query.http-server.host-port",
    "collector.zipkin.host-port",
    "collector.grpc-server.host-port",
    "query.grpc-server.host-port",
    "admin.http.host-port",
    "collector.http-server.host-port",
    "http-server.host-port",
    *(f"processor.{name}.server-host-port" for name in ("jaeger-binary", "jaeger-compact", "zipkin-compact")),
]


def chain(number, end, milliseconds, is_failed=False):
    """A trace in Zipkin's form, in which `web` calls `cart`, and that calls `pay` for four fifths of its time."""
    for depth, (name, share) in enumerate([("web", 1), ("cart", 1), ("pay", 0.8)]):
        yield {
            "traceId": f"{number:016x}",
            "id": f"{depth + 1:016x}",
            **({"parentId": f"{depth:016x}"} if depth else {}),
            "name": "get",
            "kind": "SERVER",
            "timestamp": (end - 200 + number) * 10**6,
            "duration": int(milliseconds * share * 1000),
            "localEndpoint": {"serviceName": f"{name}.shop"},
            "tags": {"team": "shop", **({"error": "true"} if is_failed else {})},
        }


@pytest.fixture(scope="module")
def traced(folder):
    program = shutil.which("jaeger-all-in-one") or shutil.which(
        ROOT / ".build-tools/jaeger-all-in-one/bin/jaeger-all-in-one"
    )
    if not program:
        pytest.skip("jaeger-all-in-one is not installed")
    port, end = free_port(len(PORTS)), int(time.time())
    flags = [f"--{name}=127.0.0.1:{port + number}" for number, name in enumerate(PORTS)]
    command, base = [program, *flags, f"--reporter.grpc.host-port=127.0.0.1:{port + 2}"], f"http://127.0.0.1:{port}"
    with (
        socket.create_server(("127.0.0.1", 0)) as silent,
        subprocess.Popen(command, env={"JAEGER_DISABLED": "true"}, stderr=subprocess.DEVNULL) as jaeger,
    ):
        try:
            wait_for(lambda: answers(base + "/api/services"), "Jaeger")
            # The slowest trace is not among the latest twenty.
            spans = [
                span for number in range(1, 60) for span in chain(number, end, 900 if number == 3 else 10, number == 59)
            ]
            request = urllib.request.Request(
                f"http://127.0.0.1:{port + 1}/api/v2/spans",
                json.dumps(spans).encode(),
                {"Content-Type": "application/json"},
            )
            urllib.request.urlopen(request).close()
            wait_for(
                lambda: (
                    urllib.request.urlopen(base + "/api/traces?service=cart.shop").read().count(b'"operationName"')
                    == len(spans)
                ),
                "the spans",
            )
            urls = (
                f"shop={base}?tag=team:shop,other={base}?tag=team:other,slow=http://127.0.0.1:{silent.getsockname()[1]}"
            )
            engram = Engram(
                folder / "traced",
                "--auth-mode=header",
                f"--ui-jaeger-urls={urls}",
                f"--ui-trace-link={base}/trace/{{trace_id}}",
            )
            engram.end = end
            yield engram
            engram.stop()
        finally:
            jaeger.kill()


def cart(open_page, engram, tenant):
    traffic.write(engram.base, [Flow("web", "cart", 3), Flow("web", "cart", 1, "500")], engram.end, tenant)
    return opened(open_page, engram, tenant, workload="cart", namespace="shop")


def test_each_trace_names_its_cause(traced, open_page):
    rows = cart(open_page, traced, "shop").get_by_role("table", name="Traces").locator("tr")
    assert "pay.shop failed first" in rows.first.inner_text()
    assert rows.nth(1).locator("td").all_inner_texts()[1:3] == ["pay.shop took 80 %", "900 ms"]
    assert rows.nth(1).get_by_role("link").get_attribute("href").endswith("/trace/0000000000000003")


@pytest.mark.parametrize(("tenant", "text"), [("other", "Jaeger has no traces"), ("none", "With ui.jaegerURLs")])
def test_a_tenant_sees_only_the_traces_that_it_was_given(traced, open_page, tenant, text):
    cart(open_page, traced, tenant).locator(".traces").get_by_text(text).wait_for()


def test_a_silent_jaeger_holds_up_nothing_else(traced, open_page):
    page = cart(open_page, traced, "slow")
    assert table(page, "Caller") == [("web", "4/s", "75 %")] and page.get_by_text("Searching…").is_visible()
    page.get_by_text("Jaeger cannot be searched").wait_for()
