# The settings of one region, with their defaults. Pass a file with other values to `helm install`: see ../regions.

region: ""                 # its name, also that of its objects. Its nodes are REGION-1, REGION-2 and so on
url: ""                    # the region's public URL, such as https://us-east.example.net

image:
  repository: ""           # the repository to which the image of `make image` was pushed
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []          # such as [{ name: registry }]

voters: 3                  # 1, 3 or 5: the number of voters at the first start. Later, `parley admin voters` changes them
replicas: 3                # all nodes. Those that are not voters only serve clients

# Other regions, with addresses of their peer ports: { eu-west: ["peers.eu-west.example.net:7946"] }
links: {}

# More settings of parley.yaml, such as { limits: { send_burst: 400 } }. They are merged with those of the chart; a list replaces its list.
# Zones for pinned rooms go here too: { zones: { eu: [eu-west, eu-central] }, store: { url: "postgres://...", zone: eu } }.
config: {}
env: []                    # variables, such as PGPASSWORD from a secret

secret: ""                 # Secret with ca.pem, NODE.pem and NODE.key of each node, gossip.key and secret. By default REGION
tlsSecret: ""              # Secret of type kubernetes.io/tls for the host in url. By default REGION-tls

cpu: "1"                   # request of each node. There is no limit
memoryMiB: 4096            # request and limit of each node
disk:
  size: 100Gi              # of each node
  storageClass: ""         # "" is the cluster's default

clients:                   # the load balancer for clients, port 443
  annotations: {}
  sourceRanges: []         # networks that may connect; by default all
peers:                     # the load balancer for other regions, port 7946. It exists if links is not empty
  annotations: {}
  sourceRanges: []

zones: DoNotSchedule       # ScheduleAnyway allows an uneven distribution over the zones if there is no other
nodeSelector: {}
tolerations: []

deregisterSeconds: 15      # how long a node still accepts clients after it was told to stop, until load balancers have removed it
minReadySeconds: 30        # how long a node must be ready before the next one is updated, until load balancers have added it
