package import RemoteWrite
internal import Synchronization

/// Reads an OpenTelemetry `ExportMetricsServiceRequest` and translates it to series as Prometheus does.
///
/// A data point that cannot be translated is refused, and counts as one refused sample. The other data points are
/// stored. Create an instance for each request, because the instance keeps the ``counts`` of the request.
package struct OTLPFormat: WriteFormat {
    private let encoding: OTLPEncoding
    private let options: OTLPOptions
    private let last = LastCounts()

    package init(encoding: OTLPEncoding, options: OTLPOptions) {
        self.encoding = encoding
        self.options = options
    }

    /// The counts of the last request that could be read.
    package var counts: OTLPCounts { last.counts.withLock { $0 } }

    package func read(
        _ message: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        into series: inout DecodedSeries
    ) throws(WriteRequestError) {
        switch encoding {
        case .protobuf:
            try translate(message, limits: limits, into: &series)
        case .json:
            var transcoder = JSONTranscoder(message, maximumSize: limits.maximumBodySize)
            try transcoder.run()
            try translate(transcoder.output.raw, limits: limits, into: &series)
            if let warning = transcoder.warning { last.counts.withLock { $0.warning = warning } }
            _ = consume transcoder
        }
    }

    private func translate(
        _ message: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        into series: inout DecodedSeries
    ) throws(WriteRequestError) {
        var translator = Translator(encoding: encoding, options: options, limits: limits)
        swap(&translator.output.series, &series)
        defer { swap(&translator.output.series, &series) }
        do throws(Fault) {
            if let request = Message(message) { try translator.translate(request: request) }
        } catch {
            throw error.requestError
        }
        let counts = translator.counts
        last.counts.withLock { $0 = counts }
    }

    private final class LastCounts: Sendable {
        let counts = Mutex(OTLPCounts())
    }
}
