internal import ArgumentParser
internal import Foundation
internal import Settings

/// `engram convert`.
struct ConvertCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "convert",
        abstract: "Translate the configuration of Cortex or Mimir.",
        discussion: """
            Writes engram.yaml and, for a runtime configuration, engram-overrides.yaml. Values \
            that have a different meaning in Engram are translated. The command lists the settings \
            that it added to preserve defaults of Cortex or Mimir. It also lists the settings that \
            it left out, each with the reason.
            """
    )

    @Flag(help: "Use the defaults of Mimir, even if the configuration has no Mimir-specific keys.")
    var mimir = false

    @Option(help: "The folder for the new files.", completion: .directory)
    var output = "."

    @Argument(help: "The configuration.", completion: .file())
    var config: String

    @Argument(help: "The runtime configuration, which has the overrides.", completion: .file())
    var overrides: String?

    func run() throws {
        let folder = URL(fileURLWithPath: output, isDirectory: true)
        var isFolder: ObjCBool = false
        guard FileManager.default.fileExists(atPath: folder.path, isDirectory: &isFolder),
            isFolder.boolValue
        else { throw CommandFailure("\(output) is not a folder") }
        let target = folder.appending(path: "engram.yaml")
        let overridesTarget = folder.appending(path: "engram-overrides.yaml")
        let conversion = try CortexConversion(
            of: try Self.read(config),
            overrides: try overrides.map(Self.read),
            from: mimir ? .mimir : .cortex,
            overridesPath: overridesTarget.standardizedFileURL.path
        )
        let files =
            [(target, conversion.configuration)]
            + (conversion.overrides.map { [(overridesTarget, $0)] } ?? [])
        for (url, _) in files where FileManager.default.fileExists(atPath: url.path) {
            throw CommandFailure("\(url.path) exists; choose another folder with --output")
        }
        for (url, text) in files { try Self.write(text, to: url) }
        if let note = conversion.originNote { Commands.print("\n" + note) }
        Self.print(conversion.added, below: "Added, because these are defaults there:")
        Self.print(conversion.leftOut, below: "Left out or changed:")
    }

    private static func read(_ path: String) throws -> CortexConversion.File {
        do throws(CommandFailure) {
            return CortexConversion.File(path: path, bytes: Array(try TextFile.read(path).utf8))
        } catch {
            throw CommandFailure("cannot read \(path): \(error)")
        }
    }

    private static func write(_ text: String, to url: URL) throws {
        do {
            try Data(text.utf8).write(to: url, options: .withoutOverwriting)
        } catch {
            throw CommandFailure("cannot write \(url.path): \(error.localizedDescription)")
        }
        Commands.print("Wrote \(url.path)")
    }

    private static func print(_ lines: [String], below title: String) {
        guard !lines.isEmpty else { return }
        Commands.print("\n\(title)\n" + lines.map { "  \($0)" }.joined(separator: "\n"))
    }
}
