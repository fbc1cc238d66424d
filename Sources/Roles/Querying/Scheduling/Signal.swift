internal import Glibc

/// Wakes one thread once.
final class Signal: @unchecked Sendable {
    // The functions of the semaphore synchronise its memory.
    private let semaphore = UnsafeMutablePointer<sem_t>.allocate(capacity: 1)

    init() { sem_init(semaphore, 0, 0) }

    deinit {
        sem_destroy(semaphore)
        semaphore.deallocate()
    }

    @Sendable func send(_: Bool) { sem_post(semaphore) }

    func wait() { while sem_wait(semaphore) != 0 {} }
}
