package import ClusterInterface
package import MetricsModel

/// An SQL statement with its values, for both PostgreSQL and SQLite.
///
/// An interpolated value becomes a parameter, never text. An interpolated statement becomes a part of this one:
///
/// ```swift
/// "select epoch from leases where name = \(name) \(.forUpdate)"
/// ```
///
/// `SQLStatement+Dialects.swift` defines the fragments that differ between the two databases.
package struct SQLStatement: ExpressibleByStringInterpolation, Sendable {
    enum Part: Sendable {
        case text(String)
        case value(SQLValue)
        case either(postgres: String, sqlite: String)
    }

    var parts: [Part]

    package init(stringLiteral text: String) { parts = [.text(text)] }

    package init(stringInterpolation interpolation: StringInterpolation) {
        parts = interpolation.parts
    }

    /// A piece of SQL that differs between the databases.
    package static func either(postgres: String, sqlite: String) -> SQLStatement {
        var statement: SQLStatement = ""
        statement.parts = [.either(postgres: postgres, sqlite: sqlite)]
        return statement
    }

    /// Elements separated by commas, for `in (…)`.
    package static func list(_ values: [SQLStatement]) -> SQLStatement {
        var list: SQLStatement = ""
        for (index, value) in values.enumerated() {
            if index > 0 { list.parts.append(.text(", ")) }
            list.parts += value.parts
        }
        return list
    }

    /// The text for one of the databases, and the values of its parameters in order.
    package func written(for dialect: SQLDialect) -> (text: String, values: [SQLValue]) {
        var text = ""
        var values: [SQLValue] = []
        for part in parts {
            switch part {
            case .text(let words): text += words
            case .either(let postgres, let sqlite):
                text += dialect == .postgres ? postgres : sqlite
            case .value(let value):
                values.append(value)
                text += dialect == .postgres ? "$\(values.count)" : "?"
            }
        }
        return (text, values)
    }

    package struct StringInterpolation: StringInterpolationProtocol {
        var parts: [Part] = []

        package init(literalCapacity: Int, interpolationCount: Int) {
            parts.reserveCapacity(2 * interpolationCount + 1)
        }

        package mutating func appendLiteral(_ text: String) {
            if !text.isEmpty { parts.append(.text(text)) }
        }

        package mutating func appendInterpolation(_ part: SQLStatement) { parts += part.parts }

        package mutating func appendInterpolation(_ value: SQLValue) { parts.append(.value(value)) }

        package mutating func appendInterpolation(_ text: String) {
            parts.append(.value(.text(text)))
        }

        package mutating func appendInterpolation(_ number: Int64?) {
            parts.append(.value(.integer(number)))
        }

        package mutating func appendInterpolation(_ number: Int) {
            parts.append(.value(.integer(Int64(number))))
        }

        package mutating func appendInterpolation(_ tenant: TenantID) {
            parts.append(.value(.text(tenant.name)))
        }

        package mutating func appendInterpolation(_ id: BlockID) { parts.append(.value(.id(id))) }
    }
}

/// A parameter value of a statement.
///
/// Each database has its own SQL type for each case.
package enum SQLValue: Sendable {
    /// A `bigint` in PostgreSQL, an `integer` in SQLite.
    case integer(Int64?)
    case text(String)
    /// A `bytea` in PostgreSQL, a `blob` in SQLite.
    case bytes(ArraySlice<UInt8>)
    /// A `uuid` in PostgreSQL; in SQLite, a `blob` of 16 bytes, the most significant first.
    case id(BlockID)
    /// A `jsonb` in PostgreSQL, a `text` in SQLite.
    case json(String)
    /// A `text[]` in PostgreSQL; in SQLite, a `text` with one string per line, so the strings must not have line
    /// breaks.
    case texts([String])
    /// A `bigint[]` in PostgreSQL; in SQLite, a `blob` with 4 bytes for each token, the most significant first.
    case tokens([UInt32])
}

/// The database that a statement is written for.
package enum SQLDialect: Sendable {
    case postgres
    case sqlite
}
