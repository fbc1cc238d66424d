import Testing

@testable import Commands

@Suite struct InstalledConfigurationTests {
    @Test(arguments: [
        ("doctor", "", true), ("tokens list", "", true), ("tokens list", "ENGRAM_URL", true),
        ("doctor", "ENGRAM_URL", false), ("doctor --url=http://x", "", false),
        ("tokens list --data-directory d", "", false),
        ("tokens list", "ENGRAM_STORE_URL_FILE", false),
        ("tokens list --help", "", false), ("serve", "", false), ("demo", "", false),
        ("parse up", "", false),
    ])
    func `only a command without a store takes the settings of the package`(
        line: String,
        variable: String,
        takes: Bool
    ) throws {
        let arguments = line.split(separator: " ").map(String.init)
        var installed = InstalledConfiguration(
            path: #filePath,
            defaultDirectory: "/none",
            environment: [variable: "x"]
        )
        #expect(
            try EngramCommand.arranged(arguments, installed: installed).contains(
                "--config=" + #filePath
            ) == takes
        )
        installed.path = "/none"
        #expect(
            try EngramCommand.arranged(arguments, installed: installed)
                == EngramCommand.arranged(arguments)
        )
    }
}
