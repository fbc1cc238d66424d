/// The schemas of both stores, embedded into the executables.
///
/// A migration is a pair of files in `sql`, one for each database, and a line here.
public enum SchemaMigrations {
    private typealias Files = PackageResources

    private static let steps: [(name: String, postgres: [UInt8], sqlite: [UInt8])] = [
        ("blocks", Files._001_blocks_postgres_sql, Files._001_blocks_sqlite_sql),
        ("ring", Files._002_ring_postgres_sql, Files._002_ring_sqlite_sql),
        ("compaction", Files._003_compaction_postgres_sql, Files._003_compaction_sqlite_sql),
        ("deletions", Files._004_deletions_postgres_sql, Files._004_deletions_sqlite_sql),
        ("stored", Files._005_stored_postgres_sql, Files._005_stored_sqlite_sql),
        ("distributors", Files._006_distributors_postgres_sql, Files._006_distributors_sqlite_sql),
        ("ha_elections", Files._007_ha_elections_postgres_sql, Files._007_ha_elections_sqlite_sql),
        (
            "tenant_overrides", Files._008_tenant_overrides_postgres_sql,
            Files._008_tenant_overrides_sqlite_sql
        ),
        ("departures", Files._009_departures_postgres_sql, Files._009_departures_sqlite_sql),
        (
            "access_tokens", Files._010_access_tokens_postgres_sql,
            Files._010_access_tokens_sqlite_sql
        ),
        (
            "departure_times", Files._011_departure_times_postgres_sql,
            Files._011_departure_times_sqlite_sql
        ),
        ("rules", Files._012_rules_postgres_sql, Files._012_rules_sqlite_sql),
        ("losses", Files._013_losses_postgres_sql, Files._013_losses_sqlite_sql),
        ("terms", Files._014_terms_postgres_sql, Files._014_terms_sqlite_sql),
        ("log_stamps", Files._015_log_stamps_postgres_sql, Files._015_log_stamps_sqlite_sql),
        ("objects", Files._016_objects_postgres_sql, Files._016_objects_sqlite_sql),
        ("retention", Files._017_retention_postgres_sql, Files._017_retention_sqlite_sql),
        ("places", Files._018_places_postgres_sql, Files._018_places_sqlite_sql),
        ("recovery", Files._019_recovery_postgres_sql, Files._019_recovery_sqlite_sql),
        ("copies", Files._020_copies_postgres_sql, Files._020_copies_sqlite_sql),
        ("space", Files._021_space_postgres_sql, Files._021_space_sqlite_sql),
        ("settings", Files._022_settings_postgres_sql, Files._022_settings_sqlite_sql),
        ("timelines", Files._023_timelines_postgres_sql, Files._023_timelines_sqlite_sql),
        ("numbers", Files._024_numbers_postgres_sql, Files._024_numbers_sqlite_sql),
        ("applied", Files._025_applied_postgres_sql, Files._025_applied_sqlite_sql),
        ("removals", Files._026_removals_postgres_sql, Files._026_removals_sqlite_sql),
        ("marks", Files._027_marks_postgres_sql, Files._027_marks_sqlite_sql),
        ("imports", Files._028_imports_postgres_sql, Files._028_imports_sqlite_sql),
        ("zones", Files._029_zones_postgres_sql, Files._029_zones_sqlite_sql),
        ("uploads", Files._030_uploads_postgres_sql, Files._030_uploads_sqlite_sql),
        ("stalled", Files._031_stalled_postgres_sql, Files._031_stalled_sqlite_sql),
    ]

    public static let postgres = steps.enumerated().map { index, step in
        Migration(version: index + 1, name: step.name, bytes: step.postgres)
    }

    public static let sqlite = steps.enumerated().map { index, step in
        Migration(version: index + 1, name: step.name, bytes: step.sqlite)
    }
}
