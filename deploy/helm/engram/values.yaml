# Without any value, Engram is one pod with SQLite on a volume. With database.secret, it is a cluster.
# docs/operation/kubernetes.md explains how to install, size, scale and upgrade it.

image:
  # No registry has this image. Build it, and push it to yours or load it into the nodes:
  #   docker build -f deploy/Dockerfile -t engram:1.0.0 .
  repository: engram
  # Empty is the appVersion of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of Secrets with the credentials for the registry.
  pullSecrets: []

database:
  # A Secret with a PostgreSQL URL, such as NAME-app of CloudNativePG. A new user or password in it needs no restart.
  secret: ""
  key: uri
  # A Secret with a password, which takes precedence over one in the URL. A change inside it needs no restart.
  passwordSecret: ""
  passwordKey: password
  # A Secret whose ca.crt verifies the server, such as NAME-ca. An sslmode in the URL takes precedence.
  caSecret: ""

# An S3 bucket for old blocks, see docs/operation/objects.md. Its other keys go into config.objects.
objects:
  # s3://bucket/prefix
  url: ""
  # Empty is AWS.
  endpoint: ""
  region: ""
  # A Secret with an access key; a change inside it needs no restart. Leave it empty for the identity of the pods.
  secret: ""
  idKey: AWS_ACCESS_KEY_ID
  secretKey: AWS_SECRET_ACCESS_KEY
  # A Secret whose ca.crt verifies the service.
  caSecret: ""

# Keys of docs/reference/configuration.md, for all processes. A change restarts the pods.
# Addresses, ports, folders, zones and certificates are set by the chart.
config: {}
#  auth:
#    mode: token
#  limits:
#    retention: 90d
#  rules:
#    alertmanagers: [http://alertmanager.monitoring:9093]

# Limits of single tenants, see docs/operation/limits.md. A change needs no restart.
overrides: {}
#  team-a:
#    maxGlobalSeries: 1000000
# Instead: a ConfigMap of your own with the key overrides.yaml.
overridesConfigMap: ""

# Rule groups by tenant, see docs/guides/rules.md. Only a new tenant restarts the pods that evaluate rules.
# If config.auth.mode is none, the tenant is anonymous.
rules: {}
#  team-a:
#    - name: node
#      rules:
#        - {record: "job:up:sum", expr: sum by (job) (up)}
# In addition: ConfigMaps of your own by tenant, whose keys are rule files. Two may have the same key.
ruleConfigMaps: {}
#  team-a: [node-rules, istio-rules]

# Every role takes its budgets of memory from its limit, which must be at least 256Mi. It requests as much.
# Each role's `pod` has the keys of `pod` below: mappings are merged with those, and lists replace them.

# The one pod, if there is no database.
single:
  resources:
    requests: {cpu: 100m}
    limits: {memory: 1Gi}
  storage:
    size: 20Gi
    # Empty is the default class.
    className: ""
  # Instead of storage: a PersistentVolumeClaim of your own. Choose at the first install.
  existingClaim: ""

ingester:
  # Each zone is a StatefulSet, and has one copy of every series. The scheduler keeps different zones in different zones
  # of nodes, or else on different nodes, if it can. A nodeSelector makes that certain.
  zones:
    - name: a
    #  nodeSelector: {topology.kubernetes.io/zone: eu-west-1a}
    - name: b
    - name: c
  # Pods in each zone. Like every `replicas`, it is applied when it changes, so that `kubectl scale` stays in force.
  replicas: 1
  resources:
    requests: {cpu: 100m}
    limits: {memory: 1Gi}
  storage:
    size: 20Gi
    className: ""
  # Time to wait until the ring can spare the ingester, and then to flush.
  terminationGracePeriodSeconds: 1200
  pod: {}

distributor:
  replicas: 2
  resources:
    requests: {cpu: 250m}
    limits: {memory: 512Mi}
  autoscaling:
    enabled: false
    minReplicas: 2
    maxReplicas: 6
    # Of the requested CPU.
    targetCPUPercent: 70
  pod: {}

querier:
  replicas: 2
  resources:
    requests: {cpu: 250m}
    limits: {memory: 1Gi}
  autoscaling:
    enabled: false
    minReplicas: 2
    maxReplicas: 6
    targetCPUPercent: 70
  pod: {}

# For all pods.
pod:
  labels: {}
  annotations: {}
  nodeSelector: {}
  tolerations: []
  # It is merged with the chart's preferences, and its lists replace those. Hooks take only nodeAffinity.
  affinity: {}
  priorityClassName: ""
  # User, group and owner of the volumes. null leaves the choice to the cluster, as OpenShift needs.
  user: 10001
  env: []
  envFrom: []
  # Containers that start before Engram and end after it, such as a proxy for the database. Hooks have them too.
  # Give each a startupProbe, for which Engram then waits, and the securityContext that your namespace requires.
  sidecars: []
  volumes: []
  volumeMounts: []

serviceAccount:
  # An account of your own. If it is empty, the chart makes one with these annotations.
  name: ""
  annotations: {}
  #  eks.amazonaws.com/role-arn: arn:aws:iam::111122223333:role/engram
  # Only for config.auth.jwtKeySetTokenFile; Engram makes no other call to Kubernetes.
  mountToken: false

# The Services for writes and queries.
service:
  type: ClusterIP
  annotations: {}

# Calls to ingesters use mutual TLS. By default Helm makes a certificate for ten years, and keeps it across upgrades.
# Argo CD and `helm template` cannot keep it, and need one of these two. Choose at the first install.
tls:
  # A Secret with tls.crt and tls.key for the name ingester.engram.internal, and with ca.crt; see docs/operation/tls.md.
  secret: ""
  # Whether cert-manager makes an authority for this release, and renews the certificate.
  certManager: false

# If config.auth.mode is token, an Ingress or HTTPRoute passes on all paths. Otherwise it passes on only those for
# tenants, and the proxy must check the clients: see docs/operation/access.md.
ingress:
  enabled: false
  className: ""
  host: ""
  # A Secret with the certificate for the host.
  tlsSecret: ""
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: 32m
    nginx.ingress.kubernetes.io/proxy-read-timeout: "130"
  # For a controller that ignores appProtocol: OTLP over gRPC gets a second Ingress, with these annotations added.
  grpcAnnotations: {}
  #  nginx.ingress.kubernetes.io/backend-protocol: GRPC

httpRoute:
  enabled: false
  parentRefs: []
  #  - {name: public, namespace: gateways}
  hostnames: []
  # Longer than config.querier.timeout.
  timeout: 130s
  # If it is set, every request gets this tenant as X-Scope-OrgID.
  tenant: ""

networkPolicy:
  # Only distributors and queriers may then call ingesters. Outgoing connections are not restricted.
  enabled: false
  # Who may write and query, as peers of a NetworkPolicy. Include the ingress controller or gateway.
  clients:
    - podSelector: {}
  # Who may reach the HTTP ports of all pods, to scrape them.
  monitoring:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: monitoring}

istio:
  # none, sidecar or ambient. With sidecar, config.auth.meshIdentities gives workloads access without a token.
  mode: none

# For the Prometheus Operator. kube-prometheus-stack ignores both unless they have the label `release: ITS-NAME`.
serviceMonitor:
  enabled: false
  labels: {}
  interval: 15s
  # If config.auth.mode is token: a Secret whose key `token` may read all tenants.
  tokenSecret: ""

alerts:
  enabled: false
  labels: {}
  # Files of deploy/alerts. There are also postgresql and machines, which need exporters.
  files: [engram, tenants]
  # The address of your copy of docs/alerts.md.
  runbookURL: docs/alerts.md

# A ConfigMap for the sidecar of Grafana's chart.
dashboards:
  enabled: false
  labels:
    grafana_dashboard: "1"
  annotations: {}
  # The data source that has the metrics of Engram itself.
  dataSourceUID: prometheus
