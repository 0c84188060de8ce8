# Default values for one region. To override them, pass a values file to `helm install`. See ../regions for examples.

region: ""                 # region name, also used for its resources. Nodes are named REGION-1, REGION-2 and so on
url: ""                    # the region's public URL, such as https://us-east.example.net

# Creates the missing Secrets except tlsSecret, turns on built-in accounts, and lets pods run without zones or on one
# machine. region defaults to the release's name. Keep it set in later upgrades.
quickstart: false

image:
  repository: ""           # repository that the image from `make image` was pushed to
  tag: ""
  digest: ""               # such as sha256:..., instead of the tag or with it
  pullPolicy: IfNotPresent
  pullSecrets: []          # such as [{ name: registry }]

# With 1, 3 or 5 voters, each has every shard. With 4, or 6 to 64, each shard is on three of them.
voters: 3                  # to change it in an existing region, run ../scale-voters instead of `helm upgrade`
shards: 4                  # the same in all regions, and cannot be changed. Enough for three times as many voters
replicas: 3                # total number of nodes, if more than voters. Non-voters only serve clients
removedVotersAbove: 0      # confirms that the voters with higher numbers were removed. Set by ../scale-voters

# Other regions and their peer addresses: { eu-west: ["peers.eu-west.example.net:7946"] }
links: {}

# Additional parley.yaml settings, such as { limits: { send_burst: 400 } }. Maps are merged with the chart's settings,
# and lists replace them.
# Zones for pinned rooms go here too: { zones: { eu: [eu-west, eu-central] }, store: { url: "postgres://...", zone: eu } }.
# For encryption at rest, add the key file to the Secret, and set { encryption: { key_file: encryption.keys } }.
config: {}
env: []                    # environment variables, such as PGPASSWORD from a Secret
skipMigration: false       # upgrades without migrating the database, for example while it is down
encryptionTurnedOff: false # confirms that no key is in use, so that an upgrade may drop config.encryption.key_file

secret: ""                 # Secret with ca.pem, each node's NODE.pem and NODE.key, gossip.key and secret. Default: REGION
tlsSecret: ""              # Secret of type kubernetes.io/tls for the host in url. Default: REGION-tls

cpu: "1"                   # CPU request per node. No limit is set
memoryMiB: 4096            # memory request and limit per node, which needs at least 1024
disk:
  size: 100Gi              # per node
  storageClass: ""         # "" uses the cluster's default

clients:                   # the load balancer for clients, port 443
  type: LoadBalancer       # or NodePort or ClusterIP
  annotations: {}
  sourceRanges: []         # networks that may connect; all by default
peers:                     # the load balancer for other regions, port 7946. Only created if links is set
  type: LoadBalancer
  annotations: {}
  sourceRanges: []
ingress:                   # for the host in url. Its controller must connect to the pods with TLS
  enabled: false
  className: ""
  annotations: {}
podMonitor:                # for the Prometheus Operator
  enabled: false
  labels: {}               # that your Prometheus selects, such as { release: prometheus }
  interval: 15s
readinessPort: ""          # clients or metrics. Default: metrics if config.edge.proxies is set, and otherwise clients

turn:                      # a relay for calls in every pod, on its machine's address. Uses host ports
  enabled: false
  minPort: 61000           # UDP ports for relayed calls. Open them and 3478 (UDP and TCP) in the machines' firewall
  maxPort: 61199
  nat: []                  # the machines' public addresses, if their own are private: ["10.0.1.5=203.0.113.7"]

zones: ""                  # DoNotSchedule (default), or ScheduleAnyway (default of a quickstart) to allow an uneven spread
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}         # of the nodes' pods
serviceAccount:            # for a cloud identity, such as access to S3. The nodes need no rights in Kubernetes
  create: false
  name: ""                 # default: REGION with create, and otherwise the namespace's default
  annotations: {}
extraVolumes: []           # such as a share for config.files.to. The nodes and the Jobs all mount them
extraVolumeMounts: []

deregisterSeconds: 15      # how long a stopping node keeps accepting clients, so load balancers can deregister it
minReadySeconds: 30        # wait after a node is ready before updating the next, so load balancers can register it

# Pauses updates while any pod is down, and enforces minReadySeconds. It needs the right to manage admission policies,
# which are cluster-wide. Recommended. Default: off for a new release, and unchanged in an upgrade.
guardUpdates: null
