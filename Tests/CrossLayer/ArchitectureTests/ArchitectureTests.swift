import Foundation
import TestSupport
import Testing

/// Checks that each target keeps the rules of its ``Layer``.
@Suite struct ArchitectureTests {
    @Test func `every folder of Sources is a layer`() throws {
        let names = try FileManager.default.contentsOfDirectory(
            atPath: Checkout.file("Sources").path
        )
        #expect(names.filter { Layer(rawValue: $0) == nil } == [])
    }

    @Test func `targets import only what their layer allows`() throws {
        let tree = try SourceTree.read()
        for (target, files) in tree.files {
            let layer = try #require(tree.layers[target])
            for file in files {
                for module in file.imports where module != target {
                    guard let other = tree.layers[module] else { continue }
                    #expect(layer.mayImport(other), "\(file.path) imports \(module)")
                }
            }
        }
    }

    @Test func `no folder has too many files to take in`() throws {
        let folders = try SourceTree.read().files.values.joined()
            .map { $0.path.split(separator: "/").dropLast().joined(separator: "/") }
        for (folder, files) in Dictionary(grouping: folders, by: \.self) {
            #expect(files.count <= 30, "\(folder) needs folders by topic")
        }
    }

    @Test func `the core imports no Foundation`() throws {
        for file in try coreFiles() {
            for module in file.imports {
                #expect(!module.hasPrefix("Foundation"), "\(file.path) imports \(module)")
            }
        }
    }

    @Test(arguments: [
        "ContinuousClock", "SuspendingClock", "Date()", "clock_gettime", "gettimeofday",
        "Task.sleep",
        "SystemRandomNumberGenerator", ".random(in:", ".shuffled()", ".randomElement()", "open(",
        "socket(",
    ])
    func `the core uses no clock, random numbers or files`(word: String) throws {
        for file in try coreFiles() {
            // A generator from the caller makes random numbers repeatable.
            for line in file.lines(with: [word])
            where !line.contains("using:") && !isPartOfLongerName(word, in: line) {
                Issue.record("\(file.path) has \(word): \(line)")
            }
        }
    }

    @Test func `only the system clock reads the time of day`() throws {
        let words = ["Date()", "Date.now", "CLOCK_REALTIME", "gettimeofday", "time(nil)"]
        let readers = try productFiles().filter { !$0.lines(with: words).isEmpty }
        // The semaphore is an exception, because a POSIX semaphore takes its deadline as a time of day.
        #expect(
            readers.map(\.path).sorted() == [
                "Machine/Semaphore.swift", "Machine/SystemClock.swift",
            ]
        )
    }

    /// Swift 6.3 crashes when it binds a closure as a task-local value.
    ///
    /// This happens only in optimized builds, which the other tests do not use.
    @Test func `no task-local value is a closure`() throws {
        let files = try productFiles()
        let aliases = files.flatMap { $0.lines(with: ["typealias "]) }.filter { $0.contains("->") }
            .compactMap { $0.firstMatch(of: /typealias (\w+)/).map { ": \($0.1)?" } }
        let declarations = files.flatMap { $0.lines(with: ["@TaskLocal"]) }
        #expect(!aliases.isEmpty && !declarations.isEmpty)
        for line in declarations {
            #expect(!(aliases + ["->"]).contains { line.contains($0) }, "\(line)")
        }
    }

    @Test func `every metric is made with its help text`() throws {
        let withoutHelp =
            /\b(Counter|Gauge|Meter|Timer)\(\s*label: [^,)]+(\)|,\s*(dimensions|factory):)/
        for file in try productFiles()
        where file.imports.contains("CoreMetrics") && file.text.hasBytes(of: "label: ") {
            let found = file.text.firstMatch(of: withoutHelp)
            #expect(found?.output.0 == nil, "\(file.path)")
        }
    }

    @Test func `the check finds what is forbidden`() {
        let file = SourceTree.File(
            path: "PromQL/X.swift",
            lines: ["public import Querying", "import struct Foundation.Date", "// import Nothing"]
        )
        #expect(file.imports == ["Querying", "Foundation"])
        #expect(!Layer.core.mayImport(.roles) && !Layer.roles.mayImport(.storage))
    }

    private func productFiles() throws -> [SourceTree.File] {
        let tree = try SourceTree.read()
        return tree.files.filter { tree.layers[$0.key] != .support }.flatMap(\.value)
    }

    private func coreFiles() throws -> [SourceTree.File] {
        let tree = try SourceTree.read()
        // `Ruling` is a role, but it follows the rules for pure targets too, except in its folder `Ruler`.
        let pure = tree.layers.filter { $0.value.isPure || $0.key == "Ruling" }
        let files = pure.keys.flatMap { tree.files[$0] ?? [] }
            .filter { !$0.path.hasPrefix("Ruling/Ruler/") }
        #expect(!files.isEmpty)
        return files
    }

    /// `reopen(` is not `open(`.
    private func isPartOfLongerName(_ word: String, in line: Substring) -> Bool {
        guard word.hasSuffix("("), let range = line.range(of: word),
            range.lowerBound > line.startIndex
        else {
            return false
        }
        let before = line[line.index(before: range.lowerBound)]
        return before.isLetter || before == "." || before == "_" || line.contains("func ")
    }

    @Test func `no two top-level types have the same name`() throws {
        let kinds: Set<Substring> = ["struct", "class", "enum", "actor", "protocol"]
        var paths: [Substring: [String]] = [:]
        let tree = try SourceTree.read()
        let targets = tree.files.filter { tree.layers[$0.key] != .support }
        for file in targets.values.joined() {
            for line in file.code where line.first != " " {
                let words = line.split(separator: " ")
                guard !words.contains("import"),
                    let name = words.drop(while: { !kinds.contains($0) }).dropFirst().first
                else { continue }
                paths[name.prefix { $0.isLetter || $0.isNumber }, default: []].append(file.path)
            }
        }
        // Each executable has an entry point.
        paths["Main"] = nil
        #expect(paths.count > 100)
        for (name, files) in paths { #expect(files.count == 1, "\(name) is declared in \(files)") }
    }
}
