# The regions and their common settings. The root module of each region reads this file.
zone: example.net            # the public hosted zone in Route 53
domain: chat.example.net     # resolves to the nearest region
shards: 4                    # of each region's log; cannot be changed
link: peering                # how regions reach each other: peering or internet

# Add new regions at the end. Once a region exists, add-region records its vpc, addresses and authority, and the other regions
# link to it at their next apply. A region has a stage, and is out of GeoDNS, only while it is being added or removed.
regions:
  - name: us-east
    aws: us-east-1
    cidr: 10.1.0.0/16
    voters: 3                # the default. To change it in an existing region, run scale-voters instead of terraform apply

  - name: eu-west
    aws: eu-west-1
    cidr: 10.2.0.0/16

  - name: ap-south
    aws: ap-south-1
    cidr: 10.3.0.0/16
