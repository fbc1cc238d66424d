# The files of this folder together change every value of the chart. scripts/check-chart.py renders them.
image: {repository: registry.example/engram, tag: "1.10", pullPolicy: Always, pullSecrets: [registry]}
database: {secret: postgres-app, key: fqdn-uri, passwordSecret: login, passwordKey: current, caSecret: postgres-ca}
objects:
  url: s3://metrics/engram
  endpoint: https://{bucket}.s3.example
  region: auto
  secret: bucket
  idKey: AccessKey
  secretKey: SecretKey
  caSecret: bucket-ca
config:
  objects: {moveAfter: 7d}
  auth:
    mode: token
    meshIdentities: ["spiffe://cluster.local/ns/{tenant}/* {tenant} read write"]
overrides:
  "007": {maxGlobalSeries: 1000000}
rules:
  "007":
    - name: node
      rules:
        - {alert: InstanceDown, expr: up == 0, annotations: {summary: "{{ $labels.instance }}: down"}}
ruleConfigMaps:
  "007": [node-rules]
  team-b: [node-rules, istio-rules]
ingester:
  zones:
    - {name: "1", nodeSelector: {topology.kubernetes.io/zone: "1"}}
    - {name: "2", nodeSelector: {topology.kubernetes.io/zone: ap-southeast-2b}}
    - {name: ap-southeast-2c, nodeSelector: {topology.kubernetes.io/zone: ap-southeast-2c}}
  replicas: 2
  resources: {requests: {cpu: 1}, limits: {memory: 8Gi}}
  storage: {size: 50Gi, className: fast}
  terminationGracePeriodSeconds: 1800
  pod: {priorityClassName: high}
distributor:
  resources: {requests: {cpu: 1}, limits: {memory: 1Gi}}
  autoscaling: {enabled: true, minReplicas: 3, maxReplicas: 9, targetCPUPercent: 60}
  pod: {labels: {path: write}}
querier:
  resources: {requests: {cpu: 2}, limits: {memory: 4Gi}}
  autoscaling: {enabled: true, minReplicas: 3, maxReplicas: 9, targetCPUPercent: 60}
  pod: {env: [{name: ENGRAM_QUERIER_TIMEOUT, value: 5m}]}
pod:
  labels: {billing: "true"}
  annotations: {owner: "team: metrics # 1"}
  nodeSelector: {kubernetes.io/arch: arm64}
  tolerations: [{key: metrics, operator: Exists}]
  priorityClassName: medium
  user: 2000000
  env: [{name: no_proxy, value: .svc}]
  envFrom: [{secretRef: {name: settings}}]
  sidecars:
    - name: database-proxy
      image: database-proxy:1
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms: [{matchExpressions: [{key: spot, operator: DoesNotExist}]}]
  volumes: [{name: alertmanager, secret: {secretName: alertmanager}}]
  volumeMounts: [{name: alertmanager, mountPath: /secrets}]
serviceAccount: {annotations: {owner: metrics}, mountToken: true}
service: {type: LoadBalancer, annotations: {internal: "true"}}
tls: {certManager: true}
ingress:
  enabled: true
  className: nginx
  host: "*.metrics.example"
  tlsSecret: metrics
  annotations: {owner: metrics}
  grpcAnnotations: {nginx.ingress.kubernetes.io/backend-protocol: GRPC}
networkPolicy:
  enabled: true
  clients: [{ipBlock: {cidr: 10.0.0.0/8}}]
  monitoring: [{namespaceSelector: {}}]
istio: {mode: sidecar}
serviceMonitor: {enabled: true, labels: {release: prometheus}, interval: 30s, tokenSecret: scrape}
alerts:
  enabled: true
  labels: {release: prometheus}
  files: [engram, machines, postgresql, tenants]
  runbookURL: https://docs.example/alerts
dashboards: {enabled: true, labels: {team: metrics}, annotations: {grafana_folder: Engram}, dataSourceUID: "123"}
