import MetricsModel
import Testing
import YAMLCoding

@Suite struct YAMLReaderTests {
    private func read(_ text: String) throws -> YAMLNode {
        try #require(try YAMLReader.document(in: text))
    }

    private func refusal(_ text: String, limits: YAMLLimits = .standard) -> YAMLError? {
        #expect(throws: YAMLError.self) { try YAMLReader.document(in: text, limits: limits) }
    }

    @Test func `values know their lines and columns`() throws {
        let root = try read("a: 1\nb:\n  - é: x\n")
        #expect(root.mapping?.map(\.position.line) == [1, 2])
        #expect(root["b"]?.sequence?.first?["é"]?.position == YAMLPosition(line: 3, column: 8))
    }

    @Test(arguments: ["", "# nothing\n", "---\n", "null", "~\n---\n"])
    func `an empty document is nil`(text: String) throws {
        #expect(try YAMLReader.document(in: text) == nil)
    }

    @Test func `a byte-order mark is skipped`() throws {
        #expect(try read("\u{feff}a: 1\nb: 2\n").mapping?.map(\.name) == ["a", "b"])
    }

    @Test func `keys that only look alike are different`() throws {
        let root = try read("\u{e9}: composed\ne\u{301}: decomposed\n")
        #expect(root["\u{e9}"]?.text == "composed" && root["e\u{301}"]?.text == "decomposed")
        let merged = try read("<<: {\u{e9}: 1}\ne\u{301}: 2\n")
        #expect(merged.mapping?.count == 2)
    }

    @Test func `own entries replace merged ones, and earlier merged ones replace later ones`()
        throws
    {
        let root = try read(
            """
            one: &one {a: 1, b: 1}
            two: &two {<<: {d: 2}, b: 2, c: 2}
            all: {<<: [*one, *two], a: 0, "<<": text}
            """
        )
        let entries = try #require(root["all"]?.mapping)
        #expect(
            entries.map { "\($0.name)=\($0.value.text ?? "")" } == [
                "a=0", "<<=text", "b=1", "c=2", "d=2",
            ]
        )
        #expect(entries.map(\.isMerged) == [false, false, true, true, true])
    }

    @Test func `a long chain of merge keys is not deep`() throws {
        let chain = (1...300).map { "a\($0): &a\($0) {<<: *a\($0 - 1)}\n" }.joined()
        #expect(try read("a0: &a0 {x: 1}\n" + chain)["a300"]?["x"]?.integer == 1)
    }

    @Test(arguments: [
        ("a: 1\nb: 2\na: 3\n", #"line 3, column 1: the key "a" is already set in line 1"#),
        ("a: 'open\n", "line 2, column 1: found unexpected end of stream"),
        (
            "a:\n\tb: 1\n",
            "line 2, column 1: found character that cannot start any token; indent with spaces, not with tabs"
        ),
        ("a: 1\né: \u{7}\n", "line 2, column 4: control characters are not allowed"),
        (
            "a: 1\nb: *secret\n",
            "line 2, column 4: this alias has no anchor before it; a text that starts with * needs quotes"
        ),
        (
            "&a [*a]",
            "line 1, column 5: this alias has no anchor before it; a text that starts with * needs quotes"
        ),
        ("[a]: 1", "line 1, column 1: a key must be a text, not a list or a mapping"),
        (
            "a:\n  <<: [1]",
            "line 2, column 3: the value of << must be a mapping or a list of mappings"
        ),
        (
            "a: 1\n---\n---\nb: 2\n",
            "line 3, column 1: a second YAML document starts here; only one is allowed"
        ),
        (
            "# x\n%TAG ! tag:a,2000:\n---\na: 1\n",
            "line 2, column 1: %TAG directives are not supported"
        ),
    ])
    func `a mistake is named with its place`(text: String, message: String) {
        #expect(refusal(text)?.description == message)
    }

    @Test func `empty documents may follow the first one`() throws {
        #expect(try read("---\na: 100%TAG x\n---\n# nothing\n---\n")["a"]?.text == "100%TAG x")
    }

    @Test func `all documents are read but the empty ones, within one limit`() throws {
        let roots = try YAMLReader.documents(in: "---\n---\na: 1\n---\n~\n...\n---\na: 2\n---\n")
        #expect(roots.map { $0["a"]?.integer } == [1, 2])
        #expect(throws: YAMLError.self) { try YAMLReader.documents(in: "a: 1\n---\n[broken") }
        let limits = YAMLLimits(maximumNodeCount: 5, maximumRepeatedSize: 0)
        #expect(throws: YAMLError.self) {
            try YAMLReader.documents(in: "a: 1\n---\nb: 2", limits: limits)
        }
    }

    @Test(arguments: [("[", "]"), ("{<<: [", "]}")])
    func `aliases that multiply are refused at the alias that passes the limit`(
        start: String,
        end: String
    ) {
        let levels = (1...10).map { level in
            let aliases = Array(repeating: "*a\(level - 1)", count: 9).joined(separator: ", ")
            return "a\(level): &a\(level) \(start)\(aliases)\(end)\n"
        }
        let error = refusal("a0: &a0 {x: 1}\n" + levels.joined())
        #expect(error?.cause == .tooManyNodes(limit: 1_000_000) && error?.position.line == 7)
    }

    @Test func `the limits count what aliases repeat, and no star in a text`() throws {
        let text = "[&a [abc, de], *a, *a, x * y & z]"
        let limits = YAMLLimits(maximumNodeCount: 11, maximumRepeatedSize: 10)
        #expect(try YAMLReader.document(in: text, limits: limits)?.sequence?.count == 4)
        let fewer = YAMLLimits(maximumNodeCount: 10, maximumRepeatedSize: 10)
        #expect(refusal(text, limits: fewer)?.cause == .tooManyNodes(limit: 10))
        let smaller = YAMLLimits(maximumNodeCount: 11, maximumRepeatedSize: 9)
        #expect(refusal(text, limits: smaller)?.cause == .tooMuchRepeated(limit: 9))
    }

    @Test func `nesting has a limit, also through aliases`() throws {
        func nested(_ depth: Int, _ inner: String = "") -> String {
            String(repeating: "[", count: depth) + inner + String(repeating: "]", count: depth)
        }
        #expect(try read(nested(100)).sequence?.count == 1)
        for text in [
            nested(101), nested(100_000), String(repeating: "- ", count: 2000),
            "[&a \(nested(50)), \(nested(50, "*a"))]",
        ] {
            #expect(
                refusal(text)?.reason == "lists and mappings are nested more than 100 levels deep"
            )
        }
    }

    @Test func `a long key is cut in a message, between characters`() {
        let key = "x" + String(repeating: "é", count: 400)
        let excerpt = "x" + String(repeating: "é", count: 99) + "…"
        #expect(refusal("\(key): 1\n\(key): 2")?.cause == .repeatedKey(key: excerpt, firstLine: 1))
    }
}
