"""Reads raw samples, and compares them."""

from commands import expect

from .client import LIVE_TENANT, api
from .layout import PROMETHEUS, addresses

# Labels, seconds, and the value in hexadecimal, which is exact and makes NaN equal to itself.
Sample = tuple[frozenset[tuple[str, str]], float, str]
# All series except those that Engram's rules write.
SCRAPED = '{job!="", __name__!~"ALERTS.*|.*:.*"}'


def read(address: str, tenant: str, selector: str, start: int, end: int) -> set[Sample]:
    """The samples from `start` up to but excluding `end`, both in seconds."""
    # The range is a second longer, because only Prometheus 2 includes the start of a range.
    result = api(address, "query", tenant, query=f"{selector}[{end - start + 1}s]", time=end)["result"]
    samples: set[Sample] = set()
    for series in result:
        labels = frozenset(series["metric"].items())
        samples.update((labels, time, float(value).hex()) for time, value in series["values"] if start <= time < end)
    return samples


def verify(expected: set[Sample], tenant: str, selector: str, start: int, end: int) -> int:
    """Requires each querier to return exactly the expected samples, and returns their number."""
    expect(expected, f"{tenant} wrote no samples from {start} to {end}")
    for querier in addresses("querier"):
        found = read(querier, tenant, selector, start, end)
        missing, extra = list(expected - found), list(found - expected)
        expect(
            not missing and not extra,
            f"{querier}, tenant {tenant}, from {start} to {end}: "
            f"{len(missing)} samples are missing {missing[:2]}, and {len(extra)} are unexpected {extra[:2]}",
        )
    return len(expected)


def verify_scraped(start: int) -> int:
    """Compares one minute with Prometheus' own storage."""
    selection = (LIVE_TENANT, SCRAPED, start, start + 60)
    return verify(read(PROMETHEUS, *selection), *selection)
