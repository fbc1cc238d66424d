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
            abstract: "List the tenants with what they use.",
            discussion: """
                SERIES are in memory, each counted once. REFUSED are samples since the start of \
                the process that is asked; in a cluster, ask a distributor. BYTES are those of \
                blocks, and need the store: --config, --data-directory or --store-url. A dash is a \
                number that is not known. A token needs the scopes read and admin.
                """
        )

        @OptionGroup var target: ServerOrStore

        @Flag(help: "Print a JSON object a line.")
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
