import MetricsModel
import Testing

@testable import HeadStorage

@Suite struct LabelIndexRebuildTests {
    @Test func `a rebuild that has begun can be completed without a limit`() {
        var old = LabelIndex()
        for number in UInt32(0)..<3 {
            let labels: Labels = ["pod": "\(number)"]
            let serial = labels.key.withUnsafeBufferPointer {
                try? old.add(key: $0, number: number)
            }
            #expect(serial == number)
        }
        var rebuild = LabelIndexRebuild()
        let hasMoreAfterOne = rebuild.advance(over: old, limit: 1)
        let hasMoreAfterAll = rebuild.advance(over: old, limit: .max)
        #expect(hasMoreAfterOne && !hasMoreAfterAll)
        var moved: [UInt32] = []
        _ = rebuild.finish { number, _ in moved.append(number) }
        #expect(moved == [0, 1, 2])
    }
}
