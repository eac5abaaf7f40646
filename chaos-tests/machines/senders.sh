# The steps of tests/system/senders.rs. They run as those of names.sh do, and use its helpers.
. "$SOURCE/chaos-tests/machines/names.sh"

key_of() { openssl genrsa -traditional -out "$1.pem" "$2" 2>/dev/null; }
# The record of the RSA key $1 for the domain $2.
record_of() {
    local text
    text="v=DKIM1; p=$(openssl rsa -in "$1.pem" -pubout -outform DER 2>/dev/null | base64 -w0)"
    echo "$1._domainkey.$2. TXT \"${text:0:200}\" \"${text:200}\""
}

# 192.0.2.21 sends for bank.example, .22 for a mailing list, and .23 for anybody. .24 has no name, and .25 is in a block list.
the_world_has_records() {
    local host
    key_of rsa 2048
    key_of short 512
    key_of list 1024
    dknewkey --ktype ed25519 ed >/dev/null 2>&1
    {
        printf '%s\n' '$TTL 0' '. SOA ns.example. hostmaster.example. 1 60 60 60 0' '. NS ns.example.'
        for host in 21 22 23 25; do
            echo "$host.2.0.192.in-addr.arpa. PTR host$host.example."
            echo "host$host.example. A 192.0.2.$host"
        done
        record_of rsa bank.example
        record_of short bank.example
        record_of list list.example
        record_of list stranger.example
        echo "ed._domainkey.bank.example. TXT \"$(cat ed.dns)\""
        cat <<'END'
bank.example. TXT "v=spf1 include:out.bank.example -all"
out.bank.example. TXT "v=spf1 mx -all"
out.bank.example. MX 1 host21.example.
_dmarc.bank.example. TXT "v=DMARC1; p=reject; sp=quarantine; np=reject"
list.example. TXT "v=spf1 ip4:192.0.2.22 -all"
2.0.0.127.bl.example. A 127.0.0.2
25.2.0.192.bl.example. A 127.0.0.2
23.2.0.192.bl.example. A 127.255.255.254
END
    } >root.zone
    for host in 21 22 23 24 25 53; do ip address add 192.0.2.$host/24 dev br0; done
    unbound_at 192.0.2.53 < <(printf '%s\n' 'local-zone: 2.0.192.in-addr.arpa. nodefault' auth-zone: 'name: .' 'zonefile: root.zone')
    await eval 'dig +short +time=1 +tries=1 @192.0.2.53 list.example TXT | grep -c spf1 >/dev/null'
}

a_site_checks_senders() {
    cat >cluster.toml <<'END'
cluster = { name = "senders", groups = 1 }
limits = { shelf_full_percent = 99 }
service = { names = ["mail.example.org"] }
[inbound]
resolvers = ["192.0.2.53"]
arc_forwarders = ["list.example"]
block_list = [{ name = "bl", zone = "bl.example" }]
[[node]]
name = "n1"
host = "192.0.2.1"
state_dir = "n1"
shelf = [{ name = "a", path = "n1/a" }]
END
    holdfast init --node n1 >init.out
    "$BUILT/holdfast-node" --config cluster.toml --node n1 --init-shelves >n1.log 2>&1
    "$BUILT/holdfast-node" --config cluster.toml --node n1 >>n1.log 2>&1 &
    the_world_has_records
    await holdfast -q domain add example.org 2>/dev/null
    await holdfast upgrade status >/dev/null
    echo 'all along the watchtower' | holdfast -q account add ann@example.org --password-stdin
    /usr/bin/python3 "$SOURCE/chaos-tests/clients/strangers.py" 192.0.2.1 ann@example.org 'all along the watchtower'

    tried() { holdfast filter test "$@" --to ann@example.org | tee -a tried.log | awk -F '\t' '$1 == "recipient" { print $3 }'; }
    [ "$(tried signed.eml --client 192.0.2.24)" = inbox ]
    [ "$(sed s/pay/send/ signed.eml | tried - --client 192.0.2.23)" = junk ]
    [ "$(sed s/pay/send/ signed.eml | tried - --client 192.0.2.21)" = inbox ]
    [ "$(tried large.eml --client 192.0.2.25)" = inbox ]
    [ "$(sed '$s/line/lime/' large.eml | tried - --client 192.0.2.25)" = refused ]
    cat tried.log
}
