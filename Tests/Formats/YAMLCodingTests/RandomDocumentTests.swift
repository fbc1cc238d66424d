import MetricsModel
import TestSupport
import Testing
import YAMLCoding

/// Random documents; a failure names the seed and the text.
@Suite struct RandomDocumentTests {
    private static let pieces = [
        "a", "b", "\u{e9}", "e\u{301}", " ", "  ", "\n", "\n\n", "\r", "\t", "\0", "\u{85}",
        "\u{2028}",
        "\u{feff}", "\u{1F600}", "null", "~", "<<", "&a ", "*a", "#", ": ", "- ", "? ", ",", "[",
        "]", "{",
        "}", "'", "\"", "\\", "|", ">", "!", "---", "...", "%TAG ", "1_0",
    ]

    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `what is written is read as the same values`(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        for _ in 0..<300 {
            let root = YAMLNode(.sequence([Self.node(depth: 3, &random)]))
            let text = YAMLWriter.text(of: root)
            let read = try #require(try YAMLReader.document(in: text))
            #expect(Self.shape(read) == Self.shape(root), "\(text.debugDescription)")
        }
    }

    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `a document with aliases is within the limits, or refused for them`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let limits = YAMLLimits(maximumNodeCount: 300, maximumRepeatedSize: 200)
        var (taken, refused) = (0, 0)
        for _ in 0..<200 {
            let text = Self.textWithAliases(&random)
            do throws(YAMLError) {
                let size = try YAMLReader.document(in: text, limits: limits).map(Self.size)
                #expect(
                    size.map { $0.nodes <= 300 && $0.bytes <= text.utf8.count + 200 } == true,
                    "\(text)"
                )
                taken += 1
            } catch {
                #expect(
                    [.tooManyNodes(limit: 300), .tooMuchRepeated(limit: 200)].contains(error.cause),
                    "\(text)"
                )
                refused += 1
            }
        }
        #expect(taken > 20 && refused > 20)
    }

    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `any text is read, or refused with a place and a short reason`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        for _ in 0..<1000 {
            let text = Self.text(upTo: 12, &random)
            do throws(YAMLError) {
                guard let root = try YAMLReader.document(in: text) else { continue }
                let list = YAMLNode(.sequence([root]))
                let again = try YAMLReader.document(in: YAMLWriter.text(of: list))
                #expect(again.map(Self.shape) == Self.shape(list), "\(text.debugDescription)")
            } catch {
                #expect(
                    error.position.line >= 1 && error.reason.utf8.count < 200,
                    "\(text.debugDescription)"
                )
            }
        }
    }

    private static func text(upTo count: Int, _ random: inout SeededGenerator) -> String {
        (0..<Int.random(in: 0...count, using: &random))
            .compactMap { _ in pieces.randomElement(using: &random) }.joined()
    }

    private static func node(depth: Int, _ random: inout SeededGenerator) -> YAMLNode {
        let count = Int.random(in: 0...3, using: &random)
        switch Int.random(in: 0...(depth == 0 ? 2 : 4), using: &random) {
        case 0: return YAMLNode(.scalar(text(upTo: 5, &random), .plain))
        case 1: return YAMLNode(.scalar(text(upTo: 5, &random), .quoted))
        case 2: return YAMLNode(.scalar(text(upTo: 5, &random), .block))
        case 3: return YAMLNode(.sequence((0..<count).map { _ in node(depth: depth - 1, &random) }))
        default:
            let keys = Set((0..<count).map { _ in ByteString(text(upTo: 2, &random)) }).sorted()
            return YAMLNode(
                .mapping(keys.map { .init($0.string, node(depth: depth - 1, &random)) })
            )
        }
    }

    /// Returns YAML with mappings that use aliases of earlier mappings, both in a merge key and in a list.
    private static func textWithAliases(_ random: inout SeededGenerator) -> String {
        var text =
            "- &a0 {x: \(String(repeating: "y", count: .random(in: 0...9, using: &random)))}\n"
        for level in 1...Int.random(in: 1...7, using: &random) {
            let lists = (0..<2).map { _ in
                (0..<Int.random(in: 0...3, using: &random))
                    .map { _ in "*a\(Int.random(in: 0..<level, using: &random))" }.joined(
                        separator: ", "
                    )
            }
            text += "- &a\(level) {<<: [\(lists[0])], k\(level): [\(lists[1])]}\n"
        }
        return text
    }

    /// The values without their styles and positions.
    private static func shape(_ node: YAMLNode) -> String {
        switch node.content {
        case .scalar(let text, _): node.isNull ? "null" : "\(Array(text.utf8))"
        case .sequence(let elements): "(\(elements.map(shape).joined(separator: " ")))"
        case .mapping(let entries):
            "{\(entries.map { "\(Array($0.name.utf8))=\(shape($0.value))" }.joined(separator: " "))}"
        }
    }

    private static func size(_ node: YAMLNode) -> (nodes: Int, bytes: Int) {
        let parts: [(nodes: Int, bytes: Int)] =
            switch node.content {
            case .scalar(let text, _): [(0, text.utf8.count)]
            case .sequence(let elements): elements.map(size)
            case .mapping(let entries):
                entries.flatMap { [(1, $0.name.utf8.count), size($0.value)] }
            }
        return parts.reduce((1, 0)) { ($0.0 + $1.nodes, $0.1 + $1.bytes) }
    }
}
