import ClusterInterface
import Foundation
import SuiteScheduling
import TestSupport
import Testing

@testable import PostgresStorage
@testable import StorageFixtures

@Suite(
    .sideBySide,
    .disabled(
        if: (ThrowawayPgBouncer.unavailableReason ?? TestAuthority.unavailableReason) != nil,
        "pgbouncer, PostgreSQL or openssl is not installed"
    )
)
struct EncryptedPoolerTests {
    /// A slow pooler sends TLS records that are larger than the free space in libpq's buffer.
    ///
    /// libpq then reads only a part of a record. The TLS library has already taken the rest from the socket, so polling
    /// the socket does not report that more data is waiting.
    @Test func `answers behind a pooler with TLS arrive at once, whatever their size`() throws {
        let databaseURL = try ThrowawayPostgres.shared.get().freshDatabase()
        let authority = try TestAuthority()
        let identity = try authority.issue("pooler")
        let bouncer = try withExtendedLifetime(authority) {
            try ThrowawayPgBouncer(databaseURL: databaseURL, identity: identity)
        }
        let url = bouncer.url(insteadOf: databaseURL) + "?sslmode=require"
        let connection = try ServerSearch(url).connect()
        for size in [9_000, 12_000, 15_000] {
            // The server sends most of the first row, and the rest half a second later.
            let pauses = Thread {
                usleep(150_000)
                bouncer.pause()
                usleep(500_000)
                bouncer.resume()
            }
            pauses.start()
            let start = ContinuousClock.now
            try connection.run(
                """
                select repeat('x', 8500), '' union all
                select repeat('y', \(size)), pg_sleep(0.4)::text
                """,
                within: .seconds(60)
            )
            // A connection that polls the socket for the rest of a record would wait for its whole 60 s timeout.
            #expect(ContinuousClock.now - start < .seconds(50))
        }
    }
}
