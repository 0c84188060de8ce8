# shellcheck shell=bash disable=SC2016,SC2034,SC2154
# Takes a region's CockroachDB nodes from their first boot to a database that Parley uses. Each step is idempotent.
# shellcheck source=protection.sh
. ./protection.sh

# Like read_voters, but for the current region's database nodes. It may have none.
read_databases() {
  machines=$(terraform state pull | jq -s '[.[].resources[]? |
    select(.type == "aws_instance" and .module == "module.region.module.cockroach[0]").instances[] |
    {(.index_key): .attributes.id}] | add // {}')
  mapfile -t all < <(jq -r 'keys[]' <<<"$machines")
}

# Prints the names of the current region's database nodes.
list_databases() {
  read_databases
  echo "${all[*]}"
}

# as_root NODE ARGUMENT...: runs cockroach as the SQL user root. It would wait forever for a cluster that isn't there.
as_root() { on "$1" "sudo timeout 60 cockroach-root $(printf '%q ' "${@:2}")"; }

# initialized NODE: a check that initializes the cluster, unless that has been done.
initialized() {
  local said
  said=$(as_root "$1" init 2>&1) || [[ $said == *'already been initialized'* ]] || echo "$1 can't be initialized yet: $said"
}

# joined NODE: a check that all of the region's database nodes are live members of the cluster.
joined() {
  as_root "$1" node status --format=tsv | awk -F '\t' -v locality="region=$name," -v want="${#all[@]}" '
    NR == 1 { for (i = 1; i <= NF; i++) column[$i] = i }
    NR > 1 && index($column["locality"], locality) == 1 && $column["is_live"] == "true" { live++ }
    END { if (NR && live < want) print live + 0 " of " want " database nodes have joined the cluster" }'
}

# migrate VOTER: creates the tables, and adds the region to the database.
migrate() {
  on "$1" sudo systemctl start parley-refresh.service
  on "$1" "sudo bash -c 'set -a; . /etc/default/parley; parley store migrate --config /etc/parley/parley.yaml --region $name'"
}

# Restarts the current region's nodes with the database in their configuration.
restart_with_database() {
  [ "$(field stage)" ] || await_configuration # a region in service may have started without a database
  restart_nodes
}

# create_database IS_FIRST: runs in the region's root module. Only the first region may initialize the cluster, or there
# would be two.
create_database() {
  local table found is_new=$1
  read_databases
  [ ${#all[@]} != 0 ] || return 0
  if [ "$1" ]; then await initialized "${all[0]}"; fi
  await joined "${all[0]}"
  if [[ $is_new && -z $(field stage) ]]; then # a database that is in service keeps its operator's settings
    found=$(as_root "${all[0]}" sql --format=tsv -e 'SELECT database_name FROM [SHOW DATABASES]')
    if grep -qx parley <<<"$found"; then is_new=; fi
  fi
  if [ "$is_new" ]; then
    # Histograms would keep samples of messages. See "Turn on statistics" in docs/operate/cockroachdb.md.
    as_root "${all[0]}" sql -e 'CREATE USER IF NOT EXISTS parley' -e 'CREATE DATABASE IF NOT EXISTS parley' \
      -e 'ALTER DATABASE parley OWNER TO parley' -e 'SET CLUSTER SETTING sql.stats.histogram_collection.enabled = false' \
      -e 'GRANT SYSTEM VIEWCLUSTERSETTING TO parley'
  fi

  read_voters
  migrate "${all[0]}"
  if [ "$is_new" ]; then
    read_databases
    for table in conversations events records; do
      as_root "${all[0]}" sql -d parley -e "ALTER TABLE $table RESET (sql_stats_automatic_collection_enabled)"
    done
  fi
  restart_with_database
}

set_up_database() {
  local other found is_first=1
  for other in "${others[@]}"; do
    found=$(in_region "$other" list_databases)
    if [ "$found" ]; then is_first=; fi
  done
  in_region "$name" create_database "$is_first"
}
