/// Joins JavaScript modules into one text, so that a browser needs one request instead of a hundred.
///
/// Each module becomes a function that runs once and returns what it exports. Only the syntax that our files use is
/// supported: `import { a, b as c } from "…";`, `await import("…")`, and `export` before a function, a constant or a
/// class. The bundler relies on the layout that the code formatter gives these statements. Imports must have no cycles,
/// and the text of a template literal must not span lines.
struct ModuleBundle {
    /// All modules by their paths.
    private let texts: [String: String]
    /// The number of each bundled module by its path; module N is stored in the variable `mN`.
    private var numbers: [String: Int] = [:]
    private var result = ""

    /// Returns the text of the module `entry`, bundled with all modules that it imports.
    static func joined(_ entry: String, of texts: [String: String]) -> String {
        var bundle = ModuleBundle(texts: texts)
        bundle.add(entry)
        return bundle.result
    }

    private init(texts: [String: String]) { self.texts = texts }

    /// Appends a module to the bundle, after the modules that it imports.
    private mutating func add(_ path: String) {
        var body = ""
        var exports: [Substring] = []
        /// The text collected so far of an import statement, which may span several lines.
        var statement = ""
        for line in Self.code(of: texts[path] ?? "") {
            if !statement.isEmpty || line.hasPrefix("import {") {
                statement += line
                guard line.hasSuffix(";") else { continue }
                let module = number(of: statement, in: path)
                body += "const \(Self.bindings(statement)) = \(module);"
                statement = ""
            } else if line.hasPrefix("export ") {
                let declaration = line.dropFirst("export ".count)
                exports.append(Self.name(in: declaration))
                body += declaration
            } else if let call = line.firstRange(of: "await import(") {
                let end = line[call.upperBound...].firstIndex(of: ")") ?? line.endIndex
                let module = number(of: String(line[call.lowerBound...]), in: path)
                body += "\(line[..<call.lowerBound])\(module)\(line[end...].dropFirst())"
            } else {
                body += line
            }
            body += "\n"
        }
        let number = numbers.count
        numbers[path] = number
        result +=
            "const m\(number) = (() => {\n\(body)return { \(exports.joined(separator: ", ")) };\n})();\n"
    }

    /// Returns the lines without their indentation and without comments that begin a line; a browser needs neither.
    private static func code(of text: String) -> [Substring] {
        var isInComment = false
        return text.split(separator: "\n").compactMap { indented in
            let line = indented.drop { $0 == " " }
            guard isInComment || line.hasPrefix("/**") else {
                return line.hasPrefix("//") ? nil : line
            }
            guard let end = line.firstRange(of: "*/") else {
                isInComment = true
                return nil
            }
            isInComment = false
            return end.upperBound == line.endIndex ? nil : line[end.upperBound...]
        }
    }

    /// Returns the variable name of the module whose path is quoted in `text`, and bundles that module if needed.
    private mutating func number(of text: String, in importer: String) -> String {
        let quoted = text.split(separator: "\"", omittingEmptySubsequences: false)
        var parts = importer.split(separator: "/").dropLast().map(String.init)
        for part in quoted.dropFirst().first?.split(separator: "/") ?? [] {
            switch part {
            case ".": break
            case "..": _ = parts.popLast()
            default: parts.append(String(part))
            }
        }
        let path = parts.joined(separator: "/")
        if numbers[path] == nil { add(path) }
        return "m\(numbers[path] ?? 0)"
    }

    /// Converts the names of an import statement into a destructuring pattern.
    private static func bindings(_ statement: String) -> String {
        let names = statement.drop { $0 != "{" }.prefix { $0 != "}" }
        return names.replacing(" as ", with: ": ") + "}"
    }

    /// The name of the function, constant or class that a declaration introduces.
    private static func name(in declaration: Substring) -> Substring {
        let words = declaration.split(separator: " ")
        let name = words.first { !["async", "function", "const", "class"].contains($0) } ?? ""
        return name.prefix { $0.isLetter || $0.isNumber || $0 == "_" }
    }
}
