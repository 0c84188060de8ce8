# shellcheck shell=bash disable=SC2016,SC2154
# Finds what belongs to the region by its tag, which works even if Terraform's state has lost it. The functions use
# AWS_REGION.

# tagged_in_ec2 KIND JQ_FILTER: prints the region's resources of a kind, such as vpcs.
tagged_in_ec2() {
  local flag=--filters
  if [ "$1" = nat-gateways ]; then flag=--filter; fi
  aws ec2 "describe-$1" "$flag" "Name=tag:parley,Values=$name" --output json | jq -r "$2"
}

# Prints the resources that have no unique name, so that an apply would create them again, and AWS would charge twice.
# Edge nodes are left out, because they belong to their Auto Scaling group.
tagged_unnamed() {
  local authorities arn
  tagged_in_ec2 vpcs '.Vpcs[].VpcId'
  tagged_in_ec2 nat-gateways '.NatGateways[] | select(.State == "pending" or .State == "available").NatGatewayId'
  tagged_in_ec2 addresses '.Addresses[].AllocationId'
  tagged_in_ec2 instances '.Reservations[].Instances[] | select(.State.Name | IN("shutting-down", "terminated") | not) |
    select(all(.Tags[]; .Key != "aws:autoscaling:groupName")).InstanceId'
  authorities=$(aws acm-pca list-certificate-authorities --output json |
    jq -r '.CertificateAuthorities[] | select(.Status != "DELETED").Arn')
  for arn in $authorities; do
    aws acm-pca list-tags --certificate-authority-arn "$arn" --output json |
      jq -r --arg name "$name" --arg arn "$arn" '.Tags[]? | select(.Key == "parley" and .Value == $name) | $arn'
  done
}

# Prints disks, snapshots, and the resources of other services. AWS's index of tags also has terminated instances and
# the like, so it isn't asked about those.
tagged_others() {
  tagged_in_ec2 volumes '.Volumes[] | select(all(.Attachments[]?; .DeleteOnTermination | not)).VolumeId'
  tagged_in_ec2 snapshots '.Snapshots[].SnapshotId'
  aws resourcegroupstaggingapi get-resources --tag-filters "Key=parley,Values=$name" --output json |
    jq -r '.ResourceTagMappingList[].ResourceARN | select(split(":")[2] | IN("ec2", "acm-pca") | not)'
}

# unknown IDS: prints those that are neither in the current state nor in the root module, which may name an existing VPC.
unknown() {
  local known id
  known=$(terraform state pull && cat ./*.tf ./*.tfvars)
  for id in $1; do
    if [[ $known != *"$id"* ]]; then echo "  $id"; fi
  done
}

# Fails if an apply was killed before it recorded what it had created. It runs in the region's root module.
refuse_leftovers() {
  local tagged found
  tagged=$(tagged_unnamed)
  [ "$tagged" ] || return 0
  terraform plan -refresh=false -input=false >/dev/null # fails while an apply holds the lock, and may still record them
  found=$(unknown "$tagged")
  [ "$found" ] || return 0
  tagged=$(tagged_others)
  found+=$'\n'$(unknown "$tagged")
  fail "These have the tag parley=$name in $AWS_REGION, but are missing from Terraform's state:
$found
An apply would create them again. Delete them, or import them with terraform import."
}
