apiVersion: v2
name: engram
description: A multi-tenant store for Prometheus metrics, as one pod on SQLite or as a cluster on PostgreSQL
type: application
version: 1.0.0
appVersion: "1.0.0"
kubeVersion: ">=1.29.0-0"
keywords: [metrics, prometheus, promql, remote-write]
