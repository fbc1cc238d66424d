import MetricsModel
import RemoteWrite
import Testing
import TextFormats

/// Damages metrics in text, Influx lines and JSON lines.
@Suite struct TextFuzzTests {
    @Test func `damaged metrics in text give valid series or a line number`() {
        let corpus = [
            #"""
            # HELP a Time\nin C:\\.
            # TYPE a histogram
            a_bucket{x="\"é\n",le="0.50"} 1 1700000000.5 st@1700000000 # {id="7"} 0.25 1.7e9
            {"b.c","d e"="1"} -Inf
            # EOF
            """#,
            "\u{feff}# TYPE \"s\" summary\r\ns{quantile=\"1\",} NaN 1700000000000\r\ns 1.25e-7\r\ns 2",
        ]
        Self.run("metrics-text", corpus) {
            MetricsTextFormat(dialect: nil, now: 1, extraLabels: ["job": "a"])
        }
    }

    @Test func `damaged Influx lines give valid series or a line number`() {
        let corpus = [
            #"disk\ io,1a\==é\,b,z=\\ value=1.5e3,n=-3i,u=18446744073709551615u,t=T 1700000000000000000"#,
            "# DML\r\nm s=\"a\n\\\"b\",v=false 1700000000\r\n m,t= v=1\n",
        ]
        Self.run("influx-lines", corpus) { InfluxFormat(precision: nil, now: 1) }
    }

    @Test func `damaged JSON lines give valid series or a line number`() {
        let corpus = [
            #"{"metric":{"__name__":"a","x":"\u00e9\ud83d\ude00\n"},"values":[1.5,null,"NaN",-Inf],"timestamps":[1,2,3,1700000000000],"starts":[0,1,1,1],"y":[{"z":true}]}"#,
            #"{"metric":{"a":"b"},"histograms":[{"timestamp":5,"schema":-53,"resetHint":3,"sum":2,"positiveIndexes":[0,1],"positiveCounts":[1,2],"customBounds":[1]}],"exemplars":[{"labels":{"id":"7"},"timestamp":5,"value":1}]}"#,
            #"{"metadata":{"name":"a","type":"gauge","help":"\"","unit":""}}"#,
        ]
        var parser = JSONLineParser(maximumLabels: 8, pieceSize: 2)
        let (total, accepted) = FuzzRun.run(
            "json-lines",
            seed: 43,
            cases: 10_000,
            corpus: corpus.map { Array($0.utf8) }
        ) { bytes in
            bytes.withUnsafeBufferPointer { line in
                do throws(LineFault) {
                    guard case .series = try parser.read(line) else { return true }
                    #expect((try? Labels(validating: Array(parser.key))) != nil)
                    repeat {
                        let samples = parser.samples
                        #expect(samples.values.count == samples.timestamps.count)
                        #expect([0, samples.values.count].contains(samples.startTimestamps.count))
                        #expect(samples.histograms.values.allSatisfy { $0.isStorable })
                    } while try parser.readNextPiece(of: line)
                    return true
                } catch {
                    #expect(error.message(line: 1, in: line).hasPrefix("line 1, column"))
                    return false
                }
            }
        }
        #expect(accepted > 0 && accepted < total)
    }

    private static func run(_ name: String, _ corpus: [String], _ format: () -> some WriteFormat) {
        var limits = WriteRequestLimits()
        limits.maximumLabels = 8
        let bodies = corpus.map { Array($0.utf8) }
        let (total, accepted) = FuzzRun.run(name, seed: 41, cases: 10_000, corpus: bodies) {
            bytes in
            var series = DecodedSeries()
            let read: Void? = try? bytes.withUnsafeBytes {
                try format().read($0, limits: limits, into: &series)
            }
            guard read != nil else { return false }
            for row in series.rows.indices {
                let labels = try? Labels(validating: series.withKey(ofRow: row) { Array($0) })
                #expect(labels?.name.isEmpty == false)
                // The labels must be valid UTF-8; otherwise this round trip through strings would change them.
                #expect(labels.map { Labels($0.pairs.map { ($0.name, $0.value) }) } == labels)
            }
            guard let reason = series.unreadable?.firstReason else { return true }
            #expect(reason.hasPrefix("line ") && reason.utf8.count < 1024)
            return false
        }
        #expect(accepted > 0 && accepted < total)
    }
}
