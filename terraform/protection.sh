# shellcheck shell=bash disable=SC2016,SC2034,SC2154
# Prepares CockroachDB for the loss of a region: it schedules backups, and spreads the system ranges. Both follow from
# world.yaml, so they can be applied again whenever the regions change.

# Sets database_regions to the regions that have database nodes and are staying, oldest first.
read_database_regions() {
  local region
  database_regions=()
  for region in $(query '.regions[] | select(.vpc != null) |
    select(.stage == null or .stage == "joining" or (.stage == "peered" and .name == $name)).name'); do
    if sets "$region" cockroach && ! grep -qsE '^ *cockroach *= *null' "regions/$region"/*.tf; then
      database_regions+=("$region")
    fi
  done
}

# Fails if a backup could take pinned rooms to a place that nobody has chosen, or would never expire.
check_backup_destinations() {
  local region found
  read_database_regions
  case $(query '.database_backups | type') in
  array)
    for found in $(query '.database_backups[]'); do check_backup_destination "$found"; done ;;
  null)
    for region in "${database_regions[@]}"; do
      [[ $region != "$name" || -z ${is_removal:-} ]] || continue # it may be down
      found=$(aws ssm get-parameter --region "$(field aws "$region")" --name "/parley/$region/parley.yaml" --output json)
      if jq -r .Parameter.Value <<<"$found" | grep -x '"zones":' >/dev/null; then
        fail "$region has zones, and a database backup has the rows of all regions." \
          "Choose where it may go in regions/world.yaml, such as database_backups: [$region]"
      fi
    done ;;
  *) fail 'database_backups: want a list of regions or addresses, such as [eu-west, "s3://example-backups/parley"]' ;;
  esac
}

# check_backup_destination REGION|ADDRESS
check_backup_destination() {
  if [[ $1 =~ ^s3://([a-z0-9.-]+)/([A-Za-z0-9/._-]+)$ ]]; then
    aws s3api get-bucket-lifecycle-configuration --bucket "${BASH_REMATCH[1]}" --output json |
      jq -e --arg path "${BASH_REMATCH[2]}/" 'any(.Rules[]; (.Filter.Prefix // .Prefix // "") as $prefix |
        .Status == "Enabled" and .Expiration.Days and (.Filter // {} | del(.Prefix)) == {} and
        ($path | startswith($prefix)))' >/dev/null ||
      fail "database_backups: $1: want a lifecycle rule that you can read and that expires its objects, so that erasure holds"
  elif [[ $1 == "$name" && ${is_removal:-} ]]; then
    fail "database_backups: $1: want a region that is staying"
  elif [[ " ${database_regions[*]} $name " != *" $1 "* || $(query .storage) != true ]]; then
    fail "database_backups: $1: want s3://bucket/prefix or, with storage: true, a region that has database nodes"
  fi
}

# Prints the regions and addresses that get backups. By default there are two, so that one outlasts any lost region.
backup_destinations() {
  jq -r '.database_backups // (if .storage then $ARGS.positional[:2] else [] end) | .[]' \
    --args "${database_regions[@]}" <<<"$world"
}

# schedule_backups NODE: leaves one schedule for each destination. Each backup is a full one, so it can expire alone.
schedule_backups() {
  local account to label labels="''" existing
  account=$(aws sts get-caller-identity --output json | jq -r .Account)
  existing=$(as_root "$1" sql --format=tsv -e 'SELECT label FROM [SHOW SCHEDULES FOR BACKUP]')
  for to in $(backup_destinations); do
    [[ $to == s3://* ]] || to=s3://parley-$account-$to-backups/cockroach/daily
    label="parley to $to"
    labels+=", '$label'"
    grep -qxF "$label" <<<"$existing" ||
      as_root "$1" sql -e "CREATE SCHEDULE '$label' FOR BACKUP DATABASE parley INTO '$to?AUTH=implicit' \
        RECURRING '@daily' FULL BACKUP ALWAYS WITH SCHEDULE OPTIONS first_run = 'now', ignore_existing_backups"
  done
  as_root "$1" sql -e "DROP SCHEDULES SELECT id FROM [SHOW SCHEDULES FOR BACKUP] \
    WHERE label LIKE 'parley to %' AND label NOT IN ($labels)"
}

# constrain_system_ranges NODE: keeps each region below three of the five replicas, which CockroachDB doesn't do by itself
# (https://github.com/cockroachdb/cockroach/pull/168436). With fewer than three regions, it lifts the constraints.
constrain_system_ranges() {
  local constraints target
  constraints=$(jq -cn '$ARGS.positional[:5] | if length < 3 then [] else
    [., if length == 3 then [2, 2, 1] else map(1) end] | transpose | map({"+region=\(.[0])": .[1]}) | add end' \
    --args "${database_regions[@]}")
  for target in 'RANGE meta' 'RANGE liveness' 'RANGE system' 'DATABASE system'; do
    as_root "$1" sql -e "ALTER $target CONFIGURE ZONE USING num_replicas = 5, constraints = '$constraints'"
  done
}

# spread NODE: a check that every system range keeps its majority without any one region. The cluster runs without its
# metrics, which are in /System/tsd.
spread() {
  as_root "$1" sql --format=tsv -e "SELECT replica_localities FROM [SHOW RANGES FROM DATABASE system] UNION ALL \
    SELECT replica_localities FROM [SHOW CLUSTER RANGES] WHERE start_key ~ '^/(Min|Meta|System)' AND start_key !~ '^/System/tsd'" |
    jq -Rrn '[inputs | [scan("region=([a-z0-9-]+)")[0]] | select(length > 0)] |
      if length == 0 then "no system ranges are listed" else
        map(length as $all | group_by(.)[] | select(2 * length >= $all)[0]) | group_by(.)[] |
        "system ranges that would stop without \(.[0]): \(length)" end'
}

# Runs in the root module of any region with database nodes.
apply_protection() {
  read_databases
  if [[ ${#database_regions[@]} -ge 3 || ${is_removal:-} ]]; then constrain_system_ranges "${all[0]}"; fi
  schedule_backups "${all[0]}"
  if [ ${#database_regions[@]} -ge 3 ]; then await spread "${all[0]}"; fi
}

# Applies the protection through a region that is staying.
protect_database() {
  check_backup_destinations
  [ ${#database_regions[@]} != 0 ] || return 0
  in_region "${database_regions[0]}" apply_protection
}

print_database_risks() {
  read_database_regions
  if [[ $(query '.storage or .database_backups') != true ]]; then
    echo "- Nothing backs up CockroachDB. Set storage: true or database_backups in regions/world.yaml, and run add-region again."
  fi
  if [ ${#database_regions[@]} = 2 ]; then
    echo "- Add a third region. With two, losing either one can stop CockroachDB in the other, until you restore a backup."
  fi
}
