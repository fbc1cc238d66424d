/// Reads the AWS shared credentials file, which has `[profile]` sections with `name = value` or `name: value` lines.
enum ProfileFile {
    static func credentials(
        of profile: String,
        in file: NamedFile
    ) throws(S3SetupError) -> S3Credentials {
        var fields: [(name: String, value: String)]?
        var isInProfile = false
        for line in try file.read().split(whereSeparator: \.isNewline) {
            // A comment begins a line or follows white space.
            let line = line.replacing(/(^|\s)[#;].*/, with: "").trimmed
            if let header = line.wholeMatch(of: /\[\s*(?:profile\s+)?(.*?)\s*\]/) {
                isInProfile = header.1 == profile
                if isInProfile, fields == nil { fields = [] }
            } else if isInProfile, let separator = line.firstIndex(where: "=:".contains) {
                let value = line[separator...].dropFirst().trimmed
                let unquoted = value.wholeMatch(of: /"(.*)"/).map { String($0.1) }
                fields?.append((line[..<separator].trimmed.lowercased(), unquoted ?? value))
            }
        }
        guard let fields else { throw file.error("it has no profile [\(profile)]") }
        func value(_ name: String) -> String? { fields.last { $0.name == name }?.value }
        // `role_arn` and `credential_process` are not supported. Refuse a profile that has either setting, because
        // falling back to its static keys would give different permissions than its author expects.
        for name in ["role_arn", "credential_process"] where value(name) != nil {
            throw file.error("\(name) in the profile [\(profile)] is not supported")
        }
        return try S3Credentials(
            id: value("aws_access_key_id"),
            secret: value("aws_secret_access_key"),
            token: value("aws_session_token"),
            from: file.error("profile [\(profile)]").description
        )
    }
}
