# shellcheck shell=bash disable=SC2154
# Makes a new machine a node, after common.sh.
address=$(about local-ipv4)

# The package makes the user and the folders, and starts nothing.
curl -sSfL --retry 5 -o /tmp/parley.deb "$package"
echo "$sha256  /tmp/parley.deb" | sha256sum --check --quiet
apt-get install -qy /tmp/parley.deb
rm /tmp/parley.deb
if [ "${disk:-}" ]; then role=voter; elif [ "${relay:-}" ]; then role=relay; else role=edge; fi
printf '%s\n' "AWS_DEFAULT_REGION=$aws_region" "region=$region" "role=$role" "authority=$authority" "template=$template" "parameters=$parameters" \
  "relay_files=$relay_files" >/etc/parley/region.env

{
  echo "PARLEY_NODE=$node"
  if [ "$role" = relay ]; then
    tr ' ' '\n' <<<"$relay PARLEY_TURN_ONLY=true"
  else
    printf '%s\n' "PARLEY_PEER_ADVERTISE=$address:7946" "PARLEY_GOSSIP_ADVERTISE=$address:7947"
  fi
} >/etc/default/parley

# A new disk gets a file system. One that has one keeps it, with all that is there.
if [ "${disk:-}" ]; then
  echo "$disk /var/lib/parley ext4 noatime,x-systemd.makefs,x-systemd.device-timeout=15min 0 2" >>/etc/fstab
  systemctl daemon-reload
  systemctl start var-lib-parley.mount
  # It grows with its disk, within a minute.
  install -d /etc/systemd/system/parley-refresh.service.d
  printf '%s\n' '[Service]' 'Environment=SYSTEMD_LOG_LEVEL=warning' 'ExecStartPost=/usr/lib/systemd/systemd-growfs /var/lib/parley' \
    >/etc/systemd/system/parley-refresh.service.d/disk.conf
fi

cat >/etc/systemd/system/parley-refresh.service <<'END'
[Unit]
Description=Bring the configuration of Parley up to date
[Service]
Type=oneshot
ExecStart=/usr/local/sbin/parley-refresh
TimeoutStartSec=4min
END
cat >/etc/systemd/system/parley-refresh.timer <<'END'
[Unit]
Description=Bring the configuration of Parley up to date each minute
[Timer]
OnActiveSec=1min
OnUnitInactiveSec=1min
[Install]
WantedBy=timers.target
END
systemctl daemon-reload

# As a unit, so that its errors reach CloudWatch and raise the alarm.
until systemctl start parley-refresh.service; do
  echo 'parley-refresh has failed: are the secrets of the region there? It is tried again.' >&2
  sleep 10
done
systemctl enable --now parley-refresh.timer
# A start that fails is retried, and may succeed after the next refresh.
systemctl enable --now --no-block parley.service
