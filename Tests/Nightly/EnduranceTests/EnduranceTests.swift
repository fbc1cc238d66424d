import Testing

/// Tests of real processes that take long or measure memory.
///
/// They run one at a time, because many of them use all cores.
@Suite(.serialized) enum EnduranceTests {}
