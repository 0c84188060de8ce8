# shellcheck shell=bash disable=SC2154
# Makes a new machine a node of CockroachDB, after common.sh of the nodes module.
curl -sSfL --retry 5 -o /tmp/cockroach.tgz "$archive"
echo "$archive_sha256  /tmp/cockroach.tgz" | sha256sum --check --quiet
tar xzf /tmp/cockroach.tgz --strip-components=1 --wildcards -C /usr/local/bin '*/cockroach'
rm /tmp/cockroach.tgz
useradd --system --home-dir /var/lib/cockroach cockroach

install -d /var/lib/cockroach
echo "$disk /var/lib/cockroach ext4 noatime,x-systemd.makefs,x-systemd.device-timeout=15min 0 2" >>/etc/fstab
systemctl daemon-reload
systemctl start var-lib-cockroach.mount
chown -R cockroach: /var/lib/cockroach # the user may have had another ID in the disk's previous image
# An existing node may need earlier versions on its way to v26.2.
version=$(cockroach version --build-tag)
if ! compgen -G '/var/lib/cockroach/MANIFEST-*' >/dev/null && ! printf '%s\n' v26.2 "$version" | sort -CV; then
  echo "cockroach.archive: $version: want v26.2 or later" >&2
  exit 1
fi
install -d -o cockroach -m 700 /etc/cockroach
printf '%s\n' "AWS_DEFAULT_REGION=$aws_region" "authority=$authority" "template=$template" "parameters=$parameters" \
  "address=$address" "host=$host" >/etc/default/cockroach

cat >/etc/systemd/system/cockroach-refresh.service <<'END'
[Unit]
Description=Bring the certificates of CockroachDB up to date
[Service]
Type=oneshot
ExecStart=/usr/local/sbin/cockroach-refresh
# The file system grows with its disk.
Environment=SYSTEMD_LOG_LEVEL=warning
ExecStartPost=/usr/lib/systemd/systemd-growfs /var/lib/cockroach
ExecStartPost=/usr/local/sbin/cockroach-check
TimeoutStartSec=4min
END
cat >/etc/systemd/system/cockroach-refresh.timer <<'END'
[Unit]
Description=Bring the certificates of CockroachDB up to date each minute
[Timer]
OnActiveSec=1min
OnUnitInactiveSec=1min
[Install]
WantedBy=timers.target
END
# What CockroachDB writes to the journal leaves the instance, so values such as message text are redacted.
cat >/etc/systemd/system/cockroach.service <<END
[Unit]
Description=CockroachDB
Wants=network-online.target
After=network-online.target
RequiresMountsFor=/var/lib/cockroach
[Service]
Type=notify
User=cockroach
ExecStart=/usr/local/bin/cockroach start --certs-dir=/etc/cockroach --store=/var/lib/cockroach --advertise-addr=$address \\
  --locality=$locality --join=$join --cache=.25 --max-sql-memory=.25 \\
  '--log={sinks: {stderr: {filter: WARNING, redact: true}}}'
ExecReload=/bin/kill -HUP \$MAINPID
TimeoutStopSec=300
TimeoutStartSec=infinity
Restart=always
RestartSec=10
LimitNOFILE=131072
[Install]
WantedBy=multi-user.target
END
systemctl daemon-reload

until systemctl start cockroach-refresh.service; do sleep 10; done
systemctl enable --now cockroach-refresh.timer
systemctl enable --now --no-block cockroach.service
