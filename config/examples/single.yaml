# A region of one node, with the settings that are changed most often. To create a working node, with its secrets,
# run "parley init". Then copy what you need from this file.
#
# Paths are relative to this file. Environment variables override settings: PARLEY_EDGE_LISTEN overrides edge.listen.
# docs/reference/configuration.md describes every setting, and which ones a running node reloads on SIGHUP.

region: us-east       # can't be changed later
node: us-east-1
data_dir: data        # on a disk that honors fsync

edge:                 # clients
  listen: "127.0.0.1:8080"
  # To accept clients from other machines, set a certificate and the URL that they open:
  # listen: ":443"
  # advertise: "https://chat.example.net"
  # tls: { cert_file: edge.pem, key_file: edge.key }
  compression: true   # of large frames
  # Load balancers that pass on the client's address with the PROXY protocol:
  # proxies: ["10.0.0.9"]
  # Other web origins that may connect:
  # origins: ["https://app.example.net", "https://*.example.net", "capacitor://localhost"]

admin:                # operators on this machine
  listen: "127.0.0.1:9080"
  # Remote access needs credentials. See "Admin access" in docs/operate/security.md.
  # listen: ":9080"
  # credentials_file: operators         # full access
  # read_credentials_file: readers      # read-only access
  # objectives_file: slo.yaml           # your service-level objectives, instead of config/slo.yaml

# metrics:            # for Prometheus on another machine
#   listen: "10.0.0.1:9081"

# log: { format: json, level: info }   # logging to standard error

# Back up to a directory or to s3://bucket/prefix. See docs/operate/backups.md.
# backup: { to: /mnt/backups, every: 24h, keep: 720h }

auth:                 # the keys that sign users' tokens
  keys:
    - id: k1          # the tokens' kid header
      alg: HS256
      secret_file: secret
  leeway: 30s         # allowed clock skew between the issuer and this node
  # max_life: 24h     # maximum token lifetime, from iat to exp; unlimited by default
  # sign_in_url: "https://accounts.example.net/chat"   # your sign-in page

limits:               # per user and node; these are the defaults
  frame_bytes: 262144
  sends_per_second: 50         # messages
  send_burst: 200
  requests_per_second: 500     # history, presence, read marks, typing
  request_burst: 20000
  changes_per_second: 20       # new rooms and members; each member counts
  change_burst: 1000
  connections_per_user: 50
  connections_per_address: 0   # unlimited. Behind a load balancer, also set edge.proxies
  requests_per_address: 2000   # per second, on each route that needs no token
  reconnects_per_second: 1000  # across all users
  queue_delay: 500ms           # the node sheds load when messages wait longer than this
