import Engram

let store = try await MetricsStore(directory: "./metrics")

let now = MetricsStore.now
for (room, values) in ["cellar": [12.0, 13.0], "kitchen": [21.0, 22.0]] {
    let samples = SampleColumns(timestamps: [now - 60_000, now], values: values)
    let labels: Labels = ["__name__": "temperature_celsius", "room": room]
    try await store.write([SampledSeries(labels: labels, samples: samples)])
}

let result = try await store.query("sort(avg_over_time(temperature_celsius[5m]))")
if case .vector(let elements) = result.value {
    for element in elements {
        if case .float(let value) = element.value { print(element.labels, value) }
    }
}

try await store.close()
