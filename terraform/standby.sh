# shellcheck shell=bash disable=SC2016,SC2154
# Chooses standbys, and tells the operator how to set the missing ones.

# The latitude and longitude of each AWS region, in degrees.
locations='{
  "af-south-1": [-34, 18], "ap-east-1": [22, 114], "ap-east-2": [25, 122], "ap-northeast-1": [36, 140],
  "ap-northeast-2": [38, 127], "ap-northeast-3": [35, 136], "ap-south-1": [19, 73], "ap-south-2": [17, 78],
  "ap-southeast-1": [1, 104], "ap-southeast-2": [-34, 151], "ap-southeast-3": [-6, 107], "ap-southeast-4": [-38, 145],
  "ap-southeast-5": [3, 102], "ap-southeast-6": [-37, 175], "ap-southeast-7": [14, 101], "ca-central-1": [46, -74],
  "ca-west-1": [51, -114], "eu-central-1": [50, 9], "eu-central-2": [47, 9], "eu-north-1": [59, 18],
  "eu-south-1": [45, 9], "eu-south-2": [42, -1], "eu-west-1": [53, -6], "eu-west-2": [52, 0], "eu-west-3": [49, 2],
  "il-central-1": [32, 35], "me-central-1": [24, 54], "me-south-1": [26, 51], "mx-central-1": [21, -100],
  "sa-east-1": [-24, -47], "us-east-1": [39, -77], "us-east-2": [40, -83], "us-west-1": [37, -122],
  "us-west-2": [46, -120]
}'

# nearest AWS_REGION: prints the closest region in service elsewhere, if there is one. An AWS region that is missing
# from the table counts as the first one with its prefix.
nearest() {
  jq -r --arg from "$1" --argjson locations "$locations" '
    def place: (split("-")[0] + "-") as $prefix |
      $locations[.] // first($locations | to_entries[] | select(.key | startswith($prefix)).value) // [0, 0] |
      map(. * 3.14159 / 180);
    def closeness($a; $b): ($a[0] | sin) * ($b[0] | sin) + ($a[0] | cos) * ($b[0] | cos) * ($a[1] - $b[1] | cos);
    [.regions[] | select(.aws != $from and .vpc != null and .stage == null)] |
      max_by(closeness($from | place; .aws | place)).name // empty' <<<"$world"
}

# has_standby REGION: reports whether its entry or its settings name a standby.
has_standby() { [ "$(field standby "$1")" ] || sets "$1" standby; }

# Prints a step for each region in service that could have a standby, but has none.
print_standby_steps() {
  local region near
  for region in $(query '.regions[] | select(.vpc != null and .stage == null).name'); do
    near=$(nearest "$(field aws "$region")")
    if [ -z "$near" ] || has_standby "$region"; then continue; fi
    echo "- Give $region a standby: add \"standby: $near\" to its entry in regions/world.yaml, and apply regions/$region."
    echo "  Three minutes later, run parley admin restart on one of its voters."
  done
}
