---
# Source: dkron/templates/agents.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: dkron-agent
  namespace: "default"
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow # agents that are not ready must not block the drain of a machine
  selector:
    matchLabels:
      app.kubernetes.io/name: dkron
      app.kubernetes.io/instance: "dkron"
      app.kubernetes.io/component: agent

---
# Source: dkron/templates/servers.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: dkron-server
  namespace: "default"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: dkron
      app.kubernetes.io/instance: "dkron"
      app.kubernetes.io/component: server

---
# Source: dkron/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: "dkron"
  namespace: "default"
  labels:
    app.kubernetes.io/name: dkron
    app.kubernetes.io/instance: "dkron"
    app.kubernetes.io/component: server
spec:
  selector:
    app.kubernetes.io/name: dkron
    app.kubernetes.io/instance: "dkron"
    app.kubernetes.io/component: server
  ports:
    - {name: http, port: 8080}
---
# Source: dkron/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: dkron-peers
  namespace: "default"
spec:
  clusterIP: None
  publishNotReadyAddresses: true # servers must find each other to become ready
  selector:
    app.kubernetes.io/name: dkron
    app.kubernetes.io/instance: "dkron"
    app.kubernetes.io/component: server
  ports:
    - {name: gossip, port: 8946}

---
# Source: dkron/templates/agents.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: dkron-agent
  namespace: "default"
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: dkron
      app.kubernetes.io/instance: "dkron"
      app.kubernetes.io/component: agent
  template:
    metadata:
      labels:
        app.kubernetes.io/name: dkron
        app.kubernetes.io/instance: "dkron"
        app.kubernetes.io/component: agent
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 345
      imagePullSecrets: []
      nodeSelector: {}
      tolerations: []
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      # Jobs can read the agent's environment, so only this container gets the cluster key. It ends before the agent starts.
      initContainers:
        - name: agent-key
          image: "dkron:2.0.0"
          command: [sh, -c, 'dkron keygen --agent > /run/dkron-key/agent']
          env:
            - name: DKRON_ENCRYPT
              valueFrom: {secretKeyRef: {name: "dkron", key: encrypt}}
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 192Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: agent-key, mountPath: /run/dkron-key}
            - {name: tmp, mountPath: /tmp}
      containers:
        - name: dkron
          image: "dkron:2.0.0"
          command: [sh, -c, 'read -r DKRON_ENCRYPT < /run/dkron-key/agent && export DKRON_ENCRYPT && exec dkron "$@"', sh]
          args:
            - agent
            - --bind-addr=$(POD_IP)
            - --retry-join=dkron-server-0.dkron-peers.default.svc.cluster.local
            - --retry-join=dkron-server-1.dkron-peers.default.svc.cluster.local
            - --retry-join=dkron-server-2.dkron-peers.default.svc.cluster.local
            - --retry-interval=5s
            - --stop-jobs=wait
            - --drain-timeout=300s
            - --log-format=json
            - --insecure # for the probes; an agent has no API
            - "--tag=role=worker"
          env:
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - {name: DKRON_REPLACEABLE, value: "true"}
          ports:
            - {name: http, containerPort: 8080}
          livenessProbe:
            failureThreshold: 6
            httpGet:
              path: /health/live
              port: http
              scheme: HTTP
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /health/ready
              port: http
              scheme: HTTP
            periodSeconds: 5
            timeoutSeconds: 5
          startupProbe:
            failureThreshold: 150
            httpGet:
              path: /health/live
              port: http
              scheme: HTTP
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 192Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: data, mountPath: /var/lib/dkron}
            - {name: tmp, mountPath: /tmp}
            - {name: agent-key, mountPath: /run/dkron-key, readOnly: true}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: data, emptyDir: {}}
        - {name: agent-key, emptyDir: {medium: Memory}}
---
# Source: dkron/templates/servers.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: dkron-server
  namespace: "default"
spec:
  serviceName: dkron-peers
  replicas: 3
  podManagementPolicy: Parallel # none is ready before most are there
  selector:
    matchLabels:
      app.kubernetes.io/name: dkron
      app.kubernetes.io/instance: "dkron"
      app.kubernetes.io/component: server
  template:
    metadata:
      labels:
        app.kubernetes.io/name: dkron
        app.kubernetes.io/instance: "dkron"
        app.kubernetes.io/component: server
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 345
      imagePullSecrets: []
      nodeSelector: {}
      tolerations: []
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: dkron
              app.kubernetes.io/instance: "dkron"
              app.kubernetes.io/component: server
      containers:
        - name: dkron
          image: "dkron:2.0.0"
          args:
            - agent
            - --bind-addr=$(POD_IP)
            - --retry-join=dkron-server-0.dkron-peers.default.svc.cluster.local
            - --retry-join=dkron-server-1.dkron-peers.default.svc.cluster.local
            - --retry-join=dkron-server-2.dkron-peers.default.svc.cluster.local
            - --retry-interval=5s
            - --stop-jobs=wait
            - --drain-timeout=300s
            - --log-format=json
            - --server
            - --bootstrap-expect=3
            - --require-login
            - --http-user=admin
            - --http-hosts=dkron,dkron.default,dkron.default.svc,dkron.default.svc.cluster.local
          env:
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: DKRON_ENCRYPT
              valueFrom: {secretKeyRef: {name: "dkron", key: encrypt}}
            - name: DKRON_PASSWORD
              valueFrom: {secretKeyRef: {name: "dkron", key: password}}
            - {name: DKRON_ALLOW_PLAIN_HTTP, value: "true"} # not a flag, which the image of an earlier release would refuse
          ports:
            - {name: http, containerPort: 8080}
          livenessProbe:
            failureThreshold: 6
            httpGet:
              path: /health/live
              port: http
              scheme: HTTP
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /health/ready
              port: http
              scheme: HTTP
            periodSeconds: 5
            timeoutSeconds: 5
          startupProbe:
            failureThreshold: 150
            httpGet:
              path: /health/live
              port: http
              scheme: HTTP
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: data, mountPath: /var/lib/dkron}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
