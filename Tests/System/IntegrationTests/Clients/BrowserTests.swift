import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    /// Web pages of other origins, in a real browser.
    @Suite(
        .enabled(if: Browser.path != nil, "chromium is not installed"),
        .enabled(if: NginxProcess.isInstalled, "nginx is not installed")
    )
    struct BrowserTests {}
}

extension IntegrationTests.BrowserTests {
    /// A page that reads a sample with a header that needs a preflight, and tries to delete it.
    private static func page(for engram: EngramProcess) -> String {
        """
        <!doctype html><title>Another site</title><p id="result"></p><script type="module">
        const api = "http://127.0.0.1:\(engram.port)/prometheus/api/v1";
        const form = new URLSearchParams({"match[]": "m"});
        await fetch(`${api}/admin/tsdb/delete_series`, {method: "POST", mode: "no-cors", body: form});
        const result = document.getElementById("result");
        try {
            const headers = {"X-Scope-OrgID": "team-a"};
            const response = await fetch(`${api}/query?query=m`, {headers});
            result.textContent = (await response.json()).data.result[0].value[1];
        } catch (error) { result.textContent = error.name; }
        </script>

        """
    }

    @Test func `a page reads only if its origin may, and changes nothing`() throws {
        let pages = try ScratchFolder("pages")
        let nginx = try NginxProcess(server: "root \(pages.path);")
        let engram = try EngramProcess.single([
            "--http-cors-origin", "http://localhost:\(nginx.port)",
        ])
        try pages.write(Self.page(for: engram), to: "index.html")
        var body = WriteRequestEncoder()
        body.add(["__name__": "m"], timestamp: Moment.now, value: 42)
        #expect(try engram.send(.push(body)).status == 204)

        let allowed = try Browser.elements(of: "http://localhost:\(nginx.port)/")
        #expect(allowed.contains(#"<p id="result">42</p>"#), "\(allowed)")
        let other = try Browser.elements(of: "http://127.0.0.1:\(nginx.port)/")
        #expect(other.contains(#"<p id="result">TypeError</p>"#), "\(other)")
        #expect(try engram.queries().instant("m", at: Moment.now).count == 1)
        let deletions = try engram.send(.get("/prometheus/api/v1/admin/tsdb/deletions"))
        #expect(deletions.status == 200 && !deletions.text.contains("ordered"))
    }
}
