# A cluster of Engram. It needs two Secrets: engram-database with a PostgreSQL URL as uri, and engram-tls with
# tls.crt, tls.key and ca.crt for the name ingester.engram.internal (docs/operation/tls.md).
# Generated from deploy/helm/engram by `scripts/run-linters --write-manifests`; see docs/operation/kubernetes.md.
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "engram-distributor"
  labels:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: distributor
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: engram
      app.kubernetes.io/instance: "engram"
      app.kubernetes.io/component: distributor
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "engram-querier"
  labels:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: querier
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: engram
      app.kubernetes.io/instance: "engram"
      app.kubernetes.io/component: querier
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "engram-ingester"
  labels:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: ingester
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: engram
      app.kubernetes.io/instance: "engram"
      app.kubernetes.io/component: ingester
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
  annotations:
    engram/certificate: "secret/engram-tls"
data:
  engram.yaml: |
    limits:
      overridesFile: /etc/engram/overrides/overrides.yaml
  wait-to-leave: |
    #!/bin/bash
    # wait-to-leave ZONE SERVICE ZONES…: the preStop hook for ingesters without ring.leaveTimeout.
    #
    # These leave at once after SIGTERM, even together with those of another zone. So each zone gets its own seconds of the
    # clock, and goes in them if the ingesters of the other zones have been ready for so long that all processes know it.
    zone=$1 service=$2 zones=("${@:3}")
    slot_seconds=10 calm_seconds=8 limit_seconds=300
    [[ $(engram-ingester --help) != *ring-leave-timeout* ]] || exit 0
    is_ready() { # HOST
        # shellcheck disable=SC2016
        timeout 2 bash -c 'exec 3<>"/dev/tcp/$0/9020" && printf "GET /ready HTTP/1.0\r\n\r\n" >&3 &&
            read -r _ status _ <&3 && [[ $status == 200 ]]' "$1" 2>/dev/null
    }
    others_are_ready() {
        local other number
        for other in "${zones[@]}"; do
            [[ $other != "$zone" ]] || continue
            is_ready "$service-$other-0.$service" || return 1
            for ((number = 1; ; number++)); do
                getent hosts "$service-$other-$number.$service" >/dev/null || break
                is_ready "$service-$other-$number.$service" || return 1
            done
        done
    }
    # Only the first half of a slot is used, so that the next zone sees this one leave.
    has_turn() {
        local now=$EPOCHSECONDS
        [[ ${zones[now / slot_seconds % ${#zones[@]}]} == "$zone" ]] && ((now % slot_seconds < slot_seconds / 2))
    }
    is_ready localhost || exit 0
    calm_since=$SECONDS
    while ((SECONDS < limit_seconds)); do
        # Without the Service, the whole cluster is being removed.
        getent hosts "$service" >/dev/null || { sleep 2 && getent hosts "$service" >/dev/null; } || break
        others_are_ready || calm_since=$SECONDS
        if ((SECONDS - calm_since >= calm_seconds)) && has_turn; then break; fi
        sleep 1
    done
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
  name: "engram-distributor"
  labels:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: distributor
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: distributor
  ports:
    - {name: http, port: 9010, targetPort: http, appProtocol: http}
    - {name: grpc, port: 4317, targetPort: http, appProtocol: kubernetes.io/h2c}
---
apiVersion: v1
kind: Service
metadata:
  name: "engram-querier"
  labels:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: querier
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: querier
  ports:
    - {name: http, port: 9030, targetPort: http, appProtocol: http}
---
apiVersion: v1
kind: Service
metadata:
  name: "engram-ingester"
  labels:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: ingester
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: ingester
  ports:
    - {name: http, port: 9020, targetPort: http, appProtocol: http}
    - {name: tcp-rpc, port: 9021, targetPort: tcp-rpc, appProtocol: tcp}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: "engram-distributor"
  labels:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: distributor
  annotations:
    engram/replicas-value: "2"
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxSurge: 25%, maxUnavailable: 0}
  selector:
    matchLabels:
      app.kubernetes.io/name: engram
      app.kubernetes.io/instance: "engram"
      app.kubernetes.io/component: distributor
  template:
    metadata:
      labels:
        app.kubernetes.io/component: distributor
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
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: distributor
                  app.kubernetes.io/instance: engram
                  app.kubernetes.io/name: engram
              topologyKey: kubernetes.io/hostname
            weight: 100
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: distributor
            app.kubernetes.io/instance: engram
            app.kubernetes.io/name: engram
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
      terminationGracePeriodSeconds: 335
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
            - engram-distributor
          args:
            - --config=/etc/engram/config/engram.yaml
            - --http-listen=:9010
            - --rpc-tls-certificate-file=/etc/engram/tls/tls.crt
            - --rpc-tls-key-file=/etc/engram/tls/tls.key
            - --rpc-tls-trust-roots-file=/etc/engram/tls/ca.crt
            - --rpc-tls-server-name=ingester.engram.internal
          env:
            - name: ENGRAM_DATA_DIRECTORY
              value: /var/lib/engram
            - name: XDG_CACHE_HOME
              value: /tmp/cache
            - name: ENGRAM_STORE_URL_FILE
              value: /etc/engram/database-login/url
          ports:
            - {name: http, containerPort: 9010}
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
              memory: 512Mi
            requests:
              cpu: 250m
          volumeMounts:
            - {name: data, mountPath: /var/lib/engram}
            - {name: config, mountPath: /etc/engram/config, readOnly: true}
            - {name: overrides, mountPath: /etc/engram/overrides, readOnly: true}
            - {name: tls, mountPath: /etc/engram/tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            - {name: database-login, mountPath: /etc/engram/database-login, readOnly: true}
      volumes:
        - {name: data, emptyDir: {}}
        - name: config
          configMap: {name: "engram"}
        - name: overrides
          configMap: {name: "engram-overrides"}
        - name: tls
          secret: {secretName: "engram-tls", defaultMode: 288}
        - {name: tmp, emptyDir: {}}
        - name: database-login
          projected:
            defaultMode: 288
            sources:
              - secret:
                  name: "engram-database"
                  items: [{key: "uri", path: url}]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: "engram-querier"
  labels:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: querier
  annotations:
    engram/replicas-value: "2"
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxSurge: 25%, maxUnavailable: 0}
  selector:
    matchLabels:
      app.kubernetes.io/name: engram
      app.kubernetes.io/instance: "engram"
      app.kubernetes.io/component: querier
  template:
    metadata:
      labels:
        app.kubernetes.io/component: querier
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
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: querier
                  app.kubernetes.io/instance: engram
                  app.kubernetes.io/name: engram
              topologyKey: kubernetes.io/hostname
            weight: 100
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: querier
            app.kubernetes.io/instance: engram
            app.kubernetes.io/name: engram
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
      terminationGracePeriodSeconds: 335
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
            - engram-querier
          args:
            - --config=/etc/engram/config/engram.yaml
            - --http-listen=:9030
            - --rpc-tls-certificate-file=/etc/engram/tls/tls.crt
            - --rpc-tls-key-file=/etc/engram/tls/tls.key
            - --rpc-tls-trust-roots-file=/etc/engram/tls/ca.crt
            - --rpc-tls-server-name=ingester.engram.internal
          env:
            - name: ENGRAM_DATA_DIRECTORY
              value: /var/lib/engram
            - name: XDG_CACHE_HOME
              value: /tmp/cache
            - name: ENGRAM_RING_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            - name: ENGRAM_STORE_URL_FILE
              value: /etc/engram/database-login/url
          ports:
            - {name: http, containerPort: 9030}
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
              cpu: 250m
          volumeMounts:
            - {name: data, mountPath: /var/lib/engram}
            - {name: config, mountPath: /etc/engram/config, readOnly: true}
            - {name: overrides, mountPath: /etc/engram/overrides, readOnly: true}
            - {name: tls, mountPath: /etc/engram/tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            - {name: database-login, mountPath: /etc/engram/database-login, readOnly: true}
      volumes:
        - {name: data, emptyDir: {}}
        - name: config
          configMap: {name: "engram"}
        - name: overrides
          configMap: {name: "engram-overrides"}
        - name: tls
          secret: {secretName: "engram-tls", defaultMode: 288}
        - {name: tmp, emptyDir: {}}
        - name: database-login
          projected:
            defaultMode: 288
            sources:
              - secret:
                  name: "engram-database"
                  items: [{key: "uri", path: url}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "engram-ingester-a"
  labels:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: ingester
    zone: "a"
  annotations:
    engram/replicas-value: "1"
    engram/storage-value: "20Gi"
spec:
  replicas: 1
  serviceName: "engram-ingester"
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels:
      app.kubernetes.io/name: engram
      app.kubernetes.io/instance: "engram"
      app.kubernetes.io/component: ingester
      zone: "a"
  template:
    metadata:
      labels:
        app.kubernetes.io/component: ingester
        app.kubernetes.io/instance: engram
        app.kubernetes.io/name: engram
        zone: a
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
      affinity:
        podAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: ingester
                  app.kubernetes.io/instance: engram
                  app.kubernetes.io/name: engram
                  zone: a
              topologyKey: topology.kubernetes.io/zone
            weight: 20
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: zone
                  operator: NotIn
                  values:
                  - a
                matchLabels:
                  app.kubernetes.io/component: ingester
                  app.kubernetes.io/instance: engram
                  app.kubernetes.io/name: engram
              topologyKey: topology.kubernetes.io/zone
            weight: 100
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: zone
                  operator: NotIn
                  values:
                  - a
                matchLabels:
                  app.kubernetes.io/component: ingester
                  app.kubernetes.io/instance: engram
                  app.kubernetes.io/name: engram
              topologyKey: kubernetes.io/hostname
            weight: 100
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: ingester
            app.kubernetes.io/instance: engram
            app.kubernetes.io/name: engram
            zone: a
        maxSkew: 10
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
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
            - engram-ingester
          args:
            - --config=/etc/engram/config/engram.yaml
            - --http-listen=:9020
            - --rpc-tls-certificate-file=/etc/engram/tls/tls.crt
            - --rpc-tls-key-file=/etc/engram/tls/tls.key
            - --rpc-tls-trust-roots-file=/etc/engram/tls/ca.crt
            - --ring-zone=a
            - --ring-advertise=[$(POD_IP)]:9021
          env:
            - name: ENGRAM_DATA_DIRECTORY
              value: /var/lib/engram
            - name: XDG_CACHE_HOME
              value: /tmp/cache
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: ENGRAM_STORE_URL_FILE
              value: /etc/engram/database-login/url
          ports:
            - {name: http, containerPort: 9020}
            - {name: tcp-rpc, containerPort: 9021}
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
          lifecycle:
            preStop:
              exec:
                command:
                  - bash
                  - /etc/engram/config/wait-to-leave
                  - "a"
                  - "engram-ingester"
                  - "a"
                  - "b"
                  - "c"
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
          volumeMounts:
            - {name: data, mountPath: /var/lib/engram}
            - {name: config, mountPath: /etc/engram/config, readOnly: true}
            - {name: overrides, mountPath: /etc/engram/overrides, readOnly: true}
            - {name: tls, mountPath: /etc/engram/tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            - {name: database-login, mountPath: /etc/engram/database-login, readOnly: true}
      volumes:
        - name: config
          configMap: {name: "engram"}
        - name: overrides
          configMap: {name: "engram-overrides"}
        - name: tls
          secret: {secretName: "engram-tls", defaultMode: 288}
        - {name: tmp, emptyDir: {}}
        - name: database-login
          projected:
            defaultMode: 288
            sources:
              - secret:
                  name: "engram-database"
                  items: [{key: "uri", path: url}]
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: "20Gi"}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "engram-ingester-b"
  labels:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: ingester
    zone: "b"
  annotations:
    engram/replicas-value: "1"
    engram/storage-value: "20Gi"
spec:
  replicas: 1
  serviceName: "engram-ingester"
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels:
      app.kubernetes.io/name: engram
      app.kubernetes.io/instance: "engram"
      app.kubernetes.io/component: ingester
      zone: "b"
  template:
    metadata:
      labels:
        app.kubernetes.io/component: ingester
        app.kubernetes.io/instance: engram
        app.kubernetes.io/name: engram
        zone: b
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
      affinity:
        podAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: ingester
                  app.kubernetes.io/instance: engram
                  app.kubernetes.io/name: engram
                  zone: b
              topologyKey: topology.kubernetes.io/zone
            weight: 20
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: zone
                  operator: NotIn
                  values:
                  - b
                matchLabels:
                  app.kubernetes.io/component: ingester
                  app.kubernetes.io/instance: engram
                  app.kubernetes.io/name: engram
              topologyKey: topology.kubernetes.io/zone
            weight: 100
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: zone
                  operator: NotIn
                  values:
                  - b
                matchLabels:
                  app.kubernetes.io/component: ingester
                  app.kubernetes.io/instance: engram
                  app.kubernetes.io/name: engram
              topologyKey: kubernetes.io/hostname
            weight: 100
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: ingester
            app.kubernetes.io/instance: engram
            app.kubernetes.io/name: engram
            zone: b
        maxSkew: 10
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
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
            - engram-ingester
          args:
            - --config=/etc/engram/config/engram.yaml
            - --http-listen=:9020
            - --rpc-tls-certificate-file=/etc/engram/tls/tls.crt
            - --rpc-tls-key-file=/etc/engram/tls/tls.key
            - --rpc-tls-trust-roots-file=/etc/engram/tls/ca.crt
            - --ring-zone=b
            - --ring-advertise=[$(POD_IP)]:9021
          env:
            - name: ENGRAM_DATA_DIRECTORY
              value: /var/lib/engram
            - name: XDG_CACHE_HOME
              value: /tmp/cache
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: ENGRAM_STORE_URL_FILE
              value: /etc/engram/database-login/url
          ports:
            - {name: http, containerPort: 9020}
            - {name: tcp-rpc, containerPort: 9021}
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
          lifecycle:
            preStop:
              exec:
                command:
                  - bash
                  - /etc/engram/config/wait-to-leave
                  - "b"
                  - "engram-ingester"
                  - "a"
                  - "b"
                  - "c"
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
          volumeMounts:
            - {name: data, mountPath: /var/lib/engram}
            - {name: config, mountPath: /etc/engram/config, readOnly: true}
            - {name: overrides, mountPath: /etc/engram/overrides, readOnly: true}
            - {name: tls, mountPath: /etc/engram/tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            - {name: database-login, mountPath: /etc/engram/database-login, readOnly: true}
      volumes:
        - name: config
          configMap: {name: "engram"}
        - name: overrides
          configMap: {name: "engram-overrides"}
        - name: tls
          secret: {secretName: "engram-tls", defaultMode: 288}
        - {name: tmp, emptyDir: {}}
        - name: database-login
          projected:
            defaultMode: 288
            sources:
              - secret:
                  name: "engram-database"
                  items: [{key: "uri", path: url}]
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: "20Gi"}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "engram-ingester-c"
  labels:
    app.kubernetes.io/name: engram
    app.kubernetes.io/instance: "engram"
    app.kubernetes.io/component: ingester
    zone: "c"
  annotations:
    engram/replicas-value: "1"
    engram/storage-value: "20Gi"
spec:
  replicas: 1
  serviceName: "engram-ingester"
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels:
      app.kubernetes.io/name: engram
      app.kubernetes.io/instance: "engram"
      app.kubernetes.io/component: ingester
      zone: "c"
  template:
    metadata:
      labels:
        app.kubernetes.io/component: ingester
        app.kubernetes.io/instance: engram
        app.kubernetes.io/name: engram
        zone: c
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
      affinity:
        podAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: ingester
                  app.kubernetes.io/instance: engram
                  app.kubernetes.io/name: engram
                  zone: c
              topologyKey: topology.kubernetes.io/zone
            weight: 20
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: zone
                  operator: NotIn
                  values:
                  - c
                matchLabels:
                  app.kubernetes.io/component: ingester
                  app.kubernetes.io/instance: engram
                  app.kubernetes.io/name: engram
              topologyKey: topology.kubernetes.io/zone
            weight: 100
          - podAffinityTerm:
              labelSelector:
                matchExpressions:
                - key: zone
                  operator: NotIn
                  values:
                  - c
                matchLabels:
                  app.kubernetes.io/component: ingester
                  app.kubernetes.io/instance: engram
                  app.kubernetes.io/name: engram
              topologyKey: kubernetes.io/hostname
            weight: 100
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: ingester
            app.kubernetes.io/instance: engram
            app.kubernetes.io/name: engram
            zone: c
        maxSkew: 10
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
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
            - engram-ingester
          args:
            - --config=/etc/engram/config/engram.yaml
            - --http-listen=:9020
            - --rpc-tls-certificate-file=/etc/engram/tls/tls.crt
            - --rpc-tls-key-file=/etc/engram/tls/tls.key
            - --rpc-tls-trust-roots-file=/etc/engram/tls/ca.crt
            - --ring-zone=c
            - --ring-advertise=[$(POD_IP)]:9021
          env:
            - name: ENGRAM_DATA_DIRECTORY
              value: /var/lib/engram
            - name: XDG_CACHE_HOME
              value: /tmp/cache
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: ENGRAM_STORE_URL_FILE
              value: /etc/engram/database-login/url
          ports:
            - {name: http, containerPort: 9020}
            - {name: tcp-rpc, containerPort: 9021}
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
          lifecycle:
            preStop:
              exec:
                command:
                  - bash
                  - /etc/engram/config/wait-to-leave
                  - "c"
                  - "engram-ingester"
                  - "a"
                  - "b"
                  - "c"
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
          volumeMounts:
            - {name: data, mountPath: /var/lib/engram}
            - {name: config, mountPath: /etc/engram/config, readOnly: true}
            - {name: overrides, mountPath: /etc/engram/overrides, readOnly: true}
            - {name: tls, mountPath: /etc/engram/tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            - {name: database-login, mountPath: /etc/engram/database-login, readOnly: true}
      volumes:
        - name: config
          configMap: {name: "engram"}
        - name: overrides
          configMap: {name: "engram-overrides"}
        - name: tls
          secret: {secretName: "engram-tls", defaultMode: 288}
        - {name: tmp, emptyDir: {}}
        - name: database-login
          projected:
            defaultMode: 288
            sources:
              - secret:
                  name: "engram-database"
                  items: [{key: "uri", path: url}]
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: "20Gi"}
