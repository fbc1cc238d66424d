internal import ConfigurationText
internal import ObjectStorage

extension SettingType where Value == BucketURL? {
    static var bucketURL: Self {
        Self("URL", "s3://bucket or s3://bucket/prefix, or nothing") { text in
            text.isEmpty ? .some(nil) : BucketURL(text).map(Optional.some)
        } format: {
            $0?.description ?? ""
        }
    }
}

extension SettingType where Value == ServiceURL? {
    static var serviceURL: Self {
        Self("URL", "a URL such as https://s3.example:9000, or nothing") { text in
            text.isEmpty ? .some(nil) : ServiceURL(text).map(Optional.some)
        } format: {
            $0?.description ?? ""
        }
    }
}

extension SettingType where Value == Secret {
    /// A secret, which is masked when formatted because formatted values are shown to users.
    static var secret: Self {
        Self("SECRET", "a text, or nothing", read: { Secret($0) }, format: { $0.description })
    }
}

extension SettingType where Value == String {
    static func optionalText(_ placeholder: String) -> Self {
        Self(placeholder, "a text, or nothing", read: { $0 }, format: { $0 })
    }

    /// How S3 encrypts an object.
    static var encryption: Self {
        Self("METHOD", "AES256, aws:kms, the ARN of a KMS key, or nothing") { text in
            ["", "AES256", "aws:kms"].first { $0.lowercased() == text.lowercased() }
                ?? (text.wholeMatch(of: /arn:[a-zA-Z0-9:\/_\-]{1,2000}/) == nil ? nil : text)
        } format: {
            $0
        }
    }

    /// An S3 storage class whose objects can be read without restoring them first.
    static var storageClass: Self {
        Self("CLASS", "a storage class other than GLACIER and DEEP_ARCHIVE, or nothing") { text in
            let isArchive = ["GLACIER", "DEEP_ARCHIVE"].contains(text.uppercased())
            return isArchive || text.wholeMatch(of: /[a-zA-Z0-9_.\-]{0,128}/) == nil
                ? nil : text.uppercased()
        } format: {
            $0
        }
    }
}
