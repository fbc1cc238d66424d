internal import ConfigurationText
internal import YAMLCoding

/// Keys whose meaning depends on other keys, which may come later in the file.
extension CortexConversion {
    /// A key of the file whose conversion is deferred until all other keys have been read.
    struct RelatedKey: Sendable {
        let setting: CortexSetting
        let value: YAMLNode
        let line: Int
    }

    mutating func takeRelatedKeys() {
        // Apply fallbacks first, because the other related keys modify the values that fallbacks set.
        for related in relatedKeys {
            if case .fallback(let key) = related.setting.fate { takeFallback(related, for: key) }
        }
        for related in relatedKeys {
            switch related.setting.fate {
            case .alertmanagerDiscovery: takeDiscovery(related)
            case .clientCertificates: takeClientCertificates(related)
            default: continue
            }
        }
    }

    private mutating func takeFallback(_ related: RelatedKey, for key: String) {
        guard let text = texts[key] else {
            return take(related.value, as: key, from: related.setting.path, line: related.line)
        }
        guard text != related.value.text else { return }
        omit(related, "\(key) has the value of another key; processes can set their own")
    }

    private mutating func takeDiscovery(_ related: RelatedKey) {
        guard let isOn = related.value.boolean else {
            return omit(related, "expected true or false")
        }
        guard isOn else { return }
        let key = "rules.alertmanagers"
        guard let urls = texts[key]?.split(separator: ",") else {
            return omit(related, "write `dnssrv+` before each URL of \(key)")
        }
        let services = urls.map { url in
            let url = url.drop(while: \.isWhitespace)
            return url.lowercased().hasPrefix("http") ? "dnssrv+\(url)" : String(url)
        }
        if let reason = set(key, services.joined(separator: ",")) { omit(related, reason) }
    }

    /// Converts the setting that says whether clients need a certificate.
    ///
    /// In Engram, every client needs a certificate as soon as certificate authorities for clients are configured.
    private mutating func takeClientCertificates(_ related: RelatedKey) {
        let key = "http.tlsTrustRootsFile"
        switch (related.value.text, hasAuthorities: texts[key] != nil) {
        case ("NoClientCert", let hasAuthorities), ("RequestClientCert", let hasAuthorities),
            ("VerifyClientCertIfGiven", let hasAuthorities):
            guard hasAuthorities else { return }
            texts[key] = nil
            omit(related, "\(key) is not set, because every client would need a certificate")
        case ("RequireAndVerifyClientCert", true): return
        default: omit(related, "clients need a certificate if \(key) is set, and it is checked")
        }
    }

    private mutating func omit(_ related: RelatedKey, _ reason: String) {
        omit(related.setting.path, related.line, reason)
    }
}
