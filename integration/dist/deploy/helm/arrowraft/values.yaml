# See docs/operations/kubernetes.md.

image:
  repository: arrowraft
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

tls:
  # A Secret with the nodes' certificate, in the keys ca.crt, tls.crt and tls.key. The key must be in PKCS #8.
  secretName: ""
# Run without TLS. Every pod that can reach the cluster can then read and change all data.
insecure: false

# Whether two pods of one component may share a topology domain: "required" forbids it, "preferred" avoids it.
antiAffinity: required
topologyKey: kubernetes.io/hostname
# The label of a pod that names its zone, such as topology.kubernetes.io/zone. The stores and SQL servers get its value
# as their label "zone", and are spread over the zones.
zoneLabel: ""

pd:
  replicas: 3
  # The number of members that create the cluster. Set it to 0 once the cluster exists: a member with an empty volume
  # then joins that cluster.
  initialMembers: 3
  storage: {size: 10Gi, className: ""}
  # The contents of pd.toml.
  config: ""
  # The heap and the caches are derived from the memory limit.
  resources:
    requests: {cpu: "1", memory: 2Gi}
    limits: {memory: 2Gi}
  # Overrides image.tag, to upgrade one component at a time.
  imageTag: ""
  # Further options for the JVM.
  javaOptions: ""
  # Further environment variables, volumes and mounts, as in a pod's specification.
  env: []
  volumes: []
  volumeMounts: []
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []

store:
  replicas: 3
  storage: {size: 100Gi, className: ""}
  # The contents of store.toml.
  config: ""
  # The heap and the caches are derived from the memory limit.
  resources:
    requests: {cpu: "2", memory: 8Gi}
    limits: {memory: 8Gi}
  # Overrides image.tag, to upgrade one component at a time.
  imageTag: ""
  # Further options for the JVM.
  javaOptions: ""
  # Further environment variables, volumes and mounts, as in a pod's specification.
  env: []
  volumes: []
  volumeMounts: []
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []

sql:
  replicas: 2
  # A Secret whose key "password" becomes the password of the user root, if root has none. Required if replicas > 0.
  rootPasswordSecretName: ""
  # A Secret with the certificate for SQL clients, in the keys tls.crt and tls.key. Clients must then use TLS.
  tlsSecretName: ""
  serviceType: ClusterIP
  # The limit for temporary files, such as Spark's shuffle files.
  scratchSize: 20Gi
  # Must exceed the sum of the settings shutdown.grace-period (10 s) and shutdown.drain-timeout (30 s).
  terminationGracePeriodSeconds: 60
  # The contents of sql.toml.
  config: ""
  # The heap and the caches are derived from the memory limit.
  resources:
    requests: {cpu: "1", memory: 4Gi}
    limits: {memory: 4Gi}
  # Overrides image.tag, to upgrade one component at a time.
  imageTag: ""
  # Further options for the JVM.
  javaOptions: ""
  # Further environment variables, volumes and mounts, as in a pod's specification.
  env: []
  volumes: []
  volumeMounts: []
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []

# A PodMonitor for the Prometheus operator.
podMonitor:
  enabled: false
  labels: {}
  # With TLS: the tlsConfig of the scrapes, with a client certificate and a serverName.
  tlsConfig: {}
