# Built from the Dockerfile, and pushed to a registry of yours.
image: dkron:1.0.0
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

server:
  replicas: 3
  storage: 10Gi
  storageClass: ""
  args: []
  env: []
  nodeSelector: {}
  tolerations: []
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 1Gi}

agent:
  # Deployment, or DaemonSet for one on each machine.
  kind: Deployment
  replicas: 2
  args: [--tag=role=worker]
  env: []
  nodeSelector: {}
  tolerations: []
  resources:
    requests: {cpu: 100m, memory: 192Mi}
    limits: {memory: 512Mi}
