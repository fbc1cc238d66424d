package import ClusterInterface
import StorageSchema

extension PostgresStore: RegistrationHistory {
    package func epochs(of instances: [String]) async throws -> [String: Int64] {
        try await read(.cluster) { connection in
            let rows = try connection.query(
                "select instance, epoch from ring_epochs where instance = any(\(.texts(instances)))"
            ) { (try $0.text(0), try $0.integer(1)) }
            return Dictionary(rows, uniquingKeysWith: max)
        }
    }

    package func awaitedIngesters() async throws -> [String] {
        try await read(.cluster) { connection in
            try connection.query(
                "select instance from unchecked_ingesters where went_back order by instance"
            ) { try $0.text(0) }
        }
    }

    package func noteLost(_ registrations: [LostRegistration]) async throws {
        let margin = LostRegistration.margin
        try await write(.allTenants) { connection in
            try Self.noteWentBack(connection)
            for lost in registrations {
                // Clear `left_at`. If the instance is not on the ring, the next listing of departed instances fills in
                // the current time, so the instance is treated as having just left.
                try connection.execute(
                    """
                    insert into ring_epochs (instance, epoch) values (\(lost.instance), \(lost.epoch))
                    on conflict (instance) do update
                        set epoch = greatest(ring_epochs.epoch, excluded.epoch), left_at = null
                    """
                )
                guard lost.isAwaited else { continue }
                try connection.execute(
                    """
                    insert into unchecked_ingesters (instance, start_time, end_time, reached, since, went_back)
                    select \(lost.instance), least(greatest(max(progress), \(max(0, lost.joinedAt - margin))), \(Self.now)),
                        \(Self.now) + \(margin), greatest(max(progress), \(lost.joinedAt + margin)), \(Self.now), true
                    from store_terms where term <> \(connection.term) and progress <= \(lost.seenAt + margin)
                    on conflict (instance) do nothing
                    """
                )
            }
        }
    }
}
