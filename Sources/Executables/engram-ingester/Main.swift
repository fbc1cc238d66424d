import CJemalloc
import Services

/// The entry point of the ingester, which holds the recent samples of a cluster.
@main
enum Main {
    static func main() async {
        engram_silence_dispatch()
        await ServiceMain.ingester()
    }
}
