"""Sends points with InfluxData's client, every second request with gzip: send_influx.py TENANT SECONDS ADDRESS…

Each address gets two points of a host of its own, at SECONDS and one second before.
"""

import sys

from influxdb_client import InfluxDBClient, Point, WritePrecision
from influxdb_client.client.write_api import SYNCHRONOUS

tenant, seconds, *addresses = sys.argv[1:]
for number, address in enumerate(addresses):
    with InfluxDBClient(f"http://{address}", token="unused", org="shop", enable_gzip=number % 2 == 1) as client:
        client.api_client.set_default_header("X-Scope-OrgID", tenant)
        if client.health().status != "pass":
            sys.exit("the server is not healthy")
        write = client.write_api(SYNCHRONOUS).write
        write("metrics", record=f"cpu,host=node\\ {number} usage=1.5,threads=3i {int(seconds) - 1}000000000")
        point = Point("cpu").tag("host", f"node {number}").field("usage", 2.5).field("state", "busy")
        write("metrics", record=point.time(int(seconds), WritePrecision.S))
