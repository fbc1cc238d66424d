internal import Logging

/// Writes the log of a process into the trace, and tells the cluster of the events that its checks need.
struct TraceLog: LogHandler {
    let process: SimulatedProcess
    let cluster: SimulatedCluster
    var metadata: Logger.Metadata = [:]
    var logLevel = Logger.Level.info

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    func log(event: LogEvent) {
        guard process.isAlive else { return }
        // The duration of a merge is measured in real time, so it differs from run to run.
        let fields = (event.metadata ?? [:]).filter { $0.key != "seconds" }.map {
            " \($0.key)=\($0.value)"
        }
        let line = event.message.description + fields.sorted().joined()
        process.note(line)
        switch event.message.description {
        case "merged blocks": cluster.figures.merges += 1
        case "moved block into the bucket": cluster.figures.blocksMoved += 1
        case "skipped a damaged log record": cluster.hasUnseenDamage = false
        case "the bucket lacks objects that the catalog names",
            "stored limits are not understood and ignored":
            cluster.fail(line)
        default: break
        }
    }
}
