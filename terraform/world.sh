# shellcheck shell=bash disable=SC2016,SC2034,SC2154
# What add-region and remove-region share: world.yaml, the state root, and a plan of steps that can be repeated.
# Both scripts set name to the region, and run in this directory.
set -euo pipefail
shopt -s inherit_errexit
# shellcheck source=voters.sh
. ./voters.sh
# shellcheck source=leftovers.sh
. ./leftovers.sh
# shellcheck source=standby.sh
. ./standby.sh
export AWS_PAGER=''

scratch=$(mktemp -d)
current='' draft=''
trap 'rm -rf "$scratch" "$draft"; [ -z "$current" ] || echo "Stopped at step $current. Run the same command to resume." >&2' EXIT

fail() {
  printf '%s\n' "$*" >&2
  exit 2
}

# read_arguments "OPTION..." "SWITCH..." ARGUMENT...: sets name, and a variable for each flag, such as dry_run.
read_arguments() {
  local options=" $1 " switches=" $2 yes dry-run " flag
  shift 2
  name=
  for flag in $options $switches; do printf -v "${flag//-/_}" ''; done
  while [ $# -gt 0 ]; do
    flag=${1#--}
    if [[ $1 == -h || $1 == --help ]]; then
      sed -n '2,/^[^#]/s/^# \{0,1\}//p' "${0##*/}"
      exit
    elif [[ $1 == --*=* && $options == *" ${flag%%=*} "* ]]; then
      printf -v "${flag%%=*}" %s "${1#*=}"
    elif [[ $1 == --* && $options == *" $flag "* ]]; then
      [ $# -gt 1 ] || fail "$1: want a value"
      printf -v "$flag" %s "$2"
      shift
    elif [[ $1 == --* && $switches == *" $flag "* ]]; then
      printf -v "${flag//-/_}" 1
    elif [[ $1 != -* && -z $name ]]; then
      name=$1
    else
      fail "$1: unknown argument: see --help"
    fi
    shift
  done
  [[ $name =~ ^[a-z][a-z0-9-]{0,18}$ ]] ||
    fail "NAME: \"$name\": want a lowercase letter and up to 18 lowercase letters, digits or hyphens, such as sa-east"
}

# parse FILE: prints a YAML file in JSON, as Terraform reads it.
parse() {
  cp "$1" "$scratch/parsed.yaml"
  (cd "$scratch" && evaluate 'yamldecode(file("parsed.yaml"))')
}

# Sets world to world.yaml in JSON, others to the other regions that exist, shared to the state of the state root, and
# shared_prefix to the prefix that it was applied with.
read_world() {
  local program
  for program in aws curl jq openssl ssh; do
    type -P "$program" >/dev/null || fail "$program is missing: install it"
  done
  world=$(parse regions/world.yaml)
  mapfile -t others < <(query '.regions[] | select(.name != $name and .vpc != null and .stage != "removed") | .name')
  terraform -chdir=state init -input=false >/dev/null
  shared=$(terraform -chdir=state state pull)
  shared_prefix=$(jq -r 'first(.resources[]? | select(.type == "aws_dynamodb_table") | .instances[]) |
    .index_key as $region | .attributes.name | rtrimstr("-" + $region)' <<<"$shared")
  [[ $shared_prefix || ${#others[@]} == 0 ]] ||
    fail "state/terraform.tfstate is missing, although ${others[0]} exists: restore it from your backup"
}

# query FILTER: prints what a jq filter finds in world.yaml. It can use $name.
query() { jq -r --arg name "$name" "$1" <<<"$world"; }

# field KEY [REGION]: prints a value of a region's entry, or nothing.
field() { name=${2:-$name} query ".regions[] | select(.name == \$name) | .$1 // empty"; }

# sets REGION KEY: reports whether a region's root module sets a variable or a setting, outside of comments.
sets() { grep -qsE "^([^#]*[^#a-z_])?$2 *=" "regions/$1"/*.tf; }

# parameters REGION AWS_REGION: prints the names of a region's parameters.
parameters() {
  aws ssm get-parameters-by-path --region "$2" --path "/parley/$1" --output json | jq -r '.Parameters[].Name'
}

# exists REGION AWS_REGION: prints something if the region has been applied.
exists() { parameters "$@" | sed -n '\|/parley.yaml$|p'; }

# refuse_unfinished CONDITION: fails if an entry that meets a jq condition has a stage.
refuse_unfinished() {
  local command
  command=$(query "first(.regions[] | select(.stage != null and ($1))) |"'
    "\(if .stage | IN("peered", "joining") then "add" else "remove" end)-region \(.name)"')
  [ -z "$command" ] || fail "Another change is unfinished: run $command first"
}

# edit_entry CHANGES: changes the region's entry in world.yaml. CHANGES is a JSON object of new keys, which may also replace
# either the stage or the standby, or set it to null. If CHANGES itself is null, the entry is deleted.
edit_entry() {
  local at want have
  at=$(query '.regions | (map(.name) | index([$name])) // length')
  want=$(jq -S --argjson at "$at" --argjson changes "$1" 'if $changes == null then del(.regions[$at])
    else .regions[$at] |= (. + $changes | delpaths([$changes | paths(. == null)])) end' <<<"$world")
  AT=$at DELETE=$(jq -r 'if . == null then "*" else first(keys[] | select(IN("stage", "standby"))) // "" end' <<<"$1") \
    ADD=$(jq -r '. // {} | to_entries[] | select(.value != null) | "\(.key): \(.value | tojson)"' <<<"$1") \
    LC_ALL=C awk -f edit_entry.awk regions/world.yaml >"$scratch/world.yaml"
  have=$(parse "$scratch/world.yaml" | jq -S .) || true
  [ "$have" = "$want" ] ||
    fail "regions/world.yaml: can't edit the entry of $name: want each key on a line of its own, and name first"
  cp "$scratch/world.yaml" regions/world.yaml
  world=$want
}

set_stage() { edit_entry "$(jq -n --arg stage "$1" '{stage: $stage}')"; }

# in_region REGION COMMAND...: runs a command in a region's root module.
in_region() (
  AWS_REGION=$(field aws "$1")
  export AWS_REGION
  cd "regions/$1"
  terraform init -input=false >/dev/null
  "${@:2}"
)

# change apply|destroy [FLAG...]: Terraform shows its plan and, without --yes, asks.
change() { terraform "$@" ${yes:+-auto-approve -input=false}; }

# apply_shared PREFIX: applies the state root for the region, and for those that it already has. While a region is being
# removed, its AWS region may be down. So nothing is refreshed, and other regions' locks are left out, because the
# provider reads a table even to plan it.
apply_shared() {
  local unused flags=()
  unused=$(jq -c --arg name "$name" --argjson world "$world" -s '[$world.regions[].name] - [$name] -
    [.[].resources[]?.instances[].index_key]' <<<"$shared")
  if [ "$(query 'any(.regions[]; .stage == "removed")')" = true ]; then
    flags=(-refresh=false -target={"aws_dynamodb_table.lock[\"$name\"]",aws_s3_bucket_versioning.state}
      -target={aws_acm_certificate.region,aws_route53_record.proof})
  fi
  (cd state && change apply -var "prefix=$1" -var "unused=$unused" "${flags[@]}")
}

apply_others() {
  local other
  for other in "${others[@]}"; do
    echo "Applying $other" >&2
    in_region "$other" change apply
  done
}

# step FUNCTION DESCRIPTION: adds a step to the plan.
steps=() descriptions=()
step() { steps+=("$1") descriptions+=("$2"); }

# run_steps TITLE: shows the plan, asks, and carries it out.
run_steps() {
  local n answer=yes
  echo "$1"
  for n in "${!steps[@]}"; do echo "  $((n + 1)). ${descriptions[n]}"; done
  if [ "$dry_run" ]; then exit; fi
  [ "$yes" ] || read -r -p 'Enter yes to continue: ' answer || answer=
  [ "$answer" = yes ] || fail "Nothing was changed. Enter yes, or pass --yes."
  for n in "${!steps[@]}"; do
    current="$((n + 1)) of ${#steps[@]}"
    echo "[$((n + 1))/${#steps[@]}] ${descriptions[n]}"
    "${steps[n]}"
  done
  current=
}
