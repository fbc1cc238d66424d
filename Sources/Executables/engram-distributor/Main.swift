import CJemalloc
import Services

/// The entry point of the distributor, which receives the writes of a cluster.
@main
enum Main {
    static func main() async {
        engram_silence_dispatch()
        await ServiceMain.distributor()
    }
}
