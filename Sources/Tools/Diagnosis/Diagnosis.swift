/// The findings of an ``Examination``, which can be printed as text.
package struct Diagnosis: Sendable, Equatable {
    /// The problems, the most severe first.
    package let problems: [Problem]
    /// A summary of what was examined, shown if there are no problems.
    private let scope: String
    /// A sentence that says what was not examined; nil if everything was.
    private let unexamined: String?
    /// A sentence that says how many more failures the cluster can tolerate.
    private let margin: String?

    init(
        _ problems: [Problem],
        of scope: String = "",
        margin: String? = nil,
        unexamined: String? = nil
    ) {
        // The sort is stable, so that problems of equal severity stay in the order of the checks.
        self.problems = problems.enumerated()
            .sorted { ($0.element.severity, $0.offset) < ($1.element.severity, $1.offset) }
            .map(\.element)
        self.scope = scope
        self.margin = margin
        self.unexamined = unexamined
    }

    package var text: String { findings + (margin.map { "\n\($0)\n" } ?? "") }

    private var findings: String {
        guard !problems.isEmpty else {
            return unexamined.map { "No problem found: \(scope).\n\($0)\n" }
                ?? "All is well: \(scope).\n"
        }
        let title =
            problems.count == 1
            ? "There is a problem:" : "There are \(problems.count) problems, the worst first:"
        return title + "\n"
            + problems.enumerated().map { number, problem in
                """

                \(number + 1). \(problem.text)
                   \(problem.remedy)
                   \(problem.page)

                """
            }.joined() + (unexamined.map { "\n\($0)\n" } ?? "")
    }
}
