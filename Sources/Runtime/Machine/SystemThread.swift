internal import Glibc

/// Starts threads for work that blocks.
package enum SystemThread {
    /// The system could not create another thread.
    package struct Failure: Error {
        /// The error code, an `errno` value.
        package let code: Int32
    }

    private final class Body {
        let run: () -> Void

        init(_ run: @escaping () -> Void) { self.run = run }
    }

    /// Runs a closure on a new thread; the thread ends when the closure returns.
    package static func start(_ run: sending @escaping () -> Void) throws(Failure) {
        let body = Unmanaged.passRetained(Body(run))
        var thread = pthread_t()
        let code = pthread_create(
            &thread,
            nil,
            { argument in
                guard let argument else { return nil }
                Unmanaged<Body>.fromOpaque(argument).takeRetainedValue().run()
                return nil
            },
            body.toOpaque()
        )
        guard code == 0 else {
            body.release()
            throw Failure(code: code)
        }
        pthread_detach(thread)
    }
}
