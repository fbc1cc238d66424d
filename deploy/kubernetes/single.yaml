# One pod of Engram, with SQLite on a volume.
# Generated from deploy/helm/engram by `scripts/run-linters --write-manifests`; see docs/operation/kubernetes.md.
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "engram"
  labels:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: "engram"
  labels:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
data:
  engram.yaml: |
    limits:
      overridesFile: /etc/engram/overrides/overrides.yaml
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: "engram-overrides"
  labels:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
data:
  overrides.yaml: |
    overrides: {}
---
apiVersion: v1
kind: Service
metadata:
  name: "engram"
  labels:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: single
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: single
  ports:
    - {name: http, port: 9009, targetPort: http, appProtocol: http}
    - {name: grpc, port: 4317, targetPort: http, appProtocol: kubernetes.io/h2c}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "engram"
  labels:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: single
  annotations:
    engram/storage-value: "20Gi"
spec:
  replicas: 1
  serviceName: "engram"
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: engram
      app.kubernetes.io/instance: "engram"
      app.kubernetes.io/component: single
  template:
    metadata:
      labels:
        app.kubernetes.io/component: single
        app.kubernetes.io/instance: engram
        app.kubernetes.io/name: engram
      annotations:
        checksum/config: 4a30380f79b1358eceb56ee0ec662ef5081861a5e71532733b673939bd2c8b91
    spec:
      serviceAccountName: "engram"
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
      terminationGracePeriodSeconds: 1200
      containers:
        - name: engram
          image: "engram:1.0.0"
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          command:
            - engram
          args:
            - --config=/etc/engram/config/engram.yaml
            - --http-listen=:9009
          env:
            - name: ENGRAM_DATA_DIRECTORY
              value: /var/lib/engram
            - name: XDG_CACHE_HOME
              value: /tmp/cache
          ports:
            - {name: http, containerPort: 9009}
          startupProbe:
            httpGet: {path: /live, port: http}
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 1200
          livenessProbe:
            httpGet: {path: /live, port: http}
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: http}
            periodSeconds: 3
            timeoutSeconds: 5
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
          volumeMounts:
            - {name: data, mountPath: /var/lib/engram}
            - {name: config, mountPath: /etc/engram/config, readOnly: true}
            - {name: overrides, mountPath: /etc/engram/overrides, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          configMap: {name: "engram"}
        - name: overrides
          configMap: {name: "engram-overrides"}
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: "20Gi"}
