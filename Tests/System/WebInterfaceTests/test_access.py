"""Tenants, access tokens and proxies; each test starts a server of its own."""

import shutil
import subprocess
import time

import pytest
from remote_write import send, series
from servers import BUILD, Engram, answers, environment, nginx
from test_explore import drawn


def test_nothing_of_one_tenant_is_shown_to_another(folder, open_page):
    engram = Engram(folder / "tenants", "--auth-mode", "header")
    try:
        now = time.time()
        for tenant in ("red", "blue"):
            samples = [series({"__name__": f"only_{tenant}", "colour": tenant}, [(now - 60, 1.0), (now, 2.0)])]
            assert send(engram.base, samples, {"X-Scope-OrgID": tenant}) == 204
        page = open_page(engram.base + "/ui/metrics")
        page.get_by_role("textbox", name="Tenant").fill("red")
        page.keyboard.press("Enter")
        page.get_by_role("link", name="only_red").wait_for()
        for number in range(10):
            tenant = ("blue", "red")[number % 2]
            page.locator(".tenant .menu").click()
            if number == 0:
                page.get_by_label("Another tenant").fill(tenant)
                page.keyboard.press("Enter")
            else:
                page.locator(".panel").get_by_role("button", name=tenant, exact=True).click()
        page.get_by_role("link", name="only_red").wait_for()
        assert "blue" not in page.locator("main").inner_text()
        page.locator("nav").get_by_role("link", name="Explore").click()
        page.locator("textarea").press_sequentially("only_")
        page.get_by_role("option").first.wait_for()
        assert "blue" not in page.locator("main").inner_text()
        assert "tenant=red" in page.url
    finally:
        engram.stop()


def test_a_server_without_tenants_says_which_ones_it_ignores(folder, open_page):
    engram = Engram(folder / "ignored")
    try:
        assert send(engram.base, [series({"__name__": "up"}, [(time.time(), 1.0)])], {"X-Scope-OrgID": "red"}) == 204
        notice = open_page(engram.base + "/ui/metrics").locator(".notice", has_text="red")
        notice.wait_for()
        assert "auth.mode: header" in notice.inner_text()
    finally:
        engram.stop()


def test_pages_about_all_tenants_ask_for_none(folder, open_page):
    engram = Engram(folder / "all-tenants", "--auth-mode", "header")
    try:
        assert send(engram.base, [series({"__name__": "up"}, [(time.time(), 1.0)])], {"X-Scope-OrgID": "red"}) == 204
        page = open_page(engram.base + "/live")
        # The number of alerts in the header is that of a tenant.
        with page.expect_response(lambda answer: "/api/v1/rules" in answer.url) as alerts:
            page.goto(engram.base + "/ui/cluster")
        assert alerts.value.status == 401
        page.get_by_text("All is well").wait_for()
        page.locator("nav").get_by_role("link", name="Tenants").click()
        red = page.get_by_role("button", name="red")
        red.wait_for()
        assert page.get_by_role("dialog").count() == 0
        red.click()
        page.get_by_text("Nothing was refused").wait_for()
        page.locator("nav").get_by_role("link", name="Metrics").click()
        page.get_by_role("link", name="up", exact=True).wait_for()
    finally:
        engram.stop()


@pytest.mark.skipif(not shutil.which("nginx"), reason="nginx is not installed")
def test_a_proxy_with_basic_authentication_chooses_the_tenant(folder, open_page):
    engram = Engram(folder / "basic", "--auth-mode", "header")
    users = folder / "basic" / "users"
    users.write_text("red:{PLAIN}secret\nblue:{PLAIN}other\n")
    # As in docs/operation/access.md.
    check = f"auth_basic Engram; auth_basic_user_file {users}; proxy_set_header X-Scope-OrgID $remote_user;"
    program, base = nginx(folder / "basic-proxy", engram.base, check)
    try:
        now = time.time()
        for tenant in ("red", "blue"):
            sample = [series({"__name__": f"only_{tenant}"}, [(now - 60, 1.0), (now, 2.0)])]
            assert send(engram.base, sample, {"X-Scope-OrgID": tenant}) == 204
        assert not answers(base + "/ui/metrics"), "without a password"
        # The browser asks for these itself, and keeps them.
        page = open_page(base + "/ui/metrics", http_credentials={"username": "red", "password": "secret"})
        page.get_by_role("link", name="only_red").click()
        drawn(page, "1 series")
        assert page.locator(".tenant").inner_text().split() == ["Tenant", "red"]
        # The link of a colleague who has another tenant.
        page.goto("about:blank")
        page.goto(base + "/ui/metrics#tenant=blue")
        page.get_by_role("link", name="only_red").wait_for()
        assert page.locator(".tenant").inner_text().split() == ["Tenant", "red"]
        assert "only_blue" not in page.locator("main").inner_text()
        for name in ("Cardinality", "Tenants", "Cluster", "Queries"):
            page.locator("nav").get_by_role("link", name=name).click()
            page.locator("main td").first.wait_for()
        assert page.get_by_role("dialog").count() == 0
        engram.stop()
        page.get_by_role("alert").get_by_text("the answer has status 502").wait_for()
    finally:
        program.stop()
        engram.stop()


def tokens(data, *words):
    """What `engram tokens` prints."""
    data.mkdir(exist_ok=True)
    command = [BUILD / "engram", "tokens", *words, "--data-directory", data / "data"]
    return subprocess.run(command, capture_output=True, text=True, check=True, env=environment()).stdout.strip()


def test_a_token_for_all_tenants_shows_the_largest_one_or_asks(folder, open_page):
    data = folder / "operators"
    operator = tokens(data, "create", "--all-tenants", "--scope", "admin,read,write")
    reader = tokens(data, "create", "--all-tenants", "--scope", "read")
    # Its own metrics belong to a tenant, too.
    engram = Engram(data, "--auth-mode", "token", "--telemetry-self-monitoring-interval", "0")
    try:
        for tenant, number in (("blue", 1), ("red", 2)):
            parts = [series({"__name__": tenant, "n": str(one)}, [(time.time(), 1.0)]) for one in range(number)]
            headers = {"X-Scope-OrgID": tenant, "Authorization": f"Bearer {operator}"}
            assert send(engram.base, parts, headers) == 204
        for token in (operator, reader):
            page = open_page(engram.base + "/ui/metrics")
            page.get_by_label("Access token").fill(token)
            page.keyboard.press("Enter")
            if token == reader:
                page.get_by_label("Tenant", exact=True).fill("red")
                page.keyboard.press("Enter")
            page.get_by_role("link", name="red", exact=True).wait_for()
            assert page.locator(".tenant").inner_text().split() == ["Tenant", "red"]
    finally:
        engram.stop()


def test_a_token_that_may_not_look_is_told_so(folder, open_page):
    data = folder / "scopes"
    admin = tokens(data, "create", "--all-tenants", "--scope", "admin")
    reader = tokens(data, "create", "--tenant", "red", "--scope", "read")
    engram = Engram(data, "--auth-mode", "token")
    try:
        page = open_page(engram.base + "/ui/cluster")
        field = page.get_by_label("Access token")
        field.fill(admin)
        page.keyboard.press("Enter")
        for _ in range(2):
            page.get_by_text("This token lacks the scope read.").wait_for()
            page.reload()
        field.press("Escape")
        page.locator("main").get_by_role("button", name="Sign in").click()
        field.fill(reader)
        page.keyboard.press("Enter")
        page.get_by_text("This page cannot tell whether all is well.").wait_for()
        page.get_by_text("the ingesters. That needs a token for all tenants with the scope admin.").wait_for()
    finally:
        engram.stop()


def test_a_token_is_asked_for_and_kept_in_the_tab(folder, open_page):
    data = folder / "tokens"
    first, second = (tokens(data, "create", "--tenant", "red", "--scope", "read") for _ in range(2))
    engram = Engram(data, "--auth-mode", "token")
    try:
        page = open_page(engram.base + "/ui/metrics", is_hurried=True)
        answers = []
        page.on("response", lambda answer: answers.append(answer))
        field = page.get_by_label("Access token")
        field.fill("wrong")
        page.keyboard.press("Enter")
        page.get_by_role("dialog").get_by_text("token").last.wait_for()
        field.fill(first)
        page.keyboard.press("Enter")
        page.get_by_text("0 metrics").wait_for()
        assert page.locator(".tenant").inner_text().split() == ["Tenant", "red"]
        tokens(data, "revoke", first.split("_")[1])
        page.locator("nav").get_by_role("link", name="Tenants").click()
        field.fill(second, timeout=60_000)
        page.keyboard.press("Enter")
        page.locator("main td").first.wait_for()
        assert not any(first in answer.url or second in answer.url for answer in answers)
        kept = page.evaluate("JSON.stringify({ ...localStorage })")
        assert first not in kept and second not in kept and second not in (data / "log").read_text()
    finally:
        engram.stop()


@pytest.mark.skipif(not shutil.which("nginx"), reason="nginx is not installed")
def test_all_pages_work_below_a_path_of_a_proxy(engram, folder, open_page):
    program, base = nginx(folder, engram.base)
    try:
        page = open_page(base + "/")
        others = []
        page.on("request", lambda request: request.url.startswith((base, "data:")) or others.append(request.url))
        for name in ("Metrics", "Cardinality", "Tenants", "Cluster", "Queries"):
            page.locator("nav").get_by_role("link", name=name).click()
            page.locator("main td").first.wait_for()
        page.goto(base + "/graph?g0.expr=istio_requests_total")
        drawn(page)
        assert others == []
    finally:
        program.stop()
