# Every optional value that Kubernetes can check without a custom resource.
region: us-east
url: https://us-east.example.net:8443
image: { repository: parley, digest: "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef" }
links: { eu-west: ["peers.eu-west.example.net:7946"] }
config: { store: { url: "postgres://parley@db/parley?sslmode=require" } }
clients: { type: ClusterIP }
peers: { type: NodePort }
ingress: { enabled: true, className: public, annotations: { example.net/backend: HTTPS } }
podAnnotations: { example.net/team: chat }
priorityClassName: important
serviceAccount: { create: true, annotations: { example.net/role: files } }
extraVolumes: [{ name: files, persistentVolumeClaim: { claimName: files } }]
extraVolumeMounts: [{ name: files, mountPath: /files }]
