internal import ArgumentParser
internal import BlockInspection
internal import ClusterInterface
internal import ConfigurationText
internal import Foundation
internal import MetricsModel
internal import QueryClient
internal import Services
internal import Settings

extension TenantsCommand {
    /// `engram tenants list`.
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "List the tenants and their usage.",
            discussion: """
                SERIES counts the series in memory, each once. REFUSED counts the samples that the \
                queried process has refused since it started; in a cluster, query a distributor. \
                BYTES is the size of the blocks, and is shown only if you name the store, for \
                example with --config, --data-directory or --store-url. A dash means that the \
                number is unknown. A token needs the scopes read and admin.
                """
        )

        @OptionGroup var target: ServerOrStore

        @Flag(help: "Print one JSON object per line.")
        var json = false

        func run() async throws {
            var table = TenantTable()
            if target.namesStore {
                try await StoreAccess.open(target.flags.arguments) { access in
                    table.add(try await BlockSelector().blocks(of: access.store, access.store))
                }
            }
            if try target.namesOnlyStoreURL {
                printError("warning: only the store is shown: --url names a server\n")
            } else {
                try await addServer(to: &table)
            }
            print(json ? try table.json : table.text, terminator: "")
            if !target.namesStore, !json {
                printError(
                    "For BYTES, name the store with --config, --data-directory or --store-url.\n"
                )
            }
        }

        private func addServer(to table: inout TenantTable) async throws {
            let http = ServiceMain.load(.engram, target.flags.arguments).settings.http
            let api = ServerAPI(
                try target.server ?? ServerOptions.server(listeningAs: http),
                tenant: nil,
                token: try target.token,
                environment: ProcessInfo.processInfo.environment
            )
            do {
                try await table.add(from: api)
            } catch let error as QueryFailure where target.namesStore {
                printError("warning: only the store is shown: \(error)\n")
            }
        }
    }
}
