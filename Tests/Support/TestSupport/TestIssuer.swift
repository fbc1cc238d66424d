import Foundation

/// An issuer that signs JSON Web Tokens with one key, using `openssl`; its files are removed with this object.
package final class TestIssuer: Sendable {
    package let algorithm: String
    package let keyID: String
    /// The public key as a JSON Web Key.
    package let key: String
    private let folder: String

    /// Names of all algorithms that it knows.
    package static let algorithms = [
        "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA",
        "Ed25519",
    ]

    package init(_ algorithm: String = "ES256", keyID: String = "key") throws {
        (self.algorithm, self.keyID) = (algorithm, keyID)
        folder =
            FileManager.default.temporaryDirectory
            .appendingPathComponent("engram-issuer-\(UUID().uuidString.prefix(13))").path
        try FileManager.default.createDirectory(
            atPath: folder,
            withIntermediateDirectories: true
        )
        let options =
            switch algorithm {
            case "EdDSA", "Ed25519": ["ED25519"]
            case "ES256", "ES384", "ES512":
                ["EC", "-pkeyopt", "ec_paramgen_curve:\(Self.curves[algorithm]?.name ?? "")"]
            default: ["RSA", "-pkeyopt", "rsa_keygen_bits:2048"]
            }
        let file = folder + "/key"
        try Command.run(["openssl", "genpkey", "-out", file, "-algorithm"] + options)
        let parameters = try Self.parameters(ofKeyIn: file, algorithm)
        key = #"{"kid":"\#(keyID)","alg":"\#(algorithm)","use":"sig",\#(parameters)}"#
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    /// A key set with the keys of some issuers.
    package static func keySet(_ issuers: TestIssuer...) -> String {
        #"{"keys":[\#(issuers.map(\.key).joined(separator: ","))]}"#
    }

    /// A token with these claims.
    ///
    /// - Parameter header: Replaces the default header, which has `alg` and `kid`.
    package func token(_ claims: String, header: String? = nil) throws -> String {
        let header = header ?? #"{"alg":"\#(algorithm)","kid":"\#(keyID)"}"#
        let message = Self.encode(Data(header.utf8)) + "." + Self.encode(Data(claims.utf8))
        let name = folder + "/" + UUID().uuidString
        try message.write(toFile: name, atomically: true, encoding: .utf8)
        let digest = "-sha" + algorithm.suffix(3)
        let isPSS = algorithm.hasPrefix("PS")
        let padding = ["-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:digest"]
        try Command.run(
            algorithm.hasPrefix("Ed")
                ? ["openssl", "pkeyutl", "-sign", "-rawin", "-inkey", folder + "/key"]
                    + ["-in", name, "-out", name + ".signature"]
                : ["openssl", "dgst", digest, "-sign", folder + "/key"]
                    + (isPSS ? padding : []) + ["-out", name + ".signature", name]
        )
        var signature = try Data(contentsOf: URL(fileURLWithPath: name + ".signature"))
        if let (_, size) = Self.curves[algorithm] {
            signature = Self.numbers(signature, size: size)
        }
        return message + "." + Self.encode(signature)
    }

    private static let curves: [String: (name: String, size: Int)] = [
        "ES256": ("P-256", 32), "ES384": ("P-384", 48), "ES512": ("P-521", 66),
    ]

    /// The members of the JSON Web Key that are the key itself.
    private static func parameters(ofKeyIn file: String, _ algorithm: String) throws -> String {
        if algorithm.hasPrefix("RS") || algorithm.hasPrefix("PS") {
            let line = try Command.run(["openssl", "rsa", "-in", file, "-noout", "-modulus"])
            let digits = Array(line.drop { $0 != "=" }.dropFirst().utf8.dropLast())
            let modulus = stride(from: 0, to: digits.count, by: 2).compactMap {
                UInt8(String(decoding: digits[$0..<$0 + 2], as: UTF8.self), radix: 16)
            }
            return #""kty":"RSA","e":"AQAB","n":"\#(encode(Data(modulus)))""#
        }
        let output = file + ".der"
        try Command.run(
            ["openssl", "pkey", "-in", file, "-pubout", "-outform", "DER", "-out", output]
        )
        let encoded = try Data(contentsOf: URL(fileURLWithPath: output))
        guard let (name, size) = curves[algorithm] else {
            return #""kty":"OKP","crv":"Ed25519","x":"\#(encode(encoded.suffix(32)))""#
        }
        let (x, y) = (encoded.suffix(2 * size).prefix(size), encoded.suffix(size))
        return #""kty":"EC","crv":"\#(name)","x":"\#(encode(x))","y":"\#(encode(y))""#
    }

    /// Converts a DER-encoded ECDSA signature to its two integers, each `size` bytes long.
    private static func numbers(_ signature: Data, size: Int) -> Data {
        var rest = signature.dropFirst(signature[1] < 0x80 ? 2 : 3)
        var numbers = Data()
        for _ in 0..<2 {
            let count = Int(rest[rest.startIndex + 1])
            let number = rest.dropFirst(2).prefix(count).suffix(size)
            numbers += Data(repeating: 0, count: size - number.count) + number
            rest = rest.dropFirst(2 + count)
        }
        return numbers
    }

    private static func encode(_ data: Data) -> String {
        data.base64EncodedString().replacing("+", with: "-").replacing("/", with: "_")
            .replacing("=", with: "")
    }
}
