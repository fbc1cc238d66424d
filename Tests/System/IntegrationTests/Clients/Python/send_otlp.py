"""Sends metrics with OpenTelemetry's SDK: send_otlp.py http|grpc cumulative|delta TENANT ADDRESS…

In each of four rounds, numbered from 1, a counter grows by the number of the round, and two histograms observe it.
The addresses take turns, and the third request is sent to all of them, as after a response that was lost.
"""

import sys
import time

import grpc
from opentelemetry.exporter.otlp.proto.grpc import metric_exporter as over_grpc
from opentelemetry.exporter.otlp.proto.http import Compression
from opentelemetry.exporter.otlp.proto.http import metric_exporter as over_http
from opentelemetry.sdk.metrics import Counter, Histogram, MeterProvider
from opentelemetry.sdk.metrics.export import AggregationTemporality, InMemoryMetricReader, MetricExportResult
from opentelemetry.sdk.metrics.view import ExponentialBucketHistogramAggregation, View
from opentelemetry.sdk.resources import Resource

protocol, temporality, tenant, *addresses = sys.argv[1:]
headers = {"x-scope-orgid": tenant}
exporters = [
    over_http.OTLPMetricExporter(f"http://{address}/otlp/v1/metrics", headers=headers, compression=Compression.Gzip)
    if protocol == "http"
    else over_grpc.OTLPMetricExporter(address, insecure=True, headers=headers, compression=grpc.Compression.Gzip)
    for address in addresses
]
reader = InMemoryMetricReader(dict.fromkeys([Counter, Histogram], AggregationTemporality[temporality.upper()]))
provider = MeterProvider(
    [reader],
    Resource.create({"service.name": "shop", "service.instance.id": "pod-1", "host.name": "node-1"}),
    views=[View(instrument_name="order.size", aggregation=ExponentialBucketHistogramAggregation())],
)
meter = provider.get_meter("orders")
placed = meter.create_counter("orders.placed", "{order}")
duration = meter.create_histogram("order.duration", "s", explicit_bucket_boundaries_advisory=[1, 2.5])
size = meter.create_histogram("order.size", "By")

for number in range(1, 5):
    placed.add(number, {"payment.method": "card"})
    duration.record(number)
    size.record(number)
    # Each round has a millisecond of its own.
    time.sleep(0.002)
    data = reader.get_metrics_data()
    for exporter in exporters if number == 3 else [exporters[number % len(exporters)]]:
        if exporter.export(data) is not MetricExportResult.SUCCESS:
            sys.exit(f"round {number} was not accepted")
