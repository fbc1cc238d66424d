import Commands

/// Every role in one process, and the commands for operators.
@main
enum Main {
    static func main() async {
        await EngramCommand.start()
    }
}
