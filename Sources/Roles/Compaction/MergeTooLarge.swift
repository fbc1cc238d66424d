/// A merge needs more memory than the process can give it; its blocks stay as they are.
struct MergeTooLarge: Error, CustomStringConvertible {
    /// The data that is too large, as named in the message.
    let subject: String
    /// The memory limit, in bytes.
    let limit: Int

    var description: String {
        "\(subject) need more than \(limit) bytes of memory (process.memory), so the blocks stay as they are"
    }
}
