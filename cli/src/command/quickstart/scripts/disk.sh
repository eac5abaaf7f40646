# Arguments: NODE SHELF DEVICE. Formats the device if it is blank, and mounts it now and at each boot.
node=$1 shelf=$2 device=$3 dir=/srv/holdfast/$2
# Probe again: the disk may have changed while the plan waited for its confirmation. 2 means that nothing was found.
signatures=$(blkid --probe --output export "$device") || [ $? = 2 ]
if ! echo "$signatures" | grep -Eq '^(PT)?TYPE='; then
    mkfs.ext4 -q -m 0 -L "$shelf" "$device"
elif ! echo "$signatures" | grep -qx "LABEL=$shelf"; then
    echo "$device is not blank" >&2
    exit 1
fi
mkdir -p -m 755 "$dir"
if ! findmnt --fstab --mountpoint "$dir" >/dev/null; then
    options=noatime,errors=remount-ro,nofail,x-systemd.device-timeout=30s,x-systemd.before=holdfast-node@$node.service
    # The file may lack a final newline.
    [ -z "$(tail -c 1 /etc/fstab)" ] || echo >>/etc/fstab
    echo "LABEL=$shelf $dir ext4 $options 0 2" >>/etc/fstab
    sync /etc/fstab
fi
systemctl daemon-reload
# Name the device: udev may not know the new label yet, and with nofail a missing label is not an error.
mountpoint -q "$dir" || mount -o noatime,errors=remount-ro "$device" "$dir"
if [ "$(mountpoint --fs-devno "$dir")" != "$(mountpoint --devno "$device")" ]; then
    echo "a disk other than $device is mounted at $dir" >&2
    exit 1
fi
