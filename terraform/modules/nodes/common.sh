# shellcheck shell=bash disable=SC2154
# Prepares any new instance. The lines before have set the variables, and installed the programs.
set -euo pipefail

# Sends the end of this script's output to CloudWatch. It needs only the AWS CLI, which Debian's AMI includes.
report_failure() {
  local to=(--region "$aws_region" --log-group-name "$parameters" --log-stream-name "setup/${node:-$region-edge}/$HOSTNAME") output
  sleep 1 # cloud-init copies the output to the file
  output=$(tail -c 8000 /var/log/cloud-init-output.log | tr -c '[:print:]\n' ' ' | tr '"\\' "'/" | sed 's/$/\\n/' | tr -d '\n')
  for _ in 1 2 3 4 5; do
    aws logs create-log-stream "${to[@]}"
    aws logs put-log-events "${to[@]}" \
      --log-events "[{\"timestamp\": $(date +%s)000, \"message\": \"parley-setup: failed\\n$output\"}]" && break
    sleep 30
  done
}
trap '[ $? = 0 ] || { set +e; report_failure; }' EXIT

export DEBIAN_FRONTEND=noninteractive
apt-get -o Acquire::Retries=5 update -q
apt-get -o Acquire::Retries=5 install -qy --no-install-recommends awscli ca-certificates curl jq openssl

about() {
  token=$(curl -sSf -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' http://169.254.169.254/latest/api/token)
  curl -sSf -H "X-aws-ec2-metadata-token: $token" "http://169.254.169.254/latest/meta-data/$1"
}
node=${node:-$region-$(about instance-id)}

cat >/etc/systemd/system/parley-logs.service <<END
[Unit]
Description=Send the logs of Parley to CloudWatch
[Service]
Environment=AWS_DEFAULT_REGION=$aws_region
StateDirectory=parley-logs
ExecStart=/bin/bash -c 'while parley-logs "$parameters" "$node/$(about instance-id)" /var/lib/parley-logs/cursor; do sleep 10; done'
Restart=always
RestartSec=30
[Install]
WantedBy=multi-user.target
END
systemctl daemon-reload
systemctl enable --now parley-logs.service
