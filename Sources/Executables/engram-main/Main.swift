import CJemalloc
import Commands

/// The entry point of `engram`, which runs all roles in one process and has the commands for operators.
@main
enum Main {
    static func main() async {
        engram_silence_dispatch()
        await EngramCommand.start()
    }
}
