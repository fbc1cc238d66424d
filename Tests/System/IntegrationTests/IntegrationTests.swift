import SuiteScheduling
import Testing

/// Tests of real executables, with PostgreSQL, Prometheus and other real peers.
///
/// The suites in it run side by side, and the tests of each suite one after the other.
@Suite(.nestedSideBySide, StopsSharedServers(), .timeLimit(.minutes(10))) enum IntegrationTests {}
