import Foundation

/// A certificate authority for one test, based on `openssl`, whose files are removed with this object.
package final class TestAuthority: Sendable {
    /// The folder of all files.
    package let path: String

    /// A certificate that was issued.
    package struct Issued: Sendable {
        package var certificate: String
        package var key: String
        /// In hexadecimal digits.
        package var serialNumber: String
    }

    /// Why the tests that need it cannot run, or nil.
    package static var unavailableReason: String? {
        Command.find("openssl") == nil ? "openssl is not installed" : nil
    }

    package init(_ name: String = "authority") throws {
        path =
            FileManager.default.temporaryDirectory
            .appendingPathComponent("engram-tls-\(UUID().uuidString.prefix(13))").path
        try FileManager.default.createDirectory(
            atPath: path,
            withIntermediateDirectories: true
        )
        try Command.run(
            Self.request(name, certificate: trustRoots, key: path + "/authority.key")
                + [
                    "-days", "9", "-addext", "basicConstraints=critical,CA:TRUE", "-addext",
                    "keyUsage=critical,keyCertSign",
                ]
        )
    }

    deinit { try? FileManager.default.removeItem(atPath: path) }

    /// The certificate of the authority.
    package var trustRoots: String { path + "/authority.pem" }

    package func file(_ name: String) -> String { path + "/" + name }

    /// Issues a certificate, and writes it to `<name>.pem` and its key to `<name>.key`.
    ///
    /// - Parameters:
    ///   - alternativeNames: As in `subjectAltName`, such as `IP:127.0.0.1,DNS:ingester`.
    ///   - days: How long it is valid from now on.
    ///   - hasEnded: Whether to issue an expired certificate, which was valid for one day in 2020.
    ///   - isOld: Whether to issue a certificate that has been valid since 2020 and expires within two days.
    package func issue(
        _ name: String,
        alternativeNames: String = "IP:127.0.0.1",
        days: Int = 1,
        hasEnded: Bool = false,
        isOld: Bool = false
    ) throws -> Issued {
        let issued = Issued(
            certificate: file(name + ".pem"),
            key: file(name + ".key"),
            serialNumber: String(format: "%016llx", UInt64.random(in: 1 << 60..<1 << 62))
        )
        let common = ["-addext", "subjectAltName=" + alternativeNames]
        if hasEnded || isOld {
            let soon = Date(timeIntervalSinceNow: 2 * 86_400).formatted(
                .iso8601.year().month().day()
            )
            let end = hasEnded ? "20200102" : soon.filter(\.isNumber)
            try issueOld(issued, name, common, until: end)
        } else {
            try Command.run(
                Self.request(name, certificate: issued.certificate, key: issued.key) + common
                    + [
                        "-days", "\(days)", "-CA", trustRoots, "-CAkey", file("authority.key"),
                        "-set_serial", "0x" + issued.serialNumber,
                        "-addext", "basicConstraints=critical,CA:FALSE",
                        "-addext", "extendedKeyUsage=serverAuth,clientAuth",
                    ]
            )
        }
        return issued
    }

    /// Issues a certificate that is valid from 2020 on, using `openssl ca` because only that command can backdate it.
    ///
    /// - Parameter end: The expiry date, as `YYYYMMDD`.
    private func issueOld(
        _ issued: Issued,
        _ name: String,
        _ extensions: [String],
        until end: String
    ) throws {
        let request = file(name + ".csr")
        var command = Self.request(name, certificate: request, key: issued.key) + extensions
        command.removeAll { $0 == "-x509" }
        try Command.run(command)
        let configuration = """
            [ca]
            default_ca = test
            [test]
            database = \(file(name + ".index"))
            serial = \(file(name + ".serial"))
            new_certs_dir = \(path)
            policy = any
            default_md = sha256
            copy_extensions = copy
            unique_subject = no
            [any]
            commonName = supplied
            """
        try configuration.write(toFile: file(name + ".cnf"), atomically: true, encoding: .utf8)
        try Data().write(to: URL(fileURLWithPath: file(name + ".index")))
        try issued.serialNumber.write(
            toFile: file(name + ".serial"),
            atomically: true,
            encoding: .utf8
        )
        try Command.run([
            "openssl", "ca", "-batch", "-config", file(name + ".cnf"), "-in", request, "-notext",
            "-out", issued.certificate, "-cert", trustRoots, "-keyfile", file("authority.key"),
            "-startdate", "20200101000000Z", "-enddate", end + "000000Z",
        ])
    }

    private static func request(_ name: String, certificate: String, key: String) -> [String] {
        [
            "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
            "ec_paramgen_curve:prime256v1", "-nodes", "-subj", "/CN=\(name)", "-keyout", key,
            "-out", certificate,
        ]
    }
}

extension TestAuthority.Issued {
    /// Copies this certificate and its key over the files of `other`, replacing each file by an atomic rename.
    package func replace(_ other: Self) throws {
        for (source, target) in [(key, other.key), (certificate, other.certificate)] {
            let staged = target + ".new"
            try FileManager.default.copyItem(atPath: source, toPath: staged)
            guard rename(staged, target) == 0 else {
                throw TestSupportError("cannot rename \(staged)")
            }
        }
    }
}
