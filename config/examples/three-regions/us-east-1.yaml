# Node 1 of 3 in us-east. See README.md for what differs between nodes.
region: us-east
node: us-east-1
data_dir: /var/lib/parley

edge:                         # clients
  listen: ":443"
  advertise: "https://us-east.example.net"     # shared by all nodes in the region
  tls: { cert_file: /etc/parley/edge.pem, key_file: /etc/parley/edge.key }
  compression: true

admin:                        # operators on this machine
  listen: "127.0.0.1:9080"

metrics:                      # Prometheus
  listen: "10.1.0.1:9081"

peer:                         # nodes in all regions
  listen: ":7946"
  advertise: "10.1.0.1:7946"
  tls: { ca_file: /etc/parley/ca.pem, cert_file: /etc/parley/us-east-1.pem, key_file: /etc/parley/us-east-1.key }

gossip:                       # nodes in this region
  listen: ":7947"
  advertise: "10.1.0.1:7947"
  join: ["10.1.0.1:7947", "10.1.0.2:7947", "10.1.0.3:7947"]
  key_file: /etc/parley/gossip.key

log:                          # the commit log; applies only to the first start
  voters: [us-east-1, us-east-2, us-east-3]
  shards: 4                   # the same in all regions

# store: { url: "postgres://parley@db.example.net/parley?sslmode=verify-full" }     # see docs/operate/databases.md

links:                        # nodes in other regions, tried in order
  eu-west: ["10.2.0.1:7946", "10.2.0.2:7946", "10.2.0.3:7946"]
  ap-south: ["10.3.0.1:7946", "10.3.0.2:7946", "10.3.0.3:7946"]

auth:
  keys:
    - { id: k1, alg: HS256, secret_file: /etc/parley/secret }
