internal import Foundation

/// The environment variables that the AWS tools read; an empty variable counts as not set.
struct AWSVariables {
    let environment: [String: String]

    /// The value of a variable, trimmed because Kubernetes secrets often have surrounding white space.
    subscript(name: String) -> String? {
        environment[name]?.trimmed.nonEmpty
    }

    var usesFIPS: Bool { self["AWS_USE_FIPS_ENDPOINT"]?.lowercased() == "true" }

    /// The URL of the container's credential agent; the ECS agent has a fixed address.
    var containerURL: String? {
        self["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"].map {
            "http://169.254.170.2/" + $0.drop { $0 == "/" }
        }
            ?? self["AWS_CONTAINER_CREDENTIALS_FULL_URI"]
    }

    func region(of settings: S3Settings) throws(S3SetupError) -> String {
        guard settings.region.isEmpty else { return settings.region }
        for name in ["AWS_REGION", "AWS_DEFAULT_REGION"] {
            guard let region = self[name] else { continue }
            guard region.wholeMatch(of: /[a-zA-Z0-9._\-]{1,128}/) != nil else {
                throw S3SetupError("\(name) is not the name of a region")
            }
            return region
        }
        return "us-east-1"
    }

    /// - Parameter service: `S3` or `STS`.
    func endpoint(of service: String) throws(S3SetupError) -> ServiceURL? {
        for name in ["AWS_ENDPOINT_URL_" + service, "AWS_ENDPOINT_URL"] {
            guard let text = self[name] else { continue }
            guard let url = ServiceURL(text) else {
                throw S3SetupError("\(name) is not a URL such as https://host:port")
            }
            return url
        }
        return nil
    }

    /// Returns the file at the configured `path`, or, if `path` is empty, the file that the environment variable names.
    func file(_ path: String, key: String, variable: String) -> NamedFile? {
        path.isEmpty ? file(variable) : NamedFile(path: path, namedBy: key)
    }

    func file(_ variable: String) -> NamedFile? {
        self[variable].map { NamedFile(path: $0, namedBy: variable) }
    }
}

extension StringProtocol {
    var trimmed: String { trimmingCharacters(in: .whitespacesAndNewlines) }

    var nonEmpty: Self? { isEmpty ? nil : self }
}
