internal import Hummingbird

/// Parameters of a request, from the URL and from a form body; repeated names keep their order.
struct FormParameters {
    /// The parameters as a list; they are few and each is read once, so a linear search is cheaper than a dictionary.
    private var pairs: [(name: String, value: String)] = []
    /// The names that were sent without an equals sign.
    private(set) var bareNames: [String] = []
    /// The parameters that the route declares, which are the only ones that may be read; nil if any may be read.
    private let declared: [Route.Parameter]?

    /// - Parameter declared: The parameters that the route declares. A debug build traps if the handler reads an
    ///   undeclared parameter, because `docs/reference/api.md` lists only the declared ones.
    init(declared: [Route.Parameter]? = nil) { self.declared = declared }

    /// The parameters of the URL.
    init(urlOf request: Request, _ context: APIContext) {
        self.init(declared: context.declaredParameters)
        if let query = request.uri.query { add(urlEncoded: query) }
    }

    /// Parses `a=1&b=2` with percent and plus decoding.
    ///
    /// An invalid percent escape is kept as literal text.
    mutating func add(urlEncoded text: some StringProtocol) {
        // Split by bytes, because a split by characters would miss a separator that is followed by a combining mark.
        for pair in text.utf8.split(separator: UInt8(ascii: "&")) {
            let end = pair.firstIndex(of: UInt8(ascii: "=")) ?? pair.endIndex
            let name = Self.decode(pair[..<end])
            pairs.append((name, Self.decode(pair[end...].dropFirst())))
            if end == pair.endIndex { bareNames.append(name) }
        }
    }

    /// Adds a parameter that is decoded already.
    mutating func add(_ name: String, _ value: String) { pairs.append((name, value)) }

    /// The first value of the parameter `name`; nil if the parameter is missing or that value is empty.
    func first(_ name: String) -> String? {
        assert(isDeclared(name), "the route does not declare the parameter \"\(name)\"")
        guard let value = pairs.first(where: { $0.name == name })?.value, !value.isEmpty else {
            return nil
        }
        return value
    }

    func all(_ name: String) -> [String] {
        assert(isDeclared(name), "the route does not declare the parameter \"\(name)\"")
        return pairs.filter { $0.name == name }.map(\.value)
    }

    /// The parameters that the route does not declare, in the order of the request.
    var undeclared: [(name: String, value: String)] { pairs.filter { !isDeclared($0.name) } }

    private func isDeclared(_ name: String) -> Bool {
        declared?.contains { $0.name == name } ?? true
    }

    /// Decodes one part of a URL's path, in which `+` does not mean a space.
    static func decode(pathPart text: String) -> String { decode(text.utf8, plusIsSpace: false) }

    private static func decode(
        _ text: some Collection<UInt8>,
        plusIsSpace: Bool = true
    ) -> String {
        text.withContiguousStorageIfAvailable { decode(bytes: $0, plusIsSpace) }
            ?? Array(text).withUnsafeBufferPointer { decode(bytes: $0, plusIsSpace) }
    }

    private static func decode(bytes: UnsafeBufferPointer<UInt8>, _ plusIsSpace: Bool) -> String {
        // Decoding never makes text longer. Bytes that are not UTF-8 are replaced.
        String(unsafeUninitializedCapacity: bytes.count) { text in
            var (position, count) = (0, 0)
            while position < bytes.count {
                var byte = bytes[position]
                position += 1
                if plusIsSpace, byte == UInt8(ascii: "+") {
                    byte = UInt8(ascii: " ")
                } else if byte == UInt8(ascii: "%"), position + 2 <= bytes.count,
                    let high = hexadecimal(bytes[position]),
                    let low = hexadecimal(bytes[position + 1])
                {
                    byte = high << 4 | low
                    position += 2
                }
                text[count] = byte
                count += 1
            }
            return count
        }
    }

    private static func hexadecimal(_ byte: UInt8) -> UInt8? {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): byte - UInt8(ascii: "0")
        case UInt8(ascii: "a")...UInt8(ascii: "f"): byte - UInt8(ascii: "a") + 10
        case UInt8(ascii: "A")...UInt8(ascii: "F"): byte - UInt8(ascii: "A") + 10
        default: nil
        }
    }
}
