"""What changed, below the graph of Explore."""

import pytest
from remote_write import send, series
from test_explore import drawn

QUERY = "sum(queue_length)"


@pytest.fixture(scope="module")
def end(engram):
    """The end of an hour in whose second half one of three queues is long."""
    times = range(engram.end - 3600, engram.end + 1, 30)
    parts = [
        series(
            {"__name__": "queue_length", "queue": name},
            [(time, 50 if name == "mail" and time > engram.end - 1800 else 5) for time in times],
        )
        for name in ("mail", "print", "search")
    ]
    assert send(engram.base, parts) == 204
    return engram.end


def test_a_drag_zooms_and_says_what_changed_and_back_undoes_both(engram, end, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": QUERY, "start": end - 3600, "end": end})
    drawn(page)
    box = page.get_by_role("img", name="Graph").bounding_box()
    page.mouse.move(box["x"] + 0.53 * box["width"], box["y"] + 100)
    page.mouse.down()
    page.mouse.move(box["x"] + 0.9 * box["width"], box["y"] + 100, steps=4)
    page.mouse.up()
    answer = page.locator(".changes .answer", has_text="mail: 100 % of the rise")
    answer.wait_for()
    assert "changes=1" in page.url and answer.bounding_box()["y"] < 800
    page.go_back()
    answer.wait_for(state="hidden")
    page.go_forward()
    page.reload()
    answer.wait_for()


def test_a_button_says_what_changed_in_a_fixed_range(engram, end, open_page):
    page = open_page(engram.base + "/ui/explore", {"q": QUERY, "start": end - 1770, "end": end})
    button = page.get_by_role("button", name="What changed?")
    button.press("Enter")
    page.locator(".changes .answer", has_text="mail").wait_for()
    page.keyboard.press("Enter")
    page.locator(".changes").wait_for(state="hidden")
    assert "changes" not in page.url and button.evaluate("(button) => button === document.activeElement")
    page.get_by_role("img", name="Graph").press("-")
    assert "changes" not in page.url
    page.locator(".range .menu").click()
    page.get_by_role("button", name="Last hour").click()
    button.wait_for(state="hidden")
