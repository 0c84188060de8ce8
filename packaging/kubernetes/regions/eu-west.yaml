# eu-west, in a cluster whose load balancers need no annotations. Two additional non-voters only serve clients.
region: eu-west
url: https://eu-west.example.net
image: { repository: registry.example.net/parley, tag: v1.3.0 }
guardUpdates: true # needs a cluster administrator
links:
  us-east: ["peers.us-east.example.net:7946"]
  ap-south: ["peers.ap-south.example.net:7946"]

replicas: 5
disk: { size: 200Gi }
peers: { sourceRanges: [10.0.0.0/8] }
config:
  edge: { compression: true }
