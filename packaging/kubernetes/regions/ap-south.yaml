# ap-south, in a cluster with one zone and small machines.
region: ap-south
url: https://ap-south.example.net
image: { repository: registry.example.net/parley, tag: v1.3.0 }
guardUpdates: true # needs a cluster administrator
links:
  us-east: ["peers.us-east.example.net:7946"]
  eu-west: ["peers.eu-west.example.net:7946"]

cpu: 500m
memoryMiB: 2048
disk: { size: 50Gi }
config:
  edge: { compression: true }
  limits: { connections_per_user: 20 }
  log: { level: warn }
