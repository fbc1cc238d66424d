internal import ArgumentParser
internal import ConfigurationText
internal import Settings

/// The flags that configure the server and its store, `--section-some-key VALUE`.
///
/// ``separated(from:)`` puts them behind a `--`, so that the argument parser passes them on unchanged for
/// ``Configuration`` to check. The options declared here are only for help texts and shell completion.
struct ConfigurationFlags: ParsableArguments {
    @Option(
        help: ArgumentHelp("A YAML file with keys of the configuration.", valueName: "file"),
        completion: .file(extensions: ["yaml", "yml"])
    )
    private var config: String?

    @Flag(help: "Check the configuration, print it, and exit.")
    private var checkConfig = false

    @Option(
        name: keys,
        help: ArgumentHelp(
            "Any key of the configuration; engram help configuration lists them.",
            valueName: "value"
        )
    )
    private var key: [String] = []

    /// The arguments after `--`, which are passed to ``Configuration``.
    @Argument(parsing: .postTerminator, help: .hidden)
    var arguments: [String] = []

    /// Whether a flag is given, such as `--config`.
    func has(_ flag: String) -> Bool { arguments.contains { $0.prefix { $0 != "=" } == flag } }

    /// The flag names that are declared to the argument parser.
    ///
    /// While a shell completion script is generated, these are the flags of all configuration keys. Otherwise a single
    /// placeholder flag stands for all of them in help texts.
    private static var keys: NameSpecification {
        guard CompletionShell.requesting != nil else { return .customLong("section-some-key") }
        return NameSpecification(
            ConfigurationKey.all.filter { $0.executables.contains(.engram) }
                .map { .customLong(String($0.flag.dropFirst(2))) }
        )
    }

    /// Separates the configuration flags of a command line from its other arguments.
    ///
    /// Each flag is joined with its value as `--flag=value`. A misspelled flag that begins with a known section name
    /// also counts as a configuration flag, so that the error message can suggest the correct spelling.
    static func separated(from arguments: [String]) -> (rest: [String], flags: [String]) {
        let sections = Set(ConfigurationKey.all.compactMap { $0.flag.split(separator: "-").first })
        var (rest, flags) = ([String](), [String]())
        var left = arguments[...]
        while let argument = left.popFirst() {
            if argument == "--" { return (rest + [argument] + left, flags) }
            let isFlag =
                argument == "--check-config" || argument.prefix { $0 != "=" } == "--config"
                || sections.contains { argument.hasPrefix("--\($0)-") }
            guard isFlag else {
                rest.append(argument)
                continue
            }
            if argument != "--check-config", !argument.contains("="), let value = left.first,
                !value.hasPrefix("--")
            {
                left.removeFirst()
                flags.append("\(argument)=\(value)")
            } else {
                flags.append(argument)
            }
        }
        return (rest, flags)
    }
}
