# Arguments: host names and devices. Prints one fact a line, as words, and changes nothing. facts.rs reads them.
export LC_ALL=C
echo "time $(date +%s)"
echo "clock-synchronized $(timedatectl show --property=NTPSynchronized --value 2>/dev/null || true)"
echo "architecture $(uname -m)"
echo "hostname $(uname -n)"
for program in apt-get blkid ip mkfs.ext4 ss systemctl tar; do
    if command -v $program >/dev/null; then echo "program $program"; fi
done
ip -o -4 address show scope global 2>/dev/null | awk '{ sub("/.*", "", $4); print "address", $4 }'
ss -Hlntup 2>/dev/null | awk '{
    scope = $5 ~ /^(127\.|\[::1\])/ ? "loopback" : "public"
    sub(".*:", "", $5)
    print "listener", $1, $5, scope, (split($0, quoted, "\"") > 1 ? quoted[2] : "unknown")
}'
if grep -qsx ENABLED=yes /etc/ufw/ufw.conf; then echo "firewall ufw"; fi
for service in firewalld netfilter-persistent; do
    if systemctl is-enabled --quiet $service 2>/dev/null; then echo "firewall $service"; fi
done

for argument; do
    case $argument in
    /dev/*)
        echo "disk-model $argument $(lsblk --nodeps --noheadings --output SIZE,MODEL,PARTTYPENAME "$argument" 2>/dev/null)"
        # blkid reports a disk that it cannot read as blank.
        if [ ! -b "$argument" ] || ! head -c 1 "$argument" >/dev/null 2>&1; then
            echo "disk $argument missing"
        elif signatures=$(blkid --probe --output export "$argument"); then
            value() { echo "$signatures" | sed -n "s/^$1=//p"; }
            # An empty partition has only the fields of its table entry.
            kind=$(value TYPE)$(value PTTYPE)
            echo "disk $argument ${kind:-blank} $(value LABEL)"
        elif [ $? = 2 ]; then
            echo "disk $argument blank"
        else
            echo "disk $argument conflicting-signatures"
        fi
        ;;
    *) getent ahostsv4 "$argument" | awk -v host="$argument" '$2 == "STREAM" { print "resolves", host, $1 }' ;;
    esac
done

for dir in /srv/holdfast/shelf*; do
    [ -d "$dir" ] || continue
    source=$(findmnt --fstab --noheadings --output SOURCE --mountpoint "$dir") && echo "fstab ${dir##*/} $source"
    if mountpoint -q "$dir"; then
        state=mounted
    elif [ -n "$source" ]; then
        state=unmounted
    else
        state=directory
    fi
    echo "shelf ${dir##*/} $state $([ -z "$(ls -A "$dir/data" 2>/dev/null)" ] || echo used)"
done

if [ -e /etc/holdfast/cluster.toml ]; then echo "cluster-file $(base64 -w 0 /etc/holdfast/cluster.toml)"; fi
if [ -e /var/lib/holdfast/founding.toml ]; then echo "authority $(base64 -w 0 /var/lib/holdfast/ca.pem)"; fi
