/// Why one execution of a case failed.
struct CaseFault: Equatable {
    /// A one-line description of the failure.
    var reason: String
    var expected: [String] = []
    var got: [String] = []
}
