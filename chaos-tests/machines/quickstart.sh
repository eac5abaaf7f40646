# Scenarios of `holdfast quickstart`. They run on the outside host, which is also the smarthost.

PASSWORD='all along the watchtower'
THREE_MACHINES="n1.example.org n2.example.org n3.example.org --format /dev/sdb --format /dev/sdc --firewall \
    --smarthost 192.0.2.1:25 --test-recipient zoe@example.net"
VIRUS='a-harmless-text-that-counts-as-a-virus'
cd "$SHARED"

# Runs a command line as root on a machine.
on() { nsenter -t "$(cat "$SHARED/$1.pid")" -m -n -u -- bash -euo pipefail -c "cd; ${*:2}"; }
# Fails unless a file has this text.
expect() { grep -qF -- "$2" "$1" || { echo "missing in $1: $2"; cat "$1"; return 1; } >&2; }

install_on_n1() {
    on n1 'make -s -C /source install BUILT=/built'
    # No package server is reachable, so all packages count as missing, and apt-get only records its arguments.
    for pid in "$SHARED"/n*.pid; do
        on "$(basename "$pid" .pid)" 'printf "#!/bin/sh\necho \$* >>/run/apt-get.log\n" >/usr/local/sbin/apt-get
            printf "#!/bin/sh\nexit 1\n" >/usr/local/sbin/dpkg-query
            chmod +x /usr/local/sbin/apt-get /usr/local/sbin/dpkg-query; ln -s dpkg-query /usr/local/sbin/dpkg'
    done
}

# Defines a unit that runs a command. The stand-in for systemd cannot run the units of the filter packages.
define_unit() { printf '%s\n' Type=oneshot "ExecStart=$3" | on "$1" "cat >/etc/systemd/system/$2.service"; }

# Starts an Unbound that resolves only the name and the address of the machine outside.
start_resolver() {
    printf '%s\n' server: 'chroot: ""' 'pidfile: ""' 'local-zone: "." static' 'local-data: "mail.example.net A 192.0.2.1"' \
        'local-data-ptr: "192.0.2.1 mail.example.net"' | on "$1" 'cat >/etc/unbound/alone.conf'
    on "$1" 'unbound -c /etc/unbound/alone.conf' </dev/null
    define_unit "$1" unbound /bin/true
}

start_fake_filter() {
    start_resolver "$1"
    on "$1" 'setsid -w python3 -B /source/chaos-tests/clients/rspamd.py loading' </dev/null >/dev/null 2>&1
    define_unit "$1" redis-server /bin/true
    define_unit "$1" rspamd /bin/true
}

# Defines ClamAV's units. No server of signatures is reachable, so the real clamd gets one signature of its own.
define_virus_scanner() {
    define_unit "$1" clamav-freshclam '/usr/bin/touch /var/lib/clamav/main.cld /var/lib/clamav/daily.cld'
    define_unit "$1" clamav-daemon '/usr/bin/setsid -f sh /run/start-clamd'
    echo 'exec clamd --foreground </dev/null >/dev/null 2>&1' | on "$1" 'cat >/run/start-clamd'
    echo "Test.Virus:0:*:$(printf %s "$VIRUS" | od -An -tx1 | tr -d ' \n')" |
        on "$1" 'install -d -o clamav -g clamav /run/clamav /var/lib/clamav /var/log/clamav /run/signatures
            cat >/run/signatures/test.ndb; sed -i "s|^DatabaseDirectory.*|DatabaseDirectory /run/signatures|" /etc/clamav/clamd.conf'
}

start_smarthost() { setsid -w python3 -B "$SOURCE/chaos-tests/clients/smarthost.py" 192.0.2.1 relayed </dev/null >/dev/null; }

quickstart() { on n1 "exec holdfast quickstart ann@example.org --no-acme --password-stdin --yes $*" <<<"$PASSWORD"; }

# Runs quickstart, and fails unless it exits with the status in the first argument. The output goes to `log`.
quickstart_exits_with() {
    local status=0
    quickstart "${@:2}" >log 2>&1 || status=$?
    [ $status = "$1" ] || { echo "exit status $status instead of $1"; cat log; return 1; } >&2
}

# Runs curl against the service's name at a node, as the first account.
curl_at() {
    on n1 cat /etc/holdfast/admin/ca.pem >ca.pem
    curl -sS --noproxy '*' --cacert ca.pem --connect-to "mail.example.org::$1.example.org:" --user "ann@example.org:$PASSWORD" "${@:2}"
}

# Prints the messages of the first account, as a mail client gets them from a node.
read_inbox() {
    local count
    count=$(curl_at "$1" imaps://mail.example.org -X 'STATUS INBOX (MESSAGES)' | tr -cd 0-9)
    curl_at "$1" "imaps://mail.example.org/INBOX;MAILINDEX=[1-$count]"
}

# Signs the first account in to the console at a node. Only somebody with a role is asked for a second factor.
expect_console_at() {
    expect log 'https://console.example.org/'
    on n1 cat /etc/holdfast/admin/ca.pem >ca.pem
    curl -sS --noproxy '*' --cacert ca.pem --connect-to "console.example.org::$1.example.org:" --location --cookie-jar cookies \
        --data address=ann@example.org --data-urlencode "password=$PASSWORD" https://console.example.org/account/sign-in >page
    expect page 'The console needs a second factor'
}

# The arguments are the steps, of 1 to 11, in which quickstart is killed.
three_machines_are_set_up_despite_kills() {
    local options=$THREE_MACHINES pid
    install_on_n1
    for node in n1 n2 n3; do start_fake_filter $node; done
    start_smarthost

    # One used disk stops everything, and is left alone.
    on n3 'mkfs.ext4 -q -L home /dev/sdc'
    quickstart_exits_with 1 "$options"
    expect log 'n3.example.org: /dev/sdc is not blank (it contains ext4)'
    on n1 '! blkid --probe /dev/sdb && [ ! -e /etc/holdfast ]'
    on n3 '[ "$(e2label /dev/sdc)" = home ] && wipefs -q --all /dev/sdc'

    for step in "$@"; do
        : >log
        quickstart "$options" >log 2>&1 &
        pid=$!
        grep -q "^\[$step/11\]" <(tail -n +1 -s 0.01 --pid="$pid" -f log) || expect log "[$step/11]"
        # The last steps may end by themselves first.
        kill -9 "$(pgrep -f '^holdfast quickstart')" 2>/dev/null || true
        wait "$pid" || true
        cat log >>all-logs
    done
    rm -f relayed
    quickstart_exits_with 0 "$options"
    cat log >>all-logs
    expect log 'v=DKIM1'
    expect log 'https://webmail.example.org/'
    expect_console_at n2
    expect relayed 'Subject: Holdfast test message'
    read_inbox n3 >message
    expect message 'Subject: Holdfast test message'

    # The last recovery key that was shown is the valid one.
    grep -A 2 '^Recovery key' all-logs | grep '^ ' | tail -n 1 |
        on n1 'holdfast ca issue --service --from /var/lib/holdfast --out ~/try'
    on n1 'holdfast config check && [ "$(ls /etc/holdfast | xargs)" = "admin cluster.toml" ]'
    on n1 'holdfast alias list' | grep '^postmaster@example.org.*ann@example.org'
    for node in n1 n2 n3; do
        on $node 'mountpoint /srv/holdfast/shelf1; mountpoint /srv/holdfast/shelf2; [ "$(wc -l </etc/fstab)" = 2 ]
            grep "install rspamd redis-server unbound" /run/apt-get.log; grep 127.0.0.1 /etc/rspamd/local.d/redis.conf
            nft list ruleset | grep "policy drop"'
    done
    on n1 'cat /etc/holdfast/cluster.toml' >cluster.toml
    on n3 'cat /etc/holdfast/cluster.toml' | cmp - cluster.toml

    # Mail from outside passes the firewall and the filter. An envelope sender would need a domain that the DNS here knows.
    swaks --silent 2 --server n2.example.org --tls --from '<>' --header 'From: you@example.net' --to postmaster@example.org
    read_inbox n2 >message
    expect message 'X-Holdfast-Filter: rspamd; pass'
}

one_machine_is_set_up_with_a_backup() {
    local options="n1.example.org --no-filter --backup /srv/holdfast/backup"
    install_on_n1
    # A step that fails leaves the cluster usable, and the same command completes it.
    quickstart_exits_with 3 "$options"
    expect log 'repeat the same command'
    on n1 'install -d -o holdfast -g holdfast /srv/holdfast/backup; cp /var/lib/holdfast/pid /run/first-pid'
    quickstart_exits_with 0 "$options"
    expect_console_at n1
    on n1 'holdfast backup status; cmp /var/lib/holdfast/pid /run/first-pid; [ ! -s /etc/fstab ] && [ -z "$(nft list ruleset)" ]'
    read_inbox n1 >message
    expect message 'Subject: Holdfast test message'
    quickstart_exits_with 1 "$options --name post.example.org"
    expect log 'these options would produce a different /etc/holdfast/cluster.toml'
}

# `make quickstart-test`. The packages of the filter are installed already, because the machines reach no package server.
three_machines_are_set_up_with_the_real_package_sshd_and_rspamd() {
    on n1 'DPKG_DEB_COMPRESSOR_TYPE=none make -s -C /source deb BUILT=/built DEB=/tmp/holdfast.deb && dpkg -i /tmp/holdfast.deb'
    on n1 'rm -rf /usr/local/sbin/ssh ~root/.ssh; mkdir -m 700 ~root/.ssh; ssh-keygen -q -t ed25519 -N "" -f ~root/.ssh/id_ed25519'
    for node in n1 n2 n3; do
        start_resolver $node
        define_unit $node redis-server '/usr/bin/redis-server --daemonize yes --bind 127.0.0.1 --dir /tmp'
        # Rspamd keeps its standard streams open, which would keep the SSH session of quickstart from ending.
        echo 'exec rspamd -f -u _rspamd -g _rspamd </dev/null >/dev/null 2>&1' | on $node 'cat >/run/start-rspamd'
        define_unit $node rspamd '/usr/bin/setsid -f sh /run/start-rspamd'
        on $node 'install -d -o _rspamd -g _rspamd /run/rspamd'
        define_virus_scanner $node
        on n1 'cat ~root/.ssh/id_ed25519.pub' | on $node 'mkdir -p /run/sshd; cat >/etc/ssh/test_keys; ssh-keygen -A
            /usr/sbin/sshd -f /dev/null -o AuthorizedKeysFile=/etc/ssh/test_keys -o UsePAM=yes -o StrictModes=no'
    done
    start_smarthost

    quickstart_exits_with 1 "$THREE_MACHINES"
    expect log 'this must work without a prompt: ssh root@n2.example.org true'
    on n1 'ssh-keyscan n2.example.org n3.example.org >~root/.ssh/known_hosts 2>/dev/null'
    local start=$SECONDS
    quickstart_exits_with 0 "$THREE_MACHINES --antivirus"
    cat log
    echo "quickstart took $((SECONDS - start)) s"
    on n3 'dpkg-query --search /usr/bin/holdfast-node'
    expect relayed 'Subject: Holdfast test message'

    # Quickstart has waited for Rspamd, which refuses the standard test pattern for spam.
    local gtube='XJS*C4JDBQADN1.NSBN3*2IDNEN*GTUBE-STANDARD-ANTI-UBE-TEST-EMAIL*C.34X'
    swaks --server n3.example.org --from you@example.net --to ann@example.org --body "$gtube" >log || true
    expect log '<** 55'
    swaks --server n2.example.org --from '<>' --header 'From: you@example.net' --to ann@example.org --body "$VIRUS" >log || true
    expect log '<** 55'

    first_day_is_safe
}

# Sends a message from outside to the first account. The arguments are its subject, its From, and options of swaks.
# The right names in HELO and Message-ID keep Rspamd's score below its limit for Junk.
send_from_outside() {
    swaks --silent 2 --server n2.example.org --helo mail.example.net --h-Message-Id "<$1@mail.example.net>" \
        --from '<>' --to ann@example.org --h-Subject "$1" --h-From "$2" "${@:3}"
}

# A forged postmaster and a program go to Junk. A web shop in relay_from may use the site's domain.
first_day_is_safe() {
    echo text >invoice
    send_from_outside ordinary you@example.net
    send_from_outside forged postmaster@example.org
    send_from_outside program you@example.net --attach-name invoice.exe --attach @invoice
    for node in n1 n2 n3; do
        printf '%s\n' '[outbound]' 'relay_from = ["192.0.2.1/32"]' | on $node 'cat >>/etc/holdfast/cluster.toml'
    done
    on n1 'holdfast config apply'
    send_from_outside order shop@example.org
    read_inbox n1 >message
    expect message 'Subject: ordinary'
    expect message 'Subject: order'
    if grep 'Subject: \(forged\|program\)' message; then return 1; fi
    curl_at n1 'imaps://mail.example.org/Junk;MAILINDEX=[1-2]' >message
    expect message 'Subject: forged'
    expect message 'it comes from outside'
    expect message 'Subject: program'
    expect message 'an attachment is a program'
}

# `make test-long`. A cluster of one machine is lost, and rebuilt on two from its backup.
lost_cluster_is_rebuilt_on_bare_machines() {
    local archive=/run/machines/archive segment
    local rebuild="holdfast quickstart ann@example.org n1.example.org n2.example.org --no-acme --no-filter --yes --restore-from $archive"
    rebuild_exits_with() {
        local status=0
        on n1 "$rebuild ${*:2}" <recovery-key >log 2>&1 || status=$?
        [ $status = "$1" ] || { echo "exit status $status instead of $1"; cat log; return 1; } >&2
    }
    install_on_n1
    on n1 'systemd-sysusers holdfast.conf; install -d -o holdfast -g holdfast /srv/holdfast/backup'
    quickstart_exits_with 0 'n1.example.org --no-filter --backup /srv/holdfast/backup'
    grep -A 2 '^Recovery key' log | grep '^ ' | tail -n 1 >recovery-key
    on n1 'holdfast dns show' | grep DKIM1 >dkim-keys
    on n1 'holdfast backup run; holdfast backup schedule --log-every 1'

    # The last change is only in a log file, and that is damaged.
    on n1 'cd /srv/holdfast/backup/groups/0; ls log >/run/old-segments
        holdfast alias add late@example.org ann@example.org
        while ls log | cmp -s - /run/old-segments; do sleep 0.1; done
        systemctl stop holdfast-node@n1'
    on n1 "cp -a /srv/holdfast/backup $archive; rm -r /etc/holdfast /var/lib/holdfast /srv/holdfast"
    segment=archive/groups/0/log/$(ls -t archive/groups/0/log | sed -n 1p)
    truncate -s -1 "$segment"
    on n1 "holdfast backup check $archive" >log 2>&1 || true
    expect log 'if the cluster is gone'
    rebuild_exits_with 3
    expect log '--accept-gap restores the rest'
    on n1 '[ ! -e /etc/holdfast ] && [ ! -e /srv/holdfast ]'

    # A repeated command does not read the backup again, and still names the loss.
    for _ in 1 2; do
        rebuild_exits_with 3 --accept-gap
        expect log 'The cluster is running'
        expect log 'the log of group 0 ends early'
        : >recovery-key
    done
    read_inbox n2 >message
    expect message 'Subject: Holdfast test message'
    on n1 'holdfast dns show' | grep DKIM1 | cmp - dkim-keys
    on n1 'holdfast config check && [ "$(ls /etc/holdfast | xargs)" = "admin cluster.toml" ]'
    on n2 '[ ! -e /var/lib/holdfast/restore.toml ]'
}
