# The steps of tests/system/names.rs. They run outside the machines of world.sh. SOURCE, BUILT and SHARED are the
# directories that the machines see as /source, /built and /run/machines.
set -E
# At a terminal, holdfast init would ask for the recovery key.
exec </dev/null
cd "$SHARED"
trap '((BASH_SUBSHELL)) || { tail -n 10 ./*.log; echo "failed: $BASH_COMMAND"; } >&2' ERR

on() { nsenter -t "$(cat "$1.pid")" -m -n -u -- "${@:2}"; }
holdfast() { "$BUILT/holdfast" --config "$SHARED/cluster.toml" "$@"; }
address_of() { echo "192.0.2.1${1#n}"; }
# Runs a command until it succeeds, for PATIENCE seconds at most.
await() {
    local end=$((SECONDS + ${PATIENCE:-60}))
    until "$@"; do
        ((SECONDS < end)) || { echo "waited in vain: $*" >&2 && return 1; }
        sleep 0.2
    done
}
# Succeeds if a node answers a question with these data.
says() { [ "$(dig +short +norec +time=1 +tries=1 "@$(address_of "$1")" $2 | sort | xargs)" = "$3" ]; }
# The machines that have a floating address.
holders() {
    for node in n1 n2 n3; do
        if [ -n "$(on $node ip address show to 192.0.2.10)$(on $node ip address show to 2001:db8::10)" ]; then echo $node; fi
    done | xargs
}
greets() { timeout 1 bash -c "head -n 1 </dev/tcp/$1/143" 2>/dev/null | grep -c OK >/dev/null; }
# Succeeds if this side sends the packets for an address to a machine. It asks nothing over the network.
points_at() { ip neighbour show "$1" | grep -c "$(on "$2" ip -brief link show eth0 | awk '{ print $3 }')" >/dev/null; }
is_held_by_another() {
    local now
    now=$(holders)
    # They may have moved between the looks at two machines.
    [[ $now != *' '* ]] || now=$(holders)
    [[ $now != *' '* ]] || { echo "$now have the addresses at once" >&2 && exit 1; }
    [[ -n $now && $now != "$1" ]]
}

# Succeeds if a node has heard of so many connections at the holder.
knows_of() { on "$1" curl -s 127.0.0.1:91/metrics | grep -cx "holdfast_floating_connections_known $2" >/dev/null; }
# Connects to IMAP, says nothing, and writes to a file how the connection ends.
idle_at='exec 3<>"/dev/tcp/$0/143" && cat <&3 >"$1" 2>&1'

# Makes the machine "home" behind a NAT, as most people are.
add_home() {
    unshare --net --uts --mount sh -c 'echo $$ >home.pid && exec sleep infinity' >/dev/null 2>&1 &
    await test -s home.pid
    ip link add home up type veth peer name eth0 netns "$(cat home.pid)"
    ip address add 198.51.100.1/24 dev home
    on home sh -c 'ip address add 198.51.100.2/24 dev eth0 && ip link set eth0 up && ip route add default via 198.51.100.1'
    echo 1 >/proc/sys/net/ipv4/ip_forward
    nft 'add table nat; add chain nat out { type nat hook postrouting priority 100; }; add rule nat out iif home masquerade'
}

# Starts a node with no more capabilities than docs/admin/names.md gives it.
start() {
    on "$1" setpriv --bounding-set -all,+net_bind_service,+net_admin,+net_raw \
        /built/holdfast-node --config /run/machines/cluster.toml --node "$1" >>"$1.log" 2>&1 &
}

# Starts unbound at an address, with further configuration from standard input.
unbound_at() {
    {
        printf 'server:\ninterface: %s\n' "$1"
        printf '%s\n' 'access-control: 0.0.0.0/0 allow' 'username: ""' 'chroot: ""' 'pidfile: ""' 'module-config: iterator' \
            'use-syslog: no' "directory: $SHARED"
        cat
    } >"$1.conf"
    unbound -d -c "$SHARED/$1.conf" >"$1.log" 2>&1 &
}

set_up() {
    cat >cluster.toml <<'END'
cluster = { name = "names", groups = 1 }
limits = { shelf_full_percent = 99 }
[service]
names = ["mail.example.org"]
imap_names = ["imap.example.org"]
zone = "mail.example.org"
dnsbl_from = ["192.0.2.1", "127.0.0.1"]
web = true
floating_addresses = ["192.0.2.10", "2001:db8::10"]
END
    ip address add 2001:db8::1/64 dev br0 nodad
    for node in n1 n2 n3; do
        on $node ip address add "2001:db8::1${node#n}/64" dev eth0 nodad
        cat >>cluster.toml <<END
[[node]]
name = "$node"
host = "$(address_of $node)"
bind = ["0.0.0.0", "::"]
state_dir = "$node"
shelf = [{ name = "a", path = "$node/a" }]
END
    done
    echo 'public_addresses = ["192.0.2.13", "2001:db8::13"]' >>cluster.toml
    holdfast init --node n1 --node n2 --node n3 >init.out
    for node in n1 n2 n3; do
        on $node /built/holdfast-node --config /run/machines/cluster.toml --node $node --init-shelves >>$node.log 2>&1
        start $node
    done
    for node in n1 n2 n3; do await says $node mail.example.org '192.0.2.11 192.0.2.12 192.0.2.13'; done
    await holdfast -q domain add example.org
    echo 'all along the watchtower' | holdfast -q account add ann@example.org --password-stdin

    {
        echo 'example.org. 60 SOA ns.example.org. hostmaster.example.org. 1 60 60 60 60'
        printf '%s\n' 'example.org. 60 NS ns.example.org.' 'ns.example.org. 60 A 192.0.2.1'
        holdfast dns show
    } >example.org.zone
    printf '%s\n' auth-zone: 'name: example.org' 'zonefile: example.org.zone' | unbound_at 192.0.2.1
    # It knows no other server: nothing leaves these machines.
    printf '%s\n' stub-zone: 'name: .' 'stub-addr: 192.0.2.1' stub-zone: 'name: example.org' 'stub-addr: 192.0.2.1' |
        unbound_at 127.0.0.1
    await says n "example.org NS" ns.example.org.
    echo 'nameserver 127.0.0.1' >resolv.conf
    mount --bind resolv.conf /etc/resolv.conf
    echo '127.0.0.1 localhost' >/etc/hosts
    await getent hosts ns.example.org >/dev/null

    mkdir maildir
    printf '%s\n' 'IMAPStore far' 'Host imap.example.org' 'User ann@example.org' 'Pass "all along the watchtower"' \
        'SSLType IMAPS' "CertificateFile $SHARED/admin/ca.pem" 'Timeout 5' '' 'MaildirStore near' "Inbox $SHARED/maildir/INBOX" \
        "Path $SHARED/maildir/" '' 'Channel mail' 'Far :far:' 'Near :near:' 'Create Near' 'SyncState *' >mbsyncrc
}

all_is_well() {
    holdfast dns check
    says n1 '+tcp mail.example.org AAAA' 2001:db8::13
    mbsync -q -c mbsyncrc mail
    await greets 192.0.2.10
    await greets 2001:db8::10
    # dig takes an answer only from the address that it has asked.
    says n0 'mail.example.org MX' '10 mx.mail.example.org.'

    # i26: the site's rules as DNS lists, also through a resolver that minimises names.
    holdfast -q spam-rule deny 203.0.113.0/24
    holdfast -q spam-rule allow 203.0.113.7
    for node in n1 n2 n3; do await says $node 7.113.0.203.wl.mail.example.org 127.0.0.2; done
    says n1 7.113.0.203.bl.mail.example.org ''
    [ "$(dig +short @127.0.0.1 9.113.0.203.bl.mail.example.org)" = 127.0.0.2 ]
    on n2 dig +norec @192.0.2.11 9.113.0.203.bl.mail.example.org | grep -c REFUSED >/dev/null
}

a_machine_goes_silent() {
    local began others status=0
    silent=$(holders)
    others=$(printf '%s\n' n1 n2 n3 | grep -v "$silent")
    add_home
    on home bash -c "$idle_at" 192.0.2.10 "$SHARED/idle4" >/dev/null &
    bash -c "$idle_at" 2001:db8::10 idle6 >/dev/null &
    for file in idle4 idle6; do await grep -qs OK $file; done
    for node in $others; do await knows_of $node 2; done
    began=$SECONDS
    # Its link stays up, and nothing passes.
    ip link set "$silent" nomaster
    for node in $others; do
        await says $node mail.example.org "$(for other in $others; do address_of $other; done | xargs)"
        says $node mx.mail.example.org '192.0.2.11 192.0.2.12 192.0.2.13'
    done
    echo "the zone has left $silent out after $((SECONDS - began)) s"
    holdfast --json dns check --resolver 127.0.0.1 >check.json &
    local check=$!

    # Cut off, it sees all others as dead, and must not say so.
    servfail() {
        on "$silent" dig +norec @127.0.0.1 mail.example.org >said
        grep -qE 'SERVFAIL|ANSWER: 3' said || { cat said >&2 && exit 1; }
        grep -q SERVFAIL said
    }
    await servfail
    list_fails() { on "$silent" dig +norec @127.0.0.1 9.113.0.203.bl.mail.example.org | grep -c SERVFAIL >/dev/null; }
    await list_fails
    # A client that keeps asking has no answer from another node, and gets the last known records.
    has_last_records() { on "$silent" dig +norec @127.0.0.1 mail.example.org | grep -c 'ANSWER: 3' >/dev/null; }
    await has_last_records
    list_fails
    await is_held_by_another "$silent"
    await points_at 192.0.2.10 "$(holders)"
    await points_at 2001:db8::10 "$(holders)"
    greets 192.0.2.10
    greets 2001:db8::10
    for file in idle4 idle6; do await grep -q reset $file; done
    echo "$(holders) has the floating addresses, and has reset idle connections, after $((SECONDS - began)) s"
    wait $check || status=$?
    ((status == 3))
    grep -A 1 "\"$silent.ns.mail.example.org\"," check.json | grep -c wrong >/dev/null

    ip link set "$silent" master br0
    for node in n1 n2 n3; do await says $node mail.example.org '192.0.2.11 192.0.2.12 192.0.2.13'; done
}

the_holder_stops() {
    local began=$SECONDS holder
    holder=$(holders)
    kill "$(cat "$holder/pid")"
    await is_held_by_another "$holder"
    await greets 192.0.2.10
    mbsync -q -c mbsyncrc mail
    echo "$(holders) has the floating addresses $((SECONDS - began)) s after a stop"
}
