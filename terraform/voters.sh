# shellcheck shell=bash
# How the scripts reach a region's state and voters. The functions run in the region's root module.
# shellcheck source=terraform.sh
. "$(dirname "${BASH_SOURCE[0]}")/terraform.sh"

# The AWS CLI looks for the machines where the region's provider has them.
region=$(sed -n 's/^  region *= *"\(.*\)"$/\1/p' main.tf 2>/dev/null || true)
if [ "$region" ]; then export AWS_REGION=$region; fi

# evaluate EXPRESSION: prints its value in JSON. The marker tells it from Terraform's messages about a slow state lock.
evaluate() {
  terraform console <<<"\"value:\${base64encode(jsonencode($1))}\"" | sed -n 's/.*"value:\(.*\)".*/\1/p' | base64 -d
}

# Sets machines to the voters' instances by name, in JSON, and all to their names in numeric order.
read_voters() {
  machines=$(terraform output -json voters)
  mapfile -t all < <(jq -r 'keys | sort_by(length)[]' <<<"$machines")
}

# on VOTER COMMAND...: runs a command on a voter's instance.
on() { feed "$@" </dev/null; }

# feed VOTER COMMAND...: runs a command on a voter's instance, and passes the standard input to it.
feed() {
  ssh -o StrictHostKeyChecking=accept-new -o ConnectTimeout=10 -o ServerAliveInterval=15 \
    -o ProxyCommand='aws ec2-instance-connect open-tunnel --instance-id %h' \
    "admin@$(jq -r --arg voter "$1" '.[$voter]' <<<"$machines")" "${@:2}"
}

# another VOTER: prints the name of a different voter.
another() {
  if [ "$1" = "${all[0]}" ]; then echo "${all[1]}"; else echo "${all[0]}"; fi
}

# await CHECK VOTER [ARGUMENT]: repeats a check until it succeeds and prints no problem, for at most WAIT_MINUTES if set.
await() {
  local before='' start=$SECONDS now
  until now=$("$@") && [ -z "$now" ]; do
    now=${now:-$2 is not responding}
    if [ "$now" != "$before" ]; then echo "Waiting: $now" >&2; fi
    if [ "${WAIT_MINUTES:-}" ] && ((SECONDS - start >= WAIT_MINUTES * 60)); then
      echo "Gave up after $WAIT_MINUTES minutes." >&2
      return 1
    fi
    before=$now
    sleep "${INTERVAL:-5}"
  done
}

# caught_up VOTER [EXCEPT]: a check that all voters but EXCEPT are ready and have caught up with their shards, as VOTER
# sees it. Some entries are always in flight.
caught_up() {
  on "$1" parley status --json | jq -r --argjson machines "$machines" --arg except "${2:-}" '
    (($machines | keys) - [$except] - [.nodes[] | select(.ready) | .node] | .[] | "\(.) is not ready"),
    (.nodes[] | select(.no_vote and .node != $except) | "\(.node) cannot vote yet"),
    (.shards[] | .shard as $shard | [.voters[]? | select(.node != $except)] |
      (select(length < 2) | "shard \($shard) has too few voters"),
      (.[] | select(.behind == null or .behind > 100) | "\(.node) is \(.behind // "?") entries behind on shard \($shard)")),
    (.shards[] | select(.leader == null) | "shard \(.shard) has no leader"),
    (select(.shards == []) | "there are no shards")' | sort -u
}

# Waits until all nodes have fetched a configuration that was just applied. Their timers fire every one to two minutes.
await_configuration() { sleep "${REFRESH_SECONDS:-150}"; }

# Restarts all of the region's nodes, one at a time.
restart_nodes() {
  read_voters
  on "${all[0]}" sudo parley admin restart
}
