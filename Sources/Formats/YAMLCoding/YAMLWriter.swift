internal import CYaml
internal import MetricsModel

/// Writes a document in block style, without aliases, and without breaking long lines.
package final class YAMLWriter {
    // libyaml keeps a pointer to the emitter, so it must not move.
    private let emitter = UnsafeMutablePointer<yaml_emitter_t>.allocate(capacity: 1)
    private var bytes: [UInt8] = []

    /// Returns YAML text that ``YAMLReader`` reads back as the same values.
    ///
    /// Each scalar is written in its own ``YAMLNode/Style`` if its text allows that, and in quotes otherwise. A key is
    /// quoted unless it is a plain identifier.
    package static func text(of root: YAMLNode) -> String {
        let writer = YAMLWriter()
        writer.emit { yaml_stream_start_event_initialize($0, YAML_UTF8_ENCODING) }
        writer.emit { yaml_document_start_event_initialize($0, nil, nil, nil, 1) }
        writer.write(root)
        writer.emit { yaml_document_end_event_initialize($0, 1) }
        writer.emit { yaml_stream_end_event_initialize($0) }
        return String(decoding: writer.bytes, as: UTF8.self)
    }

    private init() {
        emitter.initialize(to: yaml_emitter_t())
        precondition(yaml_emitter_initialize(emitter) == 1, "no memory for an emitter")
        yaml_emitter_set_width(emitter, -1)
        yaml_emitter_set_unicode(emitter, 1)
        yaml_emitter_set_output(
            emitter,
            { writer, start, count in
                guard let writer else { return 0 }
                Unmanaged<YAMLWriter>.fromOpaque(writer).takeUnretainedValue().bytes +=
                    UnsafeBufferPointer(start: start, count: count)
                return 1
            },
            Unmanaged.passUnretained(self).toOpaque()
        )
    }

    deinit {
        yaml_emitter_delete(emitter)
        emitter.deallocate()
    }

    private func write(_ node: YAMLNode) {
        switch node.content {
        case .scalar(let text, let style): write(node.isNull ? "null" : text, style)
        case .sequence(let elements):
            emit { yaml_sequence_start_event_initialize($0, nil, nil, 1, YAML_ANY_SEQUENCE_STYLE) }
            for element in elements { write(element) }
            emit { yaml_sequence_end_event_initialize($0) }
        case .mapping(let entries):
            emit { yaml_mapping_start_event_initialize($0, nil, nil, 1, YAML_ANY_MAPPING_STYLE) }
            for entry in entries {
                write(entry.name, Self.isUsualName(entry.name) ? .plain : .quoted)
                write(entry.value)
            }
            emit { yaml_mapping_end_event_initialize($0) }
        }
    }

    private func write(_ text: String, _ style: YAMLNode.Style) {
        // Use double quotes if the text has line breaks other than \n, because no other style preserves such breaks.
        let hasOtherBreaks = text.unicodeScalars.contains {
            $0 == "\u{85}" || $0 == "\u{2028}" || $0 == "\u{2029}"
        }
        let style =
            switch hasOtherBreaks ? .quoted : style {
            case .plain: YAML_PLAIN_SCALAR_STYLE
            case .quoted: YAML_DOUBLE_QUOTED_SCALAR_STYLE
            case .block: YAML_LITERAL_SCALAR_STYLE
            }
        emit {
            yaml_scalar_event_initialize($0, nil, nil, text, Int32(text.utf8.count), 1, 1, style)
        }
    }

    /// Whether a text consists of ASCII letters, digits and underscores, and does not start with a digit.
    private static func isUsualName(_ text: String) -> Bool {
        let digits = UInt8(ascii: "0")...UInt8(ascii: "9")
        let letters = UInt8(ascii: "a")...UInt8(ascii: "z")
        guard let first = text.utf8.first, !digits.contains(first) else { return false }
        return text.utf8.allSatisfy {
            letters.contains($0 | 0x20) || digits.contains($0) || $0 == UInt8(ascii: "_")
        }
    }

    private func emit(_ initialize: (UnsafeMutablePointer<yaml_event_t>) -> Int32) {
        var event = yaml_event_t()
        // The events come in a valid order and have valid UTF-8, so only a lack of memory makes libyaml fail.
        let isWritten = initialize(&event) == 1 && yaml_emitter_emit(emitter, &event) == 1
        precondition(isWritten, "no memory to write YAML")
    }
}
