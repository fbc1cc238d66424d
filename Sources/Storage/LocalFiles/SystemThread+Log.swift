internal import Machine

extension SystemThread {
    /// Starts a thread that writes or replays a log.
    static func startForLog(_ run: sending @escaping () -> Void) throws(FileLogError) {
        do {
            try start(run)
        } catch {
            throw .system(operation: "start thread", path: "", code: error.code)
        }
    }
}
