"""How quick the pages are, and that they keep no memory."""

import time

import mesh
from goals import within
from test_explore import TOTAL, drawn
from test_pages import opened


def test_the_first_content_appears_soon_after_that_of_an_empty_page(engram, open_page):
    page = opened(open_page, engram.base, "explore")

    def first_content(path):
        page.goto("about:blank")
        page.goto(engram.base + path)
        paint = "() => performance.getEntriesByName('first-contentful-paint')[0]?.startTime"
        return page.wait_for_function(paint).json_value()

    within(100, lambda: first_content("/ui/explore") - first_content("/live"))


def test_the_first_graph_is_there_soon(engram, open_page):
    page = opened(open_page, engram.base, "explore")

    def first_graph():
        page.goto("about:blank")
        page.goto(f"{engram.base}/ui/explore#q=gauge_with_gap")
        shown = """() => document.querySelector(".result:not(.stale) #status")?.textContent.includes("series in")
            && performance.now()"""
        return page.wait_for_function(shown).json_value()

    within(300, first_graph)


def test_moving_over_a_thousand_lines_keeps_sixty_frames_a_second(engram, open_page):
    page = open_page(engram.base + "/ui/explore")
    page.evaluate("""async () => {
        const script = document.querySelector('script[type="module"]').src;
        const { createChart } = await import(script.replace("main.js", "chart/chart.js"));
        const [lines, count] = [1000, 11000];
        const values = new Float64Array(lines * count).map((_, index) => index / count + Math.sin(index / 300));
        const summaries = Array.from({ length: lines }, (_, highest) => ({ highest, lowest: 0 }));
        const frame = { start: 0, step: 1, count, values, labels: summaries.map(() => ({})), summaries };
        const chart = createChart({});
        document.querySelector("main").replaceChildren(chart.element);
        const name = () => "a";
        chart.draw({ frame, unit: "", isRate: false, isLog: false, name, colour: () => 0 });
        // The chart draws some lines in each frame, and is complete when it asks for no further frame.
        const nextFrame = window.requestAnimationFrame;
        let quietFrames = 0;
        window.requestAnimationFrame = (action) => (quietFrames = 0, nextFrame(action));
        while (quietFrames++ < 3) await new Promise(nextFrame);
        window.requestAnimationFrame = nextFrame;
    }""")
    frames = """async () => {
        const element = document.querySelector("main .chart");
        const times = [];
        for (let x = 100; x < 700; x += 15) {
            const begun = performance.now();
            element.dispatchEvent(new PointerEvent("pointermove", { clientX: x, clientY: 300, bubbles: true }));
            await new Promise(requestAnimationFrame);
            await new Promise(requestAnimationFrame);
            times.push((performance.now() - begun) / 2);
        }
        return times.sort((a, b) => a - b)[Math.floor(times.length * 0.95)];
    }"""
    within(20, lambda: page.evaluate(frames))


def test_five_thousand_series_hardly_block_the_page(engram, open_page):
    mesh.write_wide(engram.base, time.time())
    page = open_page(engram.base + "/ui/explore")
    page.evaluate("""() => {
        new PerformanceObserver((list) => {
            for (const entry of list.getEntries()) window.longest = Math.max(window.longest, entry.duration);
        }).observe({ type: "longtask" });
    }""")

    def longest():
        page.evaluate("window.longest = 0")
        page.locator("textarea").fill("wide")
        page.get_by_role("button", name="Run").click()
        drawn(page, "5,000 series")
        page.get_by_label("Filter series").fill("4999")
        page.locator(".legend tbody tr").nth(1).wait_for(state="detached")
        assert page.locator(".legend tbody tr").count() == 1
        page.get_by_label("Filter series").fill("")
        page.locator(".legend tbody tr").nth(1).wait_for()
        page.locator("textarea").fill("vector(1)")
        page.get_by_role("button", name="Run").click()
        drawn(page, "1 series")
        return page.evaluate("window.longest")

    within(150, longest)


def test_each_key_is_coloured_at_once_and_completed_soon(engram, open_page):
    page = opened(open_page, engram.base, "explore")
    page.locator("textarea").fill(TOTAL + " + ")
    # The names of metrics are asked for once.
    page.locator("textarea").press("i")
    page.get_by_role("option").first.wait_for()
    page.keyboard.press("Backspace")
    key = """async (isCompletion) => {
        const field = document.querySelector("textarea");
        field.focus();
        const begun = performance.now();
        document.execCommand("insertText", false, "i");
        const isColoured = document.querySelector(".editor pre").textContent.trim() === field.value.trim();
        while (isCompletion && !document.querySelector("[role=option]")) await new Promise(requestAnimationFrame);
        const time = performance.now() - begun;
        document.execCommand("delete");
        // This closes the list.
        field.blur();
        return isColoured ? time : Infinity;
    }"""
    within(16, lambda: page.evaluate(key, False))
    within(100, lambda: page.evaluate(key, True))


def test_a_hundred_refreshes_leave_no_memory_behind(engram, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": TOTAL})
    drawn(page)
    session = page.context.new_cdp_session(page)
    session.send("HeapProfiler.enable")

    def memory_after(refreshes):
        for _ in range(refreshes):
            with page.expect_response("**/query_range"):
                page.get_by_role("button", name="Run").click()
            drawn(page)
        session.send("HeapProfiler.collectGarbage")
        return session.send("Runtime.getHeapUsage")["usedSize"]

    first = memory_after(10)
    assert memory_after(90) < 1.1 * first
