"""Sends HTTP requests to Engram and Prometheus."""

import json
import urllib.error
import urllib.parse
import urllib.request
from typing import Any

from commands import Failure

# The tenant that Prometheus writes to.
LIVE_TENANT = "anonymous"


def get(address: str, path: str, tenant: str = LIVE_TENANT) -> str:
    request = urllib.request.Request(f"http://{address}{path}", headers={"X-Scope-OrgID": tenant})
    try:
        with urllib.request.urlopen(request, timeout=60) as response:
            return str(response.read().decode())
    except urllib.error.HTTPError as error:
        raise Failure(f"{request.full_url}: status {error.code}: {error.read().decode()}") from error
    except OSError as error:
        raise Failure(f"{request.full_url}: {error}") from error


def responds(address: str, path: str) -> bool:
    try:
        get(address, path)
    except Failure:
        return False
    return True


def api(address: str, route: str, tenant: str = LIVE_TENANT, **parameters: object) -> Any:
    """The `data` of a response of the Prometheus API."""
    return json.loads(get(address, f"/api/v1/{route}?{urllib.parse.urlencode(parameters)}", tenant))["data"]
