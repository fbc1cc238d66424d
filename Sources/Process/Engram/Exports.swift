// Re-export the modules whose types appear in the signatures of `MetricsStore`, so that `import Engram` is enough.
@_exported public import ClusterInterface
@_exported public import MetricsModel
@_exported public import PromQL
@_exported public import Querying
