// Use the libyaml inside Yams directly: Yams' own parser expands aliases without a limit, and compares keys as
// `String`.
internal import CYaml
internal import MetricsModel

/// Splits a text into the events of YAML: scalars, aliases, and the starts and ends of lists, mappings and documents.
final class EventParser {
    struct Event {
        enum Kind {
            case documentStart
            case scalar(String, YAMLNode.Style)
            case alias(ByteString)
            case sequenceStart
            case mappingStart
            /// The end of a list, a mapping or a document.
            case end
            case endOfText
        }

        let kind: Kind
        var anchor: ByteString?
        let position: YAMLPosition
    }

    // libyaml keeps pointers to the parser and the input bytes, so they must not move.
    private let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
    private let bytes: UnsafeMutableBufferPointer<UInt8>

    init(_ text: String) {
        bytes = .allocate(capacity: text.utf8.count)
        _ = bytes.initialize(from: text.utf8)
        parser.initialize(to: yaml_parser_t())
        precondition(yaml_parser_initialize(parser) == 1, "no memory for a parser")
        yaml_parser_set_input_string(parser, bytes.baseAddress, bytes.count)
    }

    deinit {
        yaml_parser_delete(parser)
        parser.deallocate()
        bytes.deallocate()
    }

    /// Returns the next event; after the last event, it keeps returning `endOfText`.
    func next() throws(YAMLError) -> Event {
        var event = yaml_event_t()
        guard yaml_parser_parse(parser, &event) == 1 else { throw failure }
        defer { yaml_event_delete(&event) }
        let position = Self.position(event.start_mark)
        func made(_ kind: Event.Kind, anchor: UnsafeMutablePointer<UInt8>? = nil) -> Event {
            Event(kind: kind, anchor: anchor.map(Self.name), position: position)
        }
        switch event.type {
        case YAML_STREAM_START_EVENT:
            try refuseTagDirectives()
            return try next()
        case YAML_DOCUMENT_START_EVENT: return made(.documentStart)
        case YAML_SCALAR_EVENT: return made(Self.scalar(event), anchor: event.data.scalar.anchor)
        case YAML_ALIAS_EVENT: return made(.alias(Self.name(event.data.alias.anchor)))
        case YAML_SEQUENCE_START_EVENT:
            return made(.sequenceStart, anchor: event.data.sequence_start.anchor)
        case YAML_MAPPING_START_EVENT:
            return made(.mappingStart, anchor: event.data.mapping_start.anchor)
        case YAML_SEQUENCE_END_EVENT, YAML_MAPPING_END_EVENT, YAML_DOCUMENT_END_EVENT:
            return made(.end)
        default: return made(.endOfText)
        }
    }

    private static func position(_ mark: yaml_mark_t) -> YAMLPosition {
        YAMLPosition(line: mark.line + 1, column: mark.column + 1)
    }

    private static func name(_ pointer: UnsafeMutablePointer<UInt8>) -> ByteString {
        ByteString(String(cString: pointer))
    }

    /// Converts a scalar event; only the tags `!!null` and `!!str` have an effect.
    ///
    /// Any other scalar gets its type from the field that it is decoded into.
    private static func scalar(_ event: yaml_event_t) -> Event.Kind {
        let scalar = event.data.scalar
        let tag = scalar.tag.map(name)
        guard tag != "tag:yaml.org,2002:null" else { return .scalar("", .plain) }
        let bytes = UnsafeBufferPointer(start: scalar.value, count: scalar.length)
        let style: YAMLNode.Style =
            switch scalar.style {
            case YAML_PLAIN_SCALAR_STYLE: tag == "tag:yaml.org,2002:str" ? .quoted : .plain
            case YAML_LITERAL_SCALAR_STYLE, YAML_FOLDED_SCALAR_STYLE: .block
            default: .quoted
            }
        return .scalar(String(decoding: bytes, as: UTF8.self), style)
    }

    /// Refuses `%TAG` at the start of a line before libyaml sees it.
    ///
    /// These directives can exhaust time and memory: libyaml compares each one with all others, and copies its prefix
    /// for each value that uses it.
    private func refuseTagDirectives() throws(YAMLError) {
        let lineStarts = ["\n", "\r", "\u{85}", "\u{2028}", "\u{2029}", "\u{feff}"]
        var start = 0
        while let offset = bytes[start...].firstIndex(of: UInt8(ascii: "%")) {
            start = offset + 1
            guard bytes[start...].starts(with: "TAG".utf8) else { continue }
            let before = bytes[..<offset].reversed()
            if offset == 0
                || lineStarts.contains(where: { before.starts(with: $0.utf8.reversed()) })
            {
                throw YAMLError(.tagDirective, at: position(ofByte: offset))
            }
        }
    }

    private var failure: YAMLError {
        let state = parser.pointee
        let reason = state.problem.map { String(cString: $0) } ?? "out of memory"
        // For characters that YAML does not allow, libyaml reports only the byte offset, not the line and column.
        guard state.error != YAML_READER_ERROR else {
            return YAMLError(.syntax(reason), at: position(ofByte: state.problem_offset))
        }
        let position = Self.position(state.problem_mark)
        // libyaml looks ahead, so it may reach its own, higher nesting limit before `YAMLReader` reaches ours.
        guard !reason.hasPrefix("Maximum nesting level") else {
            return YAMLError(.tooDeep(limit: YAMLLimits.maximumDepth), at: position)
        }
        return YAMLError(
            .syntax(reason, isIndentedWithTab: isIndentedWithTab(line: position.line)),
            at: position
        )
    }

    private func position(ofByte offset: Int) -> YAMLPosition {
        let before = bytes.prefix(offset)
        let line = before.reversed().prefix { $0 != UInt8(ascii: "\n") }
        return YAMLPosition(
            line: before.count { $0 == UInt8(ascii: "\n") } + 1,
            column: line.count { !UTF8.isContinuation($0) } + 1
        )
    }

    /// - Parameter line: The line number, starting at 1.
    private func isIndentedWithTab(line: Int) -> Bool {
        var rest = bytes[...]
        for _ in 1..<line {
            guard let end = rest.firstIndex(of: UInt8(ascii: "\n")) else { return false }
            rest = bytes[(end + 1)...]
        }
        return rest.first { $0 != UInt8(ascii: " ") } == UInt8(ascii: "\t")
    }
}
