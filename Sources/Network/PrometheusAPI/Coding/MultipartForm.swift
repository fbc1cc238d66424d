/// Reads forms of the type `multipart/form-data`, as `curl -F` sends them (RFC 7578).
enum MultipartForm {
    /// Returns the fields in order, including files; nil if the form is malformed or lacks its closing delimiter.
    static func fields(
        of body: some Collection<UInt8>,
        boundary: String
    ) -> [(name: String, value: String)]? {
        let newline = Array("\r\n".utf8)
        let delimiter = newline + Array("--\(boundary)".utf8)
        // Prepend a line break, because the first delimiter may be at the very start of the body.
        var rest = (newline + body)[...]
        guard split(&rest, at: delimiter) != nil else { return nil }
        var fields: [(name: String, value: String)] = []
        while !rest.starts(with: "--".utf8) {
            guard split(&rest, at: newline) != nil, var part = split(&rest, at: delimiter),
                let head = split(&part, at: newline + newline), let name = name(in: head)
            else { return nil }
            fields.append((name, String(decoding: part, as: UTF8.self)))
        }
        return fields
    }

    /// Consumes the bytes up to and including the first separator, and returns the bytes before the separator.
    private static func split(
        _ bytes: inout ArraySlice<UInt8>,
        at separator: [UInt8]
    ) -> ArraySlice<UInt8>? {
        var position = bytes.startIndex
        while let start = bytes[position...].firstIndex(of: separator[0]) {
            if bytes[start...].starts(with: separator) {
                defer { bytes = bytes[(start + separator.count)...] }
                return bytes[..<start]
            }
            position = start + 1
        }
        return nil
    }

    /// The name that the header `Content-Disposition` gives to a field.
    private static func name(in head: ArraySlice<UInt8>) -> String? {
        for line in String(decoding: head, as: UTF8.self).split(separator: "\r\n") {
            let parts = line.split(separator: ":", maxSplits: 1)
            guard parts.count == 2, parts[0].lowercased() == "content-disposition" else { continue }
            return ParameterizedValue(String(parts[1])).parameters["name"]
        }
        return nil
    }
}
