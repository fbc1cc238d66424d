import CJemalloc
import Services

/// The entry point of the querier, which answers the queries of a cluster.
@main
enum Main {
    static func main() async {
        engram_silence_dispatch()
        await ServiceMain.querier()
    }
}
