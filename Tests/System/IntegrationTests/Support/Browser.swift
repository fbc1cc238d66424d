import ProcessSupport
import TestSupport

/// The installed Chromium, without a window.
enum Browser {
    static let path = Command.find("chromium-headless-shell") ?? Command.find("chromium")

    /// The elements of a page after its scripts have run.
    static func elements(of address: String) throws -> String {
        guard let path else { throw TestSupportError("chromium is not installed") }
        let profile = try ScratchFolder("chromium")
        return try Command.run([
            "timeout", "60", path, "--headless", "--no-sandbox", "--disable-gpu",
            "--disable-background-networking", "--disable-component-update", "--no-first-run",
            "--user-data-dir=\(profile.path)",
            // The budget is in the page's virtual time, which stands still while the page waits for a response.
            "--virtual-time-budget=10000", "--dump-dom", address,
        ])
    }
}
