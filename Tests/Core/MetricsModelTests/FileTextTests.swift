import MetricsModel
import Testing

/// Files as editors and shells save them.
@Suite struct FileTextTests {
    private static let text = "a: ü\n# \u{1F600}\n"

    /// The text in UTF-16, with or without a byte-order mark.
    private static func utf16(_ text: String, isBigEndian: Bool, hasMark: Bool) -> [UInt8] {
        ((hasMark ? [0xFEFF] : []) + Array(text.utf16)).flatMap { unit -> [UInt8] in
            let bytes = [UInt8(unit >> 8), UInt8(unit & 0xFF)]
            return isBigEndian ? bytes : bytes.reversed()
        }
    }

    @Test func `UTF-8 and UTF-16 are read with and without a byte-order mark`() throws {
        #expect(try FileText.decode(Array(Self.text.utf8)) == Self.text)
        #expect(try FileText.decode([0xEF, 0xBB, 0xBF] + Self.text.utf8) == Self.text)
        for isBigEndian in [false, true] {
            for hasMark in [false, true] {
                let bytes = Self.utf16(Self.text, isBigEndian: isBigEndian, hasMark: hasMark)
                #expect(try FileText.decode(bytes) == Self.text)
            }
        }
        for mark: [UInt8] in [[], [0xEF, 0xBB, 0xBF], [0xFF, 0xFE], [0xFE, 0xFF]] {
            #expect(try FileText.decode(mark) == "")
        }
        #expect(try FileText.decode([0x61]) == "a")
    }

    @Test(
        arguments: [
            // Latin-1 and Windows-1252.
            (
                Array("a: 1\nb: f".utf8) + [0xFC, 0x72],
                "line 2, byte 10 of the file: 0xFC is not UTF-8"
            ),
            ([0x80], "line 1, byte 1 of the file: 0x80 is not UTF-8"),
            // A character that is cut off.
            ([0x61, 0x0A, 0xE2, 0x82], "line 2, byte 3 of the file: 0xE2 is not UTF-8"),
            ([0x61, 0x62, 0x00, 0xFF], "line 1, byte 3 of the file: 0x00 is not UTF-8"),
            // Half of a surrogate pair, and half of a UTF-16 code unit.
            (
                [0xFF, 0xFE, 0x0A, 0, 0x3D, 0xD8, 0x61, 0],
                "line 2, byte 5 of the file: 0x3D is not UTF-16"
            ),
            ([0xFF, 0xFE, 0x61, 0, 0x00, 0xDE], "line 1, byte 5 of the file: 0x00 is not UTF-16"),
            ([0xFE, 0xFF, 0, 0x61, 0], "line 1, byte 5 of the file: 0x00 is not UTF-16"),
            // UTF-32.
            ([0xFF, 0xFE, 0, 0, 0x61, 0, 0, 0], "line 1, byte 3 of the file: 0x00 is not UTF-16"),
        ] as [([UInt8], String)]
    )
    func `other encodings are refused with the first wrong byte`(
        bytes: [UInt8],
        message: String
    ) {
        let error = #expect(throws: FileTextError.self) { try FileText.decode(bytes) }
        #expect(error?.description == message + " text; save the file as UTF-8")
    }
}
