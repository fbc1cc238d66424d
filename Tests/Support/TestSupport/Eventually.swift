/// Lets other tasks run until the condition holds; the time limit of the test ends it.
package func eventually(_ condition: () -> Bool) async {
    while !condition(), !Task.isCancelled { await Task.yield() }
}
