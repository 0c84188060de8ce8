# shellcheck shell=bash disable=SC2016,SC2154
# A Debian guest with a real systemd, under QEMU's software emulation. The caller runs as root, and sets dir to the
# absolute path of the guest's files.
#
# The guest is in a network namespace that leads nowhere else. It has no resolver, no NTP and no apt sources.
readonly ns=parley-guest-$$ guest=10.78.0.2
readonly options=(-F none -i "$dir/key" -o IdentitiesOnly=yes -o IdentityAgent=none -o BatchMode=yes -o LogLevel=ERROR
  -o "UserKnownHostsFile=$dir/known_hosts" -o ConnectTimeout=60 -o ServerAliveInterval=15 -o ServerAliveCountMax=8
  -o KexAlgorithms=curve25519-sha256 -o ControlMaster=auto -o "ControlPath=$dir/ssh" -o ControlPersist=600)

# These run a command in the guest's network, run one in the guest as a user with sudo, and copy files there.
outside() { ip netns exec "$ns" "$@"; }
run() { outside ssh "${options[@]}" "ops@$guest" "$@"; }
put() { outside scp -q "${options[@]}" -rp "$@" "ops@$guest:"; }
hang_up() { [ ! -S "$dir/ssh" ] || ssh "${options[@]}" -O exit "ops@$guest" 2>/dev/null || true; }
is_on() { [ -f "$dir/pid" ] && grep -qs "$dir/disk" "/proc/$(cat "$dir/pid")/cmdline"; }

# Makes the guest's disk. Only this step needs Debian's mirror, which MIRROR can name.
build() {
  local root=$dir/root kernel mirror suite
  suite=$(. /etc/os-release && echo "$VERSION_CODENAME")
  mirror=${MIRROR:-$(apt-get indextargets --format '$(REPO_URI)' "Codename: $suite" 'Created-By: Packages' | sed -n 1p)}
  rm -rf "$root" "$dir"/key* "$dir/disk"
  # In a mount namespace, so that no mount outlives a failure. debootstrap works too, but takes far more CPU time.
  unshare --mount mmdebstrap --mode=root --variant=apt --dpkgopt=force-unsafe-io \
    --include=systemd,systemd-sysv,udev,dbus,kmod,sudo,adduser,openssh-server,curl,iproute2 \
    "$suite" "$root" "deb $mirror $suite main" >"$dir/build.log" 2>&1
  # Debian's cloud kernel has NVMe and ext4 built in, so it needs no initramfs.
  kernel=$(apt-cache depends linux-image-cloud-amd64 | sed -n 's/^ *Depends: //p' | head -n 1)
  rm -rf "$dir/kernel" && mkdir "$dir/kernel"
  (cd "$dir/kernel" && apt-get download -qq "$kernel" 2>/dev/null && dpkg-deb -x ./*.deb .)
  cp "$dir"/kernel/boot/vmlinuz-* "$dir/vmlinuz"
  mkdir -p "$root/usr/lib/modules"
  cp -a "$(find "$dir/kernel" -maxdepth 3 -type d -name modules)/." "$root/usr/lib/modules"
  chroot "$root" depmod "${kernel#linux-image-}"

  chroot "$root" useradd --create-home --shell /bin/bash --groups sudo,adm ops
  chroot "$root" usermod --password '*' ops
  echo 'ops ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/ops"
  ssh-keygen -q -t ed25519 -N '' -C guest -f "$dir/key"
  install -D -m 644 "$dir/key.pub" "$root/home/ops/.ssh/authorized_keys"
  echo "$guest $(cat "$root/etc/ssh/ssh_host_ed25519_key.pub")" >"$dir/known_hosts"
  echo guest >"$root/etc/hostname"
  printf '127.0.0.1 localhost\n127.0.1.1 guest\n%s chat.example.net\n' $guest >"$root/etc/hosts"
  echo '/dev/nvme0n1 / ext4 defaults 0 0' >"$root/etc/fstab"
  : >"$root/etc/resolv.conf"
  : >"$root/etc/apt/sources.list"
  printf '[Match]\nName=e*\n[Network]\nAddress=%s/24\nLinkLocalAddressing=no\n' $guest >"$root/etc/systemd/network/lan.network"
  # Emulation on a busy machine is slow. The unit under test has its own timeout for stopping.
  mkdir -p "$root/etc/systemd/system.conf.d" "$root/var/log/journal"
  printf '[Manager]\nDefaultTimeoutStartSec=600\nDefaultDeviceTimeoutSec=600\n' >"$root/etc/systemd/system.conf.d/slow.conf"
  ln -s /lib/systemd/system/systemd-networkd.service "$root/etc/systemd/system/multi-user.target.wants/"
  mkdir -p "$root/etc/systemd/system/network-online.target.wants"
  ln -s /lib/systemd/system/systemd-networkd-wait-online.service "$root/etc/systemd/system/network-online.target.wants/"
  for unit in apt-daily.timer apt-daily-upgrade.timer e2scrub_reap.service getty-static.service getty@tty1.service; do
    ln -sf /dev/null "$root/etc/systemd/system/$unit"
  done
  rm -rf "$root"/var/cache/apt/archives/*.deb "$root"/var/lib/apt/lists/*_*
  mkfs.ext4 -q -d "$root" "$dir/disk" 8G >/dev/null
  mv "$dir/disk" "$dir/base"
  rm -rf --one-file-system "$root" "$dir/kernel"
}

await() {
  local end=$((SECONDS + 900))
  until run true 2>/dev/null; do
    is_on && ((SECONDS < end)) || { echo "the guest did not boot: see $dir/console.log" >&2; return 1; }
    sleep 2
  done
}

# Boots the guest, and returns once it responds.
up() {
  if ! is_on; then
    [ -f "$dir/disk" ] || cp --sparse=always "$dir/base" "$dir/disk"
    if ! outside true 2>/dev/null; then
      ip netns add "$ns"
      outside sh -ec 'ip link set lo up; ip link add br0 type bridge; ip addr add 10.78.0.1/24 dev br0; ip link set br0 up
        ip tuntap add tap0 mode tap; ip link set tap0 master br0 up'
    fi
    outside qemu-system-x86_64 -accel tcg -machine q35 -cpu qemu64 -smp 1 -m 1536 -nodefaults -display none \
      -kernel "$dir/vmlinuz" -append 'root=/dev/nvme0n1 rootwait rw console=ttyS0 quiet mitigations=off nosoftlockup' \
      -drive "file=$dir/disk,format=raw,if=none,id=disk,cache=unsafe" -device nvme,drive=disk,serial=disk \
      -netdev tap,id=lan,ifname=tap0,script=no,downscript=no -device virtio-net-pci,netdev=lan,romfile= -device virtio-rng-pci \
      -chardev "file,id=console,path=$dir/console.log,append=on" -serial chardev:console -daemonize -pidfile "$dir/pid"
  fi
  await
}

# The guest loses what it has not written to its disk. What the disk has received stays, even without a flush.
cut_power() {
  hang_up
  if is_on; then kill -KILL "$(cat "$dir/pid")"; fi
  while is_on; do sleep 0.2; done
  rm -f "$dir/pid"
}

# Discards the guest, with its network and all changes to its disk.
down() {
  cut_power
  rm -f "$dir/disk"
  ip netns delete "$ns" 2>/dev/null || true
}
