# The steps of `chaos routes`. They run as those of names.sh do, and use its helpers.
#
# Three nodes send by MX, over IPv6, through a smarthost, past greylisting, and under MTA-STS and DANE. Mail of a partitioned or
# killed leader must arrive once.
#
# n1 and n2 are senders, and n3 is not. The machine `far` is Postfix, as every other site. nsd serves all zones from the root
# down, and unbound validates those below signed.example.
. "$SOURCE/chaos-tests/machines/names.sh"

# The addresses of `far`, by the certificate that they show. Nothing listens at DOWN, and NO_MAIL greets with 521.
VALID=192.0.2.21 SELF_SIGNED=192.0.2.22 CLEAR=192.0.2.23 DOWN=192.0.2.24 NO_MAIL=192.0.2.25 VALID6=2001:db8::21
WEB=192.0.2.1 RESOLVER=192.0.2.53

# Makes NAME.pem, with the CA behind it, and NAME.key, for the further arguments as host names.
issue() {
    local names
    names=$(printf 'DNS:%s,' "${@:2}")
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout "$1.key" -subj "/CN=$2" -CA ca.pem -CAkey ca.key \
        -addext basicConstraints=CA:FALSE -addext "subjectAltName=${names%,}" 2>>openssl.log | cat - ca.pem >"$1.pem"
}
key_hash() { openssl x509 -in "$1.pem" -noout -pubkey | openssl pkey -pubin -outform DER | sha256sum | cut -d ' ' -f 1; }

make_certificates() {
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout ca.key -out ca.pem -subj /CN=CA 2>>openssl.log
    issue valid valid.example relay.example ta.signed.example
    issue web mta-sts.sts{,-self-signed,-misnamed,-clear,-unlisted,-testing}.example mta-sts.both.signed.example
    # Version 1, as many old servers have.
    openssl req -new -newkey rsa:2048 -noenc -keyout self.key -subj /CN=old -out self.csr 2>>openssl.log
    openssl x509 -req -in self.csr -key self.key -out self.pem 2>>openssl.log
}

head_of_zone() { printf '%s\n' "\$ORIGIN $1" '$TTL 60' '@ SOA ns.example. hostmaster.example. 1 60 60 60 60' '@ NS ns.example.'; }

serve_dns() {
    { head_of_zone . && cat; } >root.zone <<END
ns.example A 192.0.2.1
signed.example NS ns.example.
out1.example.org A 192.0.2.11
out1.example.org AAAA 2001:db8::11
out2.example.org A 192.0.2.12
out2.example.org AAAA 2001:db8::12
out3.example.org A 192.0.2.13
out3.example.org AAAA 2001:db8::13
11.2.0.192.in-addr.arpa PTR out1.example.org.
12.2.0.192.in-addr.arpa PTR out2.example.org.
13.2.0.192.in-addr.arpa PTR out3.example.org.
1.1.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa PTR out1.example.org.
2.1.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa PTR out2.example.org.
3.1.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa PTR out3.example.org.
valid.example A $VALID
relay.example A $VALID
misnamed.example A $VALID
self-signed.example A $SELF_SIGNED
clear.example A $CLEAR
down.example A $DOWN
six.example AAAA $VALID6
first-down.example MX 10 down.example.
first-down.example MX 20 self-signed.example.
first-down.example MX 30 clear.example.
no-mail.example A $NO_MAIL
zero.example A 0.0.0.0
dead-ends.example MX 10 zero.example.
dead-ends.example MX 20 no-mail.example.
dead-ends.example MX 30 clear.example.
no-mail-or-down.example MX 10 no-mail.example.
no-mail-or-down.example MX 20 down.example.
greylisting.example MX 10 valid.example.
null.example MX 0 .
loop.example MX 10 out1.example.org.
sts.example MX 10 valid.example.
sts-self-signed.example MX 10 self-signed.example.
sts-misnamed.example MX 10 misnamed.example.
sts-clear.example MX 10 clear.example.
sts-unlisted.example MX 10 relay.example.
sts-testing.example MX 10 clear.example.
$(for domain in sts{,-self-signed,-misnamed,-clear,-unlisted,-testing}.example; do
        printf '%s\n' "_mta-sts.$domain TXT \"v=STSv1; id=1\"" "mta-sts.$domain A $WEB"
    done)
END
    { head_of_zone signed.example. && cat; } >signed.zone <<END
ee MX 10 ee
ee A $SELF_SIGNED
_25._tcp.ee TLSA 3 1 1 $(key_hash self)
ta MX 10 ta
ta A $VALID
_25._tcp.ta TLSA 2 1 1 $(key_hash ca)
both MX 10 ee
_mta-sts.both TXT "v=STSv1; id=1"
mta-sts.both A $WEB
wrong A $VALID
_25._tcp.wrong TLSA 3 1 1 $(key_hash self)
stripped A $CLEAR
_25._tcp.stripped TLSA 3 1 1 $(key_hash self)
bogus-mx MX 10 valid.example.
bogus-tlsa A $CLEAR
_25._tcp.bogus-tlsa TLSA 3 1 1 $(key_hash self)
END
    local key
    key=$(ldns-keygen -a ECDSAP256SHA256 -k signed.example)
    ldns-signzone signed.zone "$key"
    # Somebody forges one record, and takes another one away.
    sed -i -E '/^bogus-mx/s/valid\.example/clear.example/; /^_25\._tcp\.bogus-tlsa.*\sTLSA\s+[0-9]/d' signed.zone.signed
    printf '%s\n' server: 'ip-address: 192.0.2.1' 'username: ""' 'pidfile: ""' 'database: ""' "zonesdir: $SHARED" \
        "zonelistfile: $SHARED/nsd.list" "xfrdfile: $SHARED/nsd.state" "xfrdir: $SHARED" 'rrl-ratelimit: 0' \
        remote-control: 'control-enable: no' zone: 'name: .' 'zonefile: root.zone' \
        zone: 'name: signed.example' 'zonefile: signed.zone.signed' >nsd.conf
    nsd -d -c nsd.conf >nsd.log 2>&1 &
    await resolves 192.0.2.1 valid.example
    ip address add $RESOLVER/24 dev br0
    # It knows no other server: nothing leaves these machines.
    printf '%s\n' 'module-config: "validator iterator"' "trust-anchor-file: $key.ds" \
        'local-zone: 2.0.192.in-addr.arpa nodefault' 'local-zone: 8.b.d.0.1.0.0.2.ip6.arpa nodefault' \
        stub-zone: 'name: .' 'stub-addr: 192.0.2.1' | unbound_at $RESOLVER
    await resolves $RESOLVER ee.signed.example
}
resolves() { dig +short +time=1 +tries=1 "@$1" "$2" | grep -c '^192' >/dev/null; }

serve_policies() {
    python3 - $WEB >web.log 2>&1 <<'END' &
import http.server, ssl, sys

class Policy(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        mode = "testing" if "testing" in self.headers["Host"] else "enforce"
        hosts = "".join(f"mx: {name}.example\r\n" for name in ["valid", "self-signed", "misnamed", "clear"])
        policy = f"version: STSv1\r\nmode: {mode}\r\n{hosts}max_age: 86400\r\n".encode()
        self.send_response(200 if self.path == "/.well-known/mta-sts.txt" else 404)
        self.send_header("Content-Type", "text/plain")
        self.send_header("Content-Length", len(policy))
        self.end_headers()
        self.wfile.write(policy)

server = http.server.ThreadingHTTPServer((sys.argv[1], 443), Policy)
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain("web.pem", "web.key")
server.socket = tls.wrap_socket(server.socket, server_side=True)
server.serve_forever()
END
    web_server=$!
    await curl -s -o /dev/null --cacert ca.pem --resolve "mta-sts.sts.example:443:$WEB" https://mta-sts.sts.example/
}

start_postfix() {
    local address
    for address in $SELF_SIGNED $CLEAR $DOWN $NO_MAIL; do on far ip address add "$address/24" dev eth0; done
    on far ip address add $VALID6/64 dev eth0 nodad
    install -d -m 777 mail seen
    # It takes a recipient once it has been asked for it before, by the same address. It keeps an address waiting that is in `seen`
    # as slow.
    install /dev/stdin greylist <<'END'
#!/bin/bash
while IFS== read -r key value; do
    case $key in
    client_address) seen+=$value client=$value ;;
    recipient) seen+=$value ;;
    '')
        [ ! -e "/run/machines/seen/slow-$client" ] || touch "/run/machines/seen/waiting-$client"
        while [ -e "/run/machines/seen/slow-$client" ]; do sleep 0.2; done
        if [[ $seen == *@greylisting* ]] && mkdir "/run/machines/seen/$seen"; then action='450 4.2.0 greylisted'; else action=DUNNO; fi 2>/dev/null
        printf 'action=%s\n\n' "$action"
        seen=
        ;;
    esac
done
END
    printf '%s\n' '#!/bin/bash' "printf '521 5.3.2 no mail here\r\n'" | install /dev/stdin no-mail
    on far tee /etc/postfix/main.cf >/dev/null <<'END'
compatibility_level = 3.6
myhostname = far.example
mydestination =
alias_maps =
maillog_file = /run/machines/postfix.log
maillog_file_prefixes = /run
virtual_mailbox_domains = static:all
virtual_mailbox_base = /run/machines
virtual_mailbox_maps = static:mail/
virtual_uid_maps = static:65534
virtual_gid_maps = static:65534
smtpd_peername_lookup = no
smtpd_recipient_restrictions = check_policy_service unix:private/greylist
smtpd_tls_security_level = may
smtpd_tls_chain_files = /run/machines/valid.key /run/machines/valid.pem
cyrus_sasl_config_path = /etc/postfix/sasl
END
    on far bash -e <<END
cd /etc/postfix
grep -v '^smtp  *inet' /usr/share/postfix/master.cf.dist >master.cf
cat >>master.cf <<'MASTER'
$VALID:25 inet n - n - - smtpd
[$VALID6]:25 inet n - n - - smtpd
$SELF_SIGNED:25 inet n - n - - smtpd -o smtpd_tls_chain_files=/run/machines/self.key,/run/machines/self.pem
$CLEAR:25 inet n - n - - smtpd -o smtpd_tls_security_level=none -o smtpd_discard_ehlo_keywords=chunking,silent-discard
$VALID:587 inet n - n - - smtpd -o smtpd_tls_security_level=encrypt -o smtpd_sasl_auth_enable=yes
  -o smtpd_client_restrictions=permit_sasl_authenticated,reject
$NO_MAIL:25 inet n n n - - spawn user=nobody argv=/run/machines/no-mail
greylist unix - n n - 0 spawn user=nobody argv=/run/machines/greylist
MASTER
postconf -F '*/*/chroot = n'
echo 'mech_list: PLAIN LOGIN' >sasl/smtpd.conf
echo 'under the boardwalk' | saslpasswd2 -p -c -u far.example site
chmod 644 /etc/sasldb2
postfix start
END
}

start() {
    on "$1" env SSL_CERT_FILE=/run/machines/ca.pem /built/holdfast-node --config /run/machines/cluster.toml --node "$1" >>"$1.log" 2>&1 &
}

# The arguments are the senders.
start_cluster() {
    echo 'not yet the right one' >password
    cat >cluster.toml <<END
cluster = { name = "routes", groups = 1 }
limits = { shelf_full_percent = 99 }
service = { names = ["mail.example.org"] }
[outbound]
relay_from = ["192.0.2.1"]
resolvers = ["$RESOLVER"]
[[outbound.smarthost]]
host = "relay.example"
user = "site@far.example"
password_file = "password"
domains = ["partner.example"]
END
    for node in n1 n2 n3; do
        on $node ip address add "2001:db8::1${node#n}/64" dev eth0 nodad
        printf '%s\n' '[[node]]' "name = '$node'" "host = '$(address_of $node)'" "state_dir = '$node'" \
            "shelf = [{ name = 'a', path = '$node/a' }]"
        [[ $* != *$node* ]] ||
            echo "sender = { addresses = ['$(address_of $node)', '2001:db8::1${node#n}'], helo = 'out${node#n}.example.org' }"
    done >>cluster.toml
    holdfast init --node n1 --node n2 --node n3 >init.out
    for node in n1 n2 n3; do
        on $node /built/holdfast-node --config /run/machines/cluster.toml --node $node --init-shelves >>$node.log 2>&1
        start $node
    done
    await holdfast -q domain add example.org 2>>init.out
    echo 'all along the watchtower' | holdfast -q account add ann@example.org --password-stdin
}

set_up() {
    make_certificates
    serve_dns
    serve_policies
    start_postfix
    start_cluster "$@"
}

# Writes to LOCAL@DOMAIN for each further argument, through the node that is no sender.
send() {
    local recipients
    recipients=$(printf "$1@%s," "${@:2}")
    await swaks --silent 3 --server 192.0.2.13 --from ann@example.org --to "${recipients%,}" --body '.dot\n.\nend'
}
copies() { grep -rlx "Delivered-To: $1" mail || true; }
is_there() { [ -n "$(copies "$1")" ]; }
# Succeeds if a delivery log has these words for a recipient.
is_told() { grep -hsF "\"$1\"" n?/delivery-log/* | grep -cE "$2" >/dev/null; }

# Succeeds if one copy arrives, by this protocol of Postfix's Received field, and the delivery log has these words.
arrives() {
    await is_there "$1"
    tr -d '\n' <"$(copies "$1")" | grep -cE "by far.example \(Postfix\) with $2 id.*\.dot\.end" >/dev/null
    await is_told "$1" "$3"
    echo "$1 has arrived with $2: $3"
}

# Succeeds if the delivery log has these words, and Postfix has no copy.
is_kept() {
    await is_told "$1" "$2"
    ! is_there "$1" || return 1
    echo "$1 has not left: $2"
}

mail_goes_by_mx() {
    send bob first-down.example clear.example six.example null.example gone.example loop.example
    arrives bob@first-down.example ESMTPS "self-signed.example \($SELF_SIGNED, encrypted\)"
    grep -qE '^Received: from out([12]).example.org \(unknown \[192.0.2.1\1\]\)' "$(copies bob@first-down.example)"
    arrives bob@clear.example ESMTP "$CLEAR, clear"
    arrives bob@six.example ESMTPS "$VALID6, encrypted"
    is_kept bob@null.example 5.1.10
    is_kept bob@gone.example 5.1.2
    is_kept bob@loop.example 5.4.6
    send bob dead-ends.example no-mail.example no-mail-or-down.example
    arrives bob@dead-ends.example ESMTP "$CLEAR, clear"
    is_kept bob@no-mail.example '"failed".*521 5.3.2 no mail here'
    is_kept bob@no-mail-or-down.example "\"deferred\".*connect to $DOWN"
}

policies_are_obeyed() {
    send bob sts{,-self-signed,-misnamed,-clear,-unlisted,-testing}.example
    send bob {ee,ta,both,wrong,stripped,bogus-mx,bogus-tlsa}.signed.example
    arrives bob@sts.example ESMTPS verified
    arrives bob@sts-testing.example ESMTP clear
    is_kept bob@sts-self-signed.example 'MTA-STS demands TLS, and .*certificate'
    is_kept bob@sts-misnamed.example 'MTA-STS demands TLS, and .*not valid for name'
    is_kept bob@sts-clear.example 'MTA-STS demands TLS, and the server does not offer STARTTLS'
    is_kept bob@sts-unlisted.example 'does not name its MX host relay.example'
    for domain in ee ta both; do arrives bob@$domain.signed.example ESMTPS dane; done
    is_kept bob@wrong.signed.example 'DANE demands TLS, and no TLSA record names'
    is_kept bob@stripped.signed.example 'DANE demands TLS, and the server does not offer STARTTLS'
    is_kept bob@bogus-mx.signed.example 'MX records of .* are bogus'
    is_kept bob@bogus-tlsa.signed.example 'TLSA records of .* are bogus'
}

retried() {
    # It fails once the message has left.
    holdfast -q queue retry --domain "${1#*@}" 2>/dev/null
    is_there "$1"
}

what_is_put_off_arrives_later() {
    send bob greylisting.example partner.example
    is_kept bob@greylisting.example '450 4.2.0 .*greylisted'
    is_kept bob@partner.example 'refuses the log-in: 535'
    echo 'under the boardwalk' >password
    await retried bob@greylisting.example
    arrives bob@greylisting.example ESMTPS encrypted
    [ "$(ls seen | wc -l)" = 1 ]
    await retried bob@partner.example
    arrives bob@partner.example ESMTPSA verified
    grep -q '^Received: from mail.example.org ' "$(copies bob@partner.example)"
}

a_policy_outlives_its_server_and_a_restart() {
    await knows_the_policy
    kill "$web_server"
    # Only that sender comes back: the other one has not seen the policy.
    kill -9 "$(cat n1/pid)" "$(cat n2/pid)"
    await is_gone n1 && await is_gone n2
    start "$sender"
    send eve sts-clear.example
    is_kept eve@sts-clear.example 'MTA-STS demands TLS'
}
knows_the_policy() { sender=$(grep -ls sts-clear n?/mta-sts.json) && sender=${sender%%/*}; }
is_gone() { flock -n "$1/lock" true; }

every_route() {
    set_up n1 n2
    mail_goes_by_mx
    policies_are_obeyed
    what_is_put_off_arrives_later
    a_policy_outlives_its_server_and_a_restart
}
