# us-east, in EKS with the AWS Load Balancer Controller.
region: us-east
url: https://us-east.example.net
image: { repository: registry.example.net/parley, tag: v1.3.0 }
guardUpdates: true # needs a cluster administrator
links:
  eu-west: ["peers.eu-west.example.net:7946"]
  ap-south: ["peers.ap-south.example.net:7946"]

memoryMiB: 8192
disk: { size: 500Gi, storageClass: gp3 }
config:
  edge: { compression: true }
  store: { url: "postgres://parley@db.us-east.example.net/parley?sslmode=verify-full" }
env:
  - { name: PGPASSWORD, valueFrom: { secretKeyRef: { name: us-east-database, key: password } } }

clients:
  annotations:
    service.beta.kubernetes.io/aws-load-balancer-type: external
    service.beta.kubernetes.io/aws-load-balancer-nlb-target-type: ip
    service.beta.kubernetes.io/aws-load-balancer-scheme: internet-facing
    service.beta.kubernetes.io/aws-load-balancer-healthcheck-protocol: https
    service.beta.kubernetes.io/aws-load-balancer-healthcheck-path: /readyz
    service.beta.kubernetes.io/aws-load-balancer-target-group-attributes: preserve_client_ip.enabled=true
peers:
  annotations:
    service.beta.kubernetes.io/aws-load-balancer-type: external
    service.beta.kubernetes.io/aws-load-balancer-nlb-target-type: ip
    service.beta.kubernetes.io/aws-load-balancer-scheme: internal
