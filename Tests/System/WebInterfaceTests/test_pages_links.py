"""Links that lead into the web interface from elsewhere."""

import http.server
import json
import shutil
import threading

import pytest
from servers import Engram, free_port, nginx, wait_for

RULES = """groups:
  - name: always
    interval: 1s
    rules:
      - {alert: AlwaysFires, expr: 'vector(1 + 1)  >  1'}
"""


class Webhook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.alerts += json.loads(self.rfile.read(int(self.headers["Content-Length"])))["alerts"]
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_):
        pass


def test_the_link_of_an_alert_opens_it_without_any_setting(folder, open_page):
    rules = folder / "link-rules"
    rules.mkdir()
    (rules / "always.yml").write_text(RULES)
    hook = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Webhook)
    hook.alerts = []
    threading.Thread(target=hook.serve_forever, daemon=True).start()
    url = f"http://127.0.0.1:{hook.server_port}"
    # The link has the port of the setting, so that cannot be 0.
    engram = Engram(folder / "link", "--rules-directory", rules, "--rules-webhooks", url, port=free_port())
    try:
        link = wait_for(lambda: hook.alerts, "an alert")[0]["generatorURL"]
        assert link.startswith(engram.base + "/")
        open_page(link).get_by_role("heading", name="AlwaysFires").wait_for()
        # No rule has this expression.
        page = open_page(engram.base + "/graph?g0.expr=vector(7007)&g0.tab=1")
        page.locator("main td", has_text="007").wait_for()
        assert "/ui/explore#" in page.url
    finally:
        engram.stop()
        hook.shutdown()


@pytest.mark.skipif(not shutil.which("nginx"), reason="nginx is not installed")
def test_routes_and_the_addresses_of_prometheus_keep_the_path_of_a_proxy(fresh, folder, open_page):
    program, base = nginx(folder / "links-proxy", fresh.base)
    try:
        page = open_page(base + "/live")
        for path, target in (("/query?g0.expr=up", "explore"), ("/prometheus/rules", "alerts")):
            page.goto(base + path)
            assert page.url.startswith(f"{base}/ui/{target}")
        page.goto(base + "/routes")
        links = page.get_by_role("link").evaluate_all("(links) => links.map((link) => link.href)")
        assert base + "/ready" in links and all(link.startswith(base + "/") for link in links)
    finally:
        program.stop()
