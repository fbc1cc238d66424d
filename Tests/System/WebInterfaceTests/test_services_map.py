"""The map of who calls whom."""

import itertools
import time

import traffic
from test_services import loaded, opened
from traffic import Flow

BOXES = """() => Object.fromEntries([...document.querySelectorAll(".map .box")].map((box) => {
    const { x, y, width, height } = box.querySelector("rect").getBoundingClientRect();
    return [box.querySelector("text").textContent, [x + scrollX, y + scrollY, width, height]];
}))"""


def boxes(page):
    """The boxes by their names; none may cover another or be too small to read."""
    found = page.evaluate(BOXES)
    for (x, y, width, height), (other_x, other_y, *_) in itertools.combinations(found.values(), 2):
        assert (abs(x - other_x) >= width or abs(y - other_y) >= height) and height > 30
    return found


def test_callers_are_at_the_left_and_failing_edges_have_numbers(meshes, open_page):
    page = opened(open_page, meshes, "incident", view="map")
    left = {name: box[0] for name, box in boxes(page).items()}
    assert left["gateway"] < left["reviews"] < left["ratings-v1"] == left["ratings-v2"] < left["store"]
    assert sorted(page.locator(".map .label:visible").all_text_contents()) == ["2.44 % fail", "40 % fail"]
    assert [page.locator(f".map .edge{kind}").count() for kind in ("", ".failing", ".tcp")] == [4, 2, 1]


def test_the_map_works_by_keyboard(meshes, open_page):
    page = opened(open_page, meshes, "incident", view="map")
    page.get_by_role("button", name="Arrange").focus()
    for key in ("Tab", "ArrowRight", "Enter"):
        page.keyboard.press(key)
    page.get_by_role("link", name="Open reviews").wait_for()
    assert set(boxes(page)) == {"gateway", "reviews", "ratings-v1", "ratings-v2"}
    assert "10/s (40 % fail)" in page.locator(".map .label:visible").all_text_contents()
    page.keyboard.press("Escape")
    assert len(boxes(page)) == 5
    page.keyboard.press("Enter")
    page.keyboard.press("Enter")
    page.get_by_role("heading", name="reviews").wait_for()


def test_a_refresh_moves_no_box_and_keeps_zoom_and_focus(meshes, open_page):
    flows = [Flow("web", name, 1, more={"pod": name}) for name in ("cart", "search")]
    traffic.write(meshes.base, flows, time.time(), "steady")
    parameters = {"tenant": "steady", "view": "map", "live": 1}
    page = loaded(open_page(meshes.base + "/ui/services", parameters, is_hurried=True))
    page.get_by_role("button", name="Zoom in").click()
    page.locator(".map a", has_text="search").focus()
    before = boxes(page)
    traffic.write(
        meshes.base,
        [Flow("web", "adverts", 900), Flow("cart", "web", 1), Flow("cart", "cart", 1)],
        time.time(),
        "steady",
    )
    page.locator(".map a", has_text="adverts").wait_for(timeout=60_000)
    assert {name: box for name, box in boxes(page).items() if name != "adverts"} == before
    assert page.evaluate("document.activeElement.ariaLabel").startswith("search")
    page.get_by_role("button", name="Arrange").click()
    assert boxes(page)["adverts"][1] < boxes(page)["search"][1]


def test_five_hundred_workloads_are_folded_and_each_can_be_reached(meshes, open_page):
    traffic.write(meshes.base, traffic.large_mesh(500), meshes.end, "large", interval=60)
    page = opened(open_page, meshes, "large", view="map")
    assert len(boxes(page)) == 26
    page.locator(".map a.failing", has_text="team-0").click()
    assert "work-7" in boxes(page) and len(boxes(page)) <= 20 + 16
    page.get_by_label("Find a workload").fill("work-499")
    page.locator(".map a", has_text="work-499").click()
    page.get_by_role("link", name="Open work-499").wait_for()
    page = opened(open_page, meshes, "large")
    assert page.locator(".traffic tbody tr").count() == 25
    page.get_by_role("button", name="Show more (476 left)").click()
    assert loaded(page).locator(".traffic tbody tr").count() == 50
