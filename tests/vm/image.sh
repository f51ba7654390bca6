#!/usr/bin/env bash
# image.sh FOLDER: puts a Debian 12 disk image with its kernel and initrd there. run.sh calls it in a mount namespace, so nothing stays mounted.
set -euo pipefail
vm=$1 root=$1/root
mkdir -p "$root"
mount -t tmpfs -o mode=755 guest "$root"
echo "Making the guest's disk image, once; log: $vm/image.log"
exec >"$vm/image.log" 2>&1

mmdebstrap --variant=minbase --include=systemd-sysv,udev,dbus,kmod,procps,curl,jq,sqlite3,tzdata,initramfs-tools bookworm "$root"
# The kernel is unpacked rather than installed, since the guest has no package source and needs few of its modules.
kernel=$(apt-cache depends linux-image-amd64 | sed -n 's/.*Depends: \(linux-image-.*\)/\1/p')
(cd "$root/tmp" && apt-get download "$kernel" && dpkg-deb --extract linux-image-*.deb kernel)
version=$(ls "$root/tmp/kernel/lib/modules")
mv "$root/tmp/kernel/lib/modules" "$root/usr/lib/"
mv "$root"/tmp/kernel/boot/* "$root/boot/"
printf 'MODULES=list\nCOMPRESS=gzip\nRESUME=none\n' >"$root/etc/initramfs-tools/conf.d/guest"
printf '%s\n' virtio_pci virtio_blk crc32c_generic ext4 9pnet_virtio 9p >>"$root/etc/initramfs-tools/modules"
mount -t proc proc "$root/proc"
chroot "$root" sh -c "depmod $version && mkinitramfs -o /boot/initrd.img $version"
umount "$root/proc"
mv "$root/boot/vmlinuz-$version" "$vm/vmlinuz"
mv "$root/boot/initrd.img" "$vm/"

echo guest >"$root/etc/hostname"
echo '127.0.0.1 localhost guest' >"$root/etc/hosts"
: >"$root/etc/apt/sources.list"
: >"$root/etc/resolv.conf"
mkdir "$root/share"
echo 'share /share 9p trans=virtio,msize=512000 0 0' >"$root/etc/fstab"
cat >"$root/etc/systemd/system/dcron-test.service" <<'UNIT'
[Unit]
RequiresMountsFor=/share
SuccessAction=reboot
FailureAction=poweroff

[Service]
User=root
ExecStart=/bin/sh -c 'exec bash /share/guest.sh >>/share/guest.log 2>&1'

[Install]
WantedBy=multi-user.target
UNIT
chroot "$root" systemctl enable dcron-test.service
chroot "$root" systemctl mask apt-daily.timer apt-daily-upgrade.timer serial-getty@ttyS0.service getty-static.service
rm -rf "$root"/tmp/* "$root"/var/cache/apt/archives/*.deb "$root"/var/lib/apt/lists/*
rm -f "$vm/base.part"
mke2fs -q -t ext4 -E lazy_itable_init=0 -d "$root" "$vm/base.part" 4G
mv "$vm/base.part" "$vm/base.img"
