/// A text that is masked when it is printed, even if it is printed as part of another value.
package struct Secret: Sendable, Equatable, CustomStringConvertible, CustomReflectable {
    let revealed: String

    package init(_ text: String) { revealed = text }

    package var isEmpty: Bool { revealed.isEmpty }
    package var description: String { isEmpty ? "" : "***" }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
