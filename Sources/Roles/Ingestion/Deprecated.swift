/// The earlier name of ``IngesterState``.
///
/// The alias is not marked as deprecated, because the released signatures of ``Ingester`` use it and would then cause
/// warnings.
public typealias MemberLife = IngesterState
