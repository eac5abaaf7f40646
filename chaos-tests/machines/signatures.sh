# The steps of tests/system/signatures.rs and of `chaos strict-receiver`. They run as those of names.sh do, and use its helpers.
. "$SOURCE/chaos-tests/machines/names.sh"

receiver() { /usr/bin/python3 "$SOURCE/chaos-tests/clients/receiver.py" "$@"; }
listens() { (: <"/dev/tcp/$1/$2") 2>/dev/null; }
# Sends the awkward messages, and has each verified that has met all demands.
send_awkward() {
    local names name
    names=$(python3 "$SOURCE/chaos-tests/clients/awkward.py" "$@")
    for name in $names; do
        await test -e "$name.verdict"
        [ ! -s "$name.verdict" ]
    done
    receiver verify $(printf '%s.eml ' $names)
}
# Starts the resolver of this side. It remembers nothing, and knows only the server $1: nothing leaves these machines.
resolve_by() {
    printf '%s\n' 'interface: 192.0.2.53' 'cache-max-ttl: 0' 'cache-max-negative-ttl: 0' 'do-not-query-localhost: no' \
        'local-zone: test. nodefault' 'local-zone: 2.0.192.in-addr.arpa. nodefault' \
        stub-zone: 'name: .' "stub-addr: $1" stub-zone: "name: $2" "stub-addr: $1" | unbound_at 127.0.0.1
    echo 'nameserver 127.0.0.1' >resolv.conf
    mount --bind resolv.conf /etc/resolv.conf
    echo '127.0.0.1 localhost' >/etc/hosts
}

a_demo_signs() {
    ip address add 192.0.2.53/24 dev br0
    resolve_by 127.0.0.1@21053 demo.test
    receiver serve 127.0.0.1 2525 2>receiver.log &
    "$BUILT/holdfast" demo --dir demo --nodes 1 --shelves 1 --groups 1 --accounts 1 --relay localhost:2525 >demo.log 2>&1 &
    await grep -qs '^ready' demo.log
    await listens 127.0.0.1 2525
    $(sed -n 's/^  signed by DKIM: //p' demo.log) | grep -c 'v=DKIM1; k=rsa' >/dev/null
    send_awkward 127.0.0.1 21587 user1@demo.test demo demo
    # The verifiers can say no.
    sed 's/^Subject: hello/Subject: bye\r\n&/' demo-plain.eml >forged.eml
    if opendkim-testmsg <forged.eml 2>/dev/null || receiver verify forged.eml 2>/dev/null; then return 1; fi
}

# Has the name servers $2... serve what `holdfast dns show` has printed, changed by the sed script $1.
publish() {
    local server
    ((serial += 1))
    for server in "${@:2}"; do
        {
            echo ". 0 SOA ns1.example.org. hostmaster.example.org. $serial 60 60 60 0"
            printf '%s 0 NS %s.example.org.\n' . ns1 . ns2
            printf '%s\n' 'far.example. 0 MX 1 mx.far.example.' 'mx.far.example. 0 A 192.0.2.1' 'pool.example. 0 A 192.0.2.99'
            sed "$1" shown | grep -v '^[^ ]*example\.org\. '
        } >"$server.root"
        {
            echo "example.org. 0 SOA ns1.example.org. hostmaster.example.org. $serial 60 60 60 0"
            printf 'example.org. 0 NS %s.example.org.\n' ns1 ns2
            printf '%s\n' 'ns1.example.org. 0 A 192.0.2.1' 'ns2.example.org. 0 A 192.0.2.2'
            sed "$1" shown | grep '^[^ ]*example\.org\. '
        } >"$server.zone"
        if [ -n "${servers[$server]:-}" ]; then
            kill -HUP "${servers[$server]}"
        else
            unbound_at "$server" < <(printf '%s\n' 'local-zone: 2.0.192.in-addr.arpa. nodefault' \
                auth-zone: 'name: .' "zonefile: $server.root" auth-zone: 'name: example.org' "zonefile: $server.zone")
            servers[$server]=$!
        fi
        await has_serial "$server"
    done
}
has_serial() { dig +short +time=1 +tries=1 "@$1" example.org SOA | grep -c " $serial 60 " >/dev/null; }
# Succeeds if the tool prints a text, whatever its exit status is.
tells() { { holdfast $1 2>/dev/null || true; } | grep -cF -- "$2" >/dev/null; }
# The checks that find something wrong.
wrong() { { holdfast -q dns check || true; } | awk -F '\t' '$1 == "wrong" { print $2 }' | uniq | xargs; }
# Ann writes to $1@far.example, at a node that is no sender.
submit() {
    swaks --silent 2 --server 192.0.2.12:587 --tls --auth PLAIN --auth-user ann@example.org --auth-password "$password" \
        --from ann@example.org --to "$1@far.example"
}
# `holdfast dns check` names the checks $2. Then the receiver objects to the message $1 with $3.
judged() {
    local named objected
    named=$(wrong)
    submit "$1"
    await test -e "$1.verdict"
    objected=$(cat "$1.verdict")
    printf '%-16s dns check: %-19s receiver: %s\n' "$1" "${named:--}" "${objected:--}"
    [ "$named|$objected" = "$2|$3" ]
}
spoiled() {
    publish "$2" 192.0.2.1 192.0.2.2
    judged "$1" "$3" "$4"
}
restart() {
    local node pid
    for node in "$@"; do
        pid=$(cat "$node/pid")
        kill "$pid"
        await eval "[ ! -e /proc/$pid ]"
        start "$node"
    done
}

a_site_without_a_zone() {
    cat >cluster.toml <<'END'
cluster = { name = "signatures", groups = 1 }
limits = { shelf_full_percent = 99 }
outbound = { resolvers = ["192.0.2.53"], relay_from = ["192.0.2.1"] }
[service]
names = ["mail.example.org"]
END
    for node in n3 n2 n1; do
        printf '[[node]]\nname = "%s"\nhost = "%s"\nstate_dir = "%s"\nshelf = [{ name = "a", path = "%s/a" }]\n' \
            $node "$(address_of $node)" $node $node >>cluster.toml
    done
    echo 'sender = { addresses = ["192.0.2.11"], helo = "out.example.org" }' >>cluster.toml
    for address in 192.0.2.2 192.0.2.53; do ip address add $address/24 dev br0; done
    resolve_by 192.0.2.1 example.org
    openssl req -x509 -newkey ed25519 -nodes -subj /CN=mx.far.example -keyout far.pem -out far.pem 2>/dev/null
    receiver serve 192.0.2.1 25 far.pem 2>receiver.log &
    holdfast init --node n1 --node n2 --node n3 >init.out
    for node in n1 n2 n3; do
        on $node /built/holdfast-node --config /run/machines/cluster.toml --node $node --init-shelves >>$node.log 2>&1
        start $node
    done
    await holdfast -q domain add example.org 2>/dev/null
    echo "$password" | holdfast -q account add ann@example.org --password-stdin
    await tells 'dns show' hf1-rsa
    holdfast dns show >shown

    publish '' 192.0.2.1
    publish /_domainkey/d 192.0.2.2
    await tells 'dkim show' 'ns2.example.org has no record hf1-rsa._domainkey.example.org'
    # The resolver may ask either server.
    submit one-server
    await test -e one-server.verdict
    if grep DKIM-Signature one-server.eml; then return 1; fi
    publish '' 192.0.2.2
    await holdfast dkim show >/dev/null
    judged all-is-well '' ''
    send_awkward 192.0.2.12 587 ann@example.org person "$password"
    send_awkward 192.0.2.13 25 root@example.org host
    # A notice that leaves is signed too. The receiver refuses mail from a domain that nothing vouches for.
    swaks --silent 2 --server 192.0.2.13 --from notice@far.example --to refused@far.example
    await test -e notice.verdict
    [ ! -s notice.verdict ]
    receiver verify notice.eml
}

each_record_is_spoiled() {
    local spf='/^example.org.*spf1/'
    spoiled no-ptr '/PTR/d' ptr ptr
    spoiled other-ptr '/PTR/s/out.example.org/pool.example/' ptr ptr
    spoiled other-helo '/^out.* A /s/2.11$/2.99/' helo 'ptr helo'
    spoiled no-spf "${spf}d" spf spf
    spoiled other-spf "${spf}s/2.11/2.99/" spf spf
    spoiled two-spf "${spf}{p;s/~all/-all/}" spf spf
    spoiled long-spf "${spf}s/ip4/$(printf 'a:pool.example %.0s' {1..11})&/" spf spf
    spoiled no-dkim '/hf1-rsa/d' 'dkim alignment' dkim
    spoiled cut-dkim '/hf1-rsa/s/" ".*/"/' 'dkim alignment' dkim
    spoiled neither "/hf1-rsa/d;${spf}d" 'spf dkim alignment' 'spf dkim alignment'
    spoiled no-dmarc '/_dmarc/d' dmarc dmarc
    spoiled bad-dmarc '/_dmarc/s/p=none/policy=none/' dmarc dmarc
}

a_sender_waits_for_its_ptr_record() {
    publish '/PTR/d' 192.0.2.1 192.0.2.2
    restart n1
    await tells status 'node n1 sends no mail from 192.0.2.11: 192.0.2.11 has no PTR record'
    submit waited
    publish '' 192.0.2.1 192.0.2.2
    await test -e waited.verdict
    [ ! -s waited.verdict ]
    await holdfast status >/dev/null
}

a_zone_rotates_by_itself() {
    sed -i '/^names/a zone = "mail.example.org"' cluster.toml
    restart n1 n2 n3
    await tells 'dns show' n3.ns.mail.example.org
    await holdfast status >/dev/null
    holdfast dns show >shown
    spoiled aliases '' '' ''
    holdfast -q node refuse n3 --accept-risk 2>/dev/null || (($? == 3))
    await tells status 'a removed node knows a DKIM key'
    await tells 'dkim show' hf2-rsa,hf2-ed25519
    submit rotated
    await grep -qs s=hf2-rsa rotated.eml
    receiver verify aliases.eml rotated.eml
    holdfast -q dkim rotate --revoke
    await tells 'dkim show' hf1-rsa,hf1-ed25519
    submit revoked
    await test -e revoked.verdict
    receiver verify revoked.eml
    for name in aliases rotated; do
        if receiver verify $name.eml 2>/dev/null; then return 1; fi
    done
    holdfast dkim show
}

strict_receiver() {
    local -A servers
    local serial=0 password='all along the watchtower'
    a_site_without_a_zone
    each_record_is_spoiled
    a_sender_waits_for_its_ptr_record
    a_zone_rotates_by_itself
}
