# shellcheck shell=bash
# Runs Terraform so that a closed terminal doesn't cost its state, and explains a locked state.

# terraform ARGUMENT...: runs TERRAFORM, which is terraform by default, or tofu where only that is installed.
#
# SIGHUP or a broken pipe would kill it before it has saved the state and released the lock. So it ignores the signal,
# and its output goes through relays. Ctrl-C still stops it gracefully.
terraform() (
  local program=${TERRAFORM:-$(type -P terraform || echo tofu)} code=0
  trap '' HUP PIPE
  errors=$(mktemp)
  trap 'rm "$errors"' EXIT
  { command "$program" "$@" 2>&1 >&3 3>&- | relay "$errors" >&2; } 3>&1 | relay /dev/null || code=$?
  if grep -q 'Error acquiring the state lock' "$errors"; then explain_lock "${program##*/}" "$errors" >&2; fi
  return "$code"
)

# relay FILE: copies its input to FILE and to its output. It keeps reading if the output is gone.
relay() {
  trap '' INT TERM
  tee "$1" 2>/dev/null || true
}

# explain_lock PROGRAM FILE: says what to do about the lock that Terraform has described in FILE.
explain_lock() {
  cat <<END
The state is locked. Terraform keeps running after its terminal has closed, so first look for it on the machine under
"Who", and let it finish. If it was killed, the lock is stale. Release the lock, and run the same command again:
  $1 -chdir=$(printf %q "$PWD") force-unlock $(sed -n 's/.* ID: *\([0-9a-f-]*\).*/\1/p' "$2" | tail -n 1)
The state may then lack resources. See "If a script is interrupted" in docs/operate/aws.md
END
}
