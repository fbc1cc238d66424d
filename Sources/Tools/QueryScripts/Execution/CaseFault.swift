/// Why one execution of a case failed.
struct CaseFault: Equatable {
    /// One line, without a line break.
    var reason: String
    var expected: [String] = []
    var got: [String] = []
}
