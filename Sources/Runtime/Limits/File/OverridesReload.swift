internal import ConfigurationText

/// Decides what to do after the overrides file has been read again.
///
/// It compares the whole content, so it notices every change without relying on the file's modification time, size or
/// symbolic links.
struct OverridesReload {
    /// The result of reading the file.
    enum Look: Equatable {
        case content([UInt8])
        case unreadable(ConfigurationError)
    }

    enum Effect: Equatable {
        /// Nothing has changed.
        case none
        /// Put the new limits in force.
        case apply(TenantOverrides)
        /// Keep the current limits and report the error.
        ///
        /// This effect is returned only once for each change of the file.
        case refuse(ConfigurationError)
    }

    private var last: Look?

    /// - Parameter content: The bytes of the file from which the current limits were read.
    init(content: [UInt8]?) { last = content.map(Look.content) }

    func isChange(_ look: Look) -> Bool { look != last }

    /// - Parameter read: Reads and checks the bytes of a file.
    mutating func handle(
        _ look: Look,
        read: ([UInt8]) throws(ConfigurationError) -> TenantOverrides
    ) -> Effect {
        guard isChange(look) else { return .none }
        last = look
        switch look {
        case .unreadable(let error): return .refuse(error)
        case .content(let bytes):
            do throws(ConfigurationError) {
                return .apply(try read(bytes))
            } catch {
                return .refuse(error)
            }
        }
    }
}
