internal import Machine

/// The first steps that `engram` prints once it is ready.
enum Announcement {
    /// - Parameter needsToken: Whether clients need an access token.
    static func write(url: String, needsToken: Bool) {
        let note =
            needsToken
            ? "\n  Clients need an access token; engram help tokens says how to create one.\n" : ""
        StandardError.write(
            """

            Engram is ready at \(url)
            \(note)
              A first query (Engram stores its own metrics):
                curl '\(url)/prometheus/api/v1/query?query=engram_build_info'

              Prometheus, in prometheus.yml:
                remote_write:
                  - url: \(url)/api/v1/push

              Grafana: add a data source of type Prometheus with the URL \(url)/prometheus


            """
        )
    }
}
