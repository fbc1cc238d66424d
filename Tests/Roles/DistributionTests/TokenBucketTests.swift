import Testing

@testable import Distribution

@Suite struct TokenBucketTests {
    @Test func `a full bucket allows its burst, and then the rate`() {
        var bucket = TokenBucket(rate: 100, burst: 200, now: 0)
        #expect(bucket.take(150, rate: 100, burst: 200, now: 0) == nil)
        #expect(bucket.take(50, rate: 100, burst: 200, now: 0) == nil)
        #expect(bucket.take(10, rate: 100, burst: 200, now: 0) == 0.1)
        #expect(bucket.take(10, rate: 100, burst: 200, now: 99) != nil)
        #expect(bucket.take(10, rate: 100, burst: 200, now: 100) == nil)
        #expect(bucket.take(1, rate: 100, burst: 200, now: 100) == 0.01)
    }

    @Test func `a refusal takes no tokens, and its waiting time is enough`() throws {
        var bucket = TokenBucket(rate: 10, burst: 20, now: 0)
        #expect(bucket.take(20, rate: 10, burst: 20, now: 0) == nil)
        for _ in 0..<5 { #expect(bucket.take(15, rate: 10, burst: 20, now: 0) == 1.5) }
        #expect(bucket.take(15, rate: 10, burst: 20, now: 1499) != nil)
        #expect(bucket.take(15, rate: 10, burst: 20, now: 1500) == nil)
    }

    @Test
    func `a request larger than the burst is accepted when the bucket is full, and leaves a debt`()
    {
        var bucket = TokenBucket(rate: 10, burst: 20, now: 0)
        #expect(bucket.take(120, rate: 10, burst: 20, now: 0) == nil)
        // The wait covers the debt of 100 tokens and the requested token, at 10 tokens a second.
        #expect(bucket.take(1, rate: 10, burst: 20, now: 0) == 10.1)
        #expect(bucket.take(120, rate: 10, burst: 20, now: 0) == 12)
        #expect(bucket.take(120, rate: 10, burst: 20, now: 12_000) == nil)
    }

    @Test func `over a long time the rate holds for any size of requests`() {
        for size in [1, 7, 50, 1000] {
            var bucket = TokenBucket(rate: 100, burst: 200, now: 0)
            var taken = 0
            for now in stride(from: Int64(0), through: 1_000_000, by: 10)
            where bucket.take(size, rate: 100, burst: 200, now: now) == nil {
                taken += size
            }
            #expect((99_000...101_200).contains(taken), "\(size): \(taken)")
        }
    }

    @Test func `a clock that jumps gives no extra tokens`() {
        var bucket = TokenBucket(rate: 100, burst: 200, now: 1000)
        #expect(bucket.take(200, rate: 100, burst: 200, now: 1000) == nil)
        #expect(bucket.take(1, rate: 100, burst: 200, now: 0) != nil)
        #expect(bucket.take(100, rate: 100, burst: 200, now: 1000) == nil)
        #expect(bucket.take(1, rate: 100, burst: 200, now: .min) != nil)
        #expect(bucket.take(201, rate: 100, burst: 200, now: .max) != nil)
        #expect(bucket.take(1, rate: 100, burst: 200, now: .max) != nil)
    }

    @Test func `a changed limit applies from the next request on`() {
        var bucket = TokenBucket(rate: 1, burst: 1000, now: 0)
        #expect(bucket.take(10, rate: 1, burst: 5, now: 0) == nil)
        #expect(bucket.take(5, rate: 1, burst: 5, now: 0) == 10)
        #expect(bucket.take(5, rate: 10, burst: 5, now: 0) == 1)
    }

    @Test func `the usage is the share of the rate that was taken lately`() {
        var bucket = TokenBucket(rate: 100, burst: 1000, now: 0)
        #expect(bucket.usage(now: 0) == 0)
        for now in stride(from: Int64(0), through: 600_000, by: 5000) {
            #expect(bucket.take(400, rate: 100, burst: 1000, now: now) == nil)
            _ = bucket.take(5000, rate: 100, burst: 1000, now: now)
        }
        #expect((0.7...0.9).contains(bucket.usage(now: 602_500)))
        #expect(bucket.usage(now: 6_000_000) < 0.01)
        #expect(bucket.usage(now: 0) > 0.7)
    }

    @Test func `a bucket is full again after enough time`() {
        var bucket = TokenBucket(rate: 10, burst: 20, now: 0)
        #expect(bucket.isFull(now: 0))
        _ = bucket.take(5, rate: 10, burst: 20, now: 0)
        #expect(!bucket.isFull(now: 499))
        #expect(bucket.isFull(now: 500))
    }
}
