# Built from the Dockerfile, and pushed to a registry of yours.
image: dkron:2.0.0
imagePullSecrets: []
# A Secret with the keys "encrypt" (from dkron keygen) and "password" (of the user admin).
secret: dkron
# Names by which clients reach the API, besides those of its Service.
hosts: []
clusterDomain: cluster.local
# Jobs end with their pod, so a pod that stops waits so long for them.
drainSeconds: 300
podSecurityContext:
  runAsNonRoot: true
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
# Merged into the default: a read-only root file system, no privilege escalation, and no capabilities.
containerSecurityContext: {}
# Omits runAsUser, runAsGroup and fsGroup from both contexts, so that OpenShift can assign them.
openShift: false

# The Service of the API and the dashboard.
service:
  # ClusterIP, NodePort or LoadBalancer. If empty, Kubernetes chooses ClusterIP. Add a load balancer's name to hosts.
  type: ""
  # NodePort and LoadBalancer need server.tls, and an Ingress its tlsSecret. Set this instead if a proxy or the load balancer provides HTTPS.
  allowPlainHttp: false
  annotations: {}

ingress:
  enabled: false
  # Required. The servers accept it without an entry in hosts.
  host: ""
  className: ""
  annotations: {}
  # A TLS Secret for the host.
  tlsSecret: ""

# Lets the Prometheus Operator scrape the servers.
serviceMonitor:
  enabled: false
  # Required: a Secret with the output of "dkron token add prometheus --role read".
  tokenSecret: {name: "", key: token}
  # Those by which your Prometheus selects ServiceMonitors.
  labels: {}
  interval: ""
  # For HTTPS. By default, the certificate must be for RELEASE.NAMESPACE.svc, and signed by "ca.crt" of server.tls.secret.
  tlsConfig: {}

server:
  # Servers must leave the cluster before you lower this; see "Scale the servers" in docs/5-operations/install.md.
  replicas: 3
  tls:
    # A Secret with "tls.crt" and "tls.key". The API and the probes then use HTTPS.
    secret: ""
    # A Secret whose "ca.crt" signs client certificates, and their grants by name, such as "ops=admin".
    clientCaSecret: ""
    clientGrants: []
  # A job on a server can read the cluster key and the admin's password. With false, jobs run on agents only.
  runJobs: true
  storage: 10Gi
  storageClass: ""
  args: []
  env: []
  # As a container's "envFrom". Variables in env, and those that the chart sets, take precedence.
  envFrom: []
  # An existing PriorityClass.
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  affinity: {}
  # Without any, servers prefer different machines.
  topologySpreadConstraints: []
  # Fields of a Kubernetes probe, merged into the defaults; "enabled: false" removes the probe. By default a node has
  # 5 minutes to start (150 tries, every 2 s), and is restarted after 6 failures, 10 s apart.
  startupProbe: {}
  livenessProbe: {}
  readinessProbe: {}
  podAnnotations: {}
  podLabels: {}
  # As in a pod's "volumes" and a container's "volumeMounts".
  extraVolumes: []
  extraVolumeMounts: []
  serviceAccount:
    # With create, the name defaults to RELEASE-server; without, it names an existing account.
    create: false
    name: ""
    annotations: {}
    # Mounts the token for the Kubernetes API, which jobs in the pod can read.
    mountToken: false
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 1Gi}

agent:
  # Deployment; DaemonSet for one on each machine; or StatefulSet for a persistent volume each.
  kind: Deployment
  replicas: 2
  # Of a StatefulSet.
  storage: 5Gi
  storageClass: ""
  # A Secret with the output of "dkron keygen --agent". Without a name, an init container derives that key.
  keySecret: {name: "", key: agent-key}
  args: [--tag=role=worker]
  env: []
  nodeSelector: {}
  tolerations: []
  # Not for a DaemonSet. maxUnavailable is a number or a percentage.
  disruptionBudget: {enabled: true, maxUnavailable: 1}
  # The rest as for servers.
  envFrom: []
  priorityClassName: ""
  affinity: {}
  topologySpreadConstraints: []
  startupProbe: {}
  livenessProbe: {}
  readinessProbe: {}
  podAnnotations: {}
  podLabels: {}
  extraVolumes: []
  extraVolumeMounts: []
  serviceAccount: {create: false, name: "", annotations: {}, mountToken: false}
  resources:
    requests: {cpu: 100m, memory: 192Mi}
    limits: {memory: 512Mi}

# Agents that run jobs as Kubernetes Jobs, and nothing else. They exist only if namespaces has an entry.
kubernetes:
  # Where Jobs may run: NAMESPACE for all jobs, or NAMESPACE:SCOPE, such as "billing:team=billing". The namespaces must
  # exist, and the release's own is refused.
  namespaces: []
  # The PodTemplates and CronJobs that jobs may use: NAMESPACE/NAME or NAMESPACE/NAME:SCOPE. NAME may contain "*".
  templates: []
  replicas: 2
  # Without a name, agent.keySecret applies.
  keySecret: {name: "", key: agent-key}
  # The account RELEASE-kubernetes is always created, and its token is mounted.
  serviceAccount: {annotations: {}}
  # The rest as for agents.
  disruptionBudget: {enabled: true, maxUnavailable: 1}
  args: []
  env: []
  envFrom: []
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  affinity: {}
  topologySpreadConstraints: []
  startupProbe: {}
  livenessProbe: {}
  readinessProbe: {}
  podAnnotations: {}
  podLabels: {}
  extraVolumes: []
  extraVolumeMounts: []
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 1Gi}
