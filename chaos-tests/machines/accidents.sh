# `make accidents`: after each accident, status, the Nagios plugin and the administration page must name the cause within a minute,
# and after its repair all three must be content again. The scenarios run on the outside host.

. "$SOURCE/chaos-tests/machines/problems.sh"

# Fails unless all three report the text in the second argument in time. The first argument names the accident.
reported() {
    local start=$SECONDS
    eventually is_reported "$2"
    printf '%3d s  %s\n       %s\n' $((SECONDS - start)) "$1" "$(cat first-line)"
    ((SECONDS - start <= 60))
}

is_healthy() {
    exits_with 0 holdfast status && exits_with 0 /usr/local/share/holdfast/check_holdfast &&
        curl_at n1 -L -b /dev/null "$(on n1 holdfast --quiet sign-in)" >page && expect page 'No problems'
}

repaired() { eventually is_healthy; }
signal() { on "$2" "kill -$1 \$(cat /var/lib/holdfast/pid)"; }
send() { swaks --silent 2 --server n1.example.org:465 --tlsc --auth PLAIN -au ann@example.org -ap "$PASSWORD" --from ann@example.org --to "$1"; }
# Ends a probation as soon as the shelf is in use again.
trust() { eventually on n1 "holdfast shelf trust $1" >/dev/null; }

# Fills the file system of a shelf to a percentage.
fill() {
    on "$1" "cd /srv/holdfast/$2; rm -f filler; read -r used free < <(df -B1 --output=used,avail . | tail -n 1)
        fallocate -l \$(((used + free) * $3 / 100 - used)) filler"
}

# Runs a command on all machines.
on_all() { for node in n1 n2 n3; do on $node "$*"; done; }

set_up_with_disks() {
    install_on_n1
    start_smarthost
    quickstart_exits_with 0 n1.example.org n2.example.org n3.example.org --format /dev/sdb --format /dev/sdc --no-filter \
        --smarthost 192.0.2.1:25 "$@"
    cp log quickstart-log
    repaired
}

machines_fail() {
    set_up_with_disks
    expect page 'This cluster has no backup'

    signal KILL n2
    reported 'a node is killed' 'node n2 is down'
    on n2 'rm -rf /var/lib/holdfast/*'
    if on n2 'holdfast node restore n3' >log 2>&1 </dev/null; then return 1; fi
    expect log 'holdfast node restore n2'
    reported 'it loses its system disk, and is restored under the wrong name' 'node n2 is down'
    grep -A 2 '^Recovery key' quickstart-log | grep '^ ' | tail -n 1 | on n2 'holdfast node restore n2' >log 2>&1 || { cat log && return 1; }
    on n2 systemctl start holdfast-node@n2
    repaired

    signal STOP n3
    reported 'a node hangs' 'node n3 is down'
    signal CONT n3
    repaired

    on n3 'nft add table inet t; nft "add chain inet t in { type filter hook input priority 0; udp dport 900 drop; }"
        nft "add chain inet t out { type filter hook output priority 0; udp dport 900 drop; }"'
    reported 'a firewall blocks replication' 'node n3 is isolated'
    on n3 'nft delete table inet t'
    repaired

    ip link set n2 nomaster
    reported 'a network cable is pulled' 'node n2 is down'
    ip link set n2 master br0
    repaired
}

disks_fail() {
    set_up_with_disks

    fill n2 shelf1 87
    reported 'a shelf fills up' 'shelf n2/shelf1 is 8'
    fill n2 shelf1 96
    reported 'it is nearly full' 'shelf n2/shelf1 is 9'
    on n2 'rm /srv/holdfast/shelf1/filler'
    trust n2/shelf1
    repaired

    on n3 'fsfreeze --freeze /srv/holdfast/shelf2'
    # A frozen file system would keep the machine from stopping after a failure.
    trap "on n3 'fsfreeze --unfreeze /srv/holdfast/shelf2'" EXIT
    reported 'a disk hangs' 'shelf n3/shelf2 is not in use'
    trap - EXIT
    on n3 'fsfreeze --unfreeze /srv/holdfast/shelf2'
    reported 'it is on probation afterwards' 'shelf n3/shelf2 is on probation'
    trust n3/shelf2
    repaired

    on n2 'systemctl stop holdfast-node@n2; umount /srv/holdfast/shelf2; systemctl start holdfast-node@n2'
    reported 'a disk is not mounted at the start' 'shelf n2/shelf2 is not in use'
    on n2 'systemctl stop holdfast-node@n2; mount /srv/holdfast/shelf2; systemctl start holdfast-node@n2'
    trust n2/shelf2
    repaired

    # A restart writes the tables to disk.
    on n3 'systemctl restart holdfast-node@n3'
    repaired
    on n3 'for file in /srv/holdfast/shelf1/data/db/*.sst; do
        dd if=/dev/urandom of=$file bs=256 count=2 conv=notrunc,fsync status=none; done'
    on n1 'holdfast shelf scrub n3/shelf1' >/dev/null
    reported 'bytes of a table are overwritten' 'shelf n3/shelf1'
    eventually exits_with 0 'holdfast events | grep -i "n3/shelf1.*damage"'
}

settings_are_wrong() {
    set_up_with_disks
    on n1 cat $FILE >original

    on n1 "echo '[limits]
delivery_log_days = 7' >>$FILE"
    reported 'a changed cluster file is not copied' 'cluster files differ in [limits] (n1 versus n2, n3)'
    on n1 "cat >$FILE" <original
    repaired

    on n2 "sed -i 's/^host = \"192/hots = \"192/' $FILE"
    reported 'a key is mistyped' 'node n2 could not start again'
    on n2 "cat >$FILE" <original
    repaired

    on n3 "chmod 600 $FILE; chown root: $FILE"
    reported 'the node may not read its cluster file' 'Permission denied'
    on n3 "rm $FILE"
    reported 'the cluster file is deleted' 'No such file'
    exits_with 0 holdfast config apply
    repaired

    on n1 "sed -i 's|^\[inbound\]|&\nfilter = [{ kind = \"clamd\", hosts = [\"127.0.0.1\"], when_absent = \"deliver\" }]|' $FILE"
    exits_with 0 holdfast config apply
    reported 'the virus scanner does not run' 'filter clamd at 127.0.0.1'
}

mail_cannot_leave() {
    mkdir backup
    on_all 'mkdir -p /srv/holdfast/backup; mount --bind /run/machines/backup /srv/holdfast/backup'
    set_up_with_disks

    on n1 'holdfast account allowance ann@example.org 0 0' >/dev/null
    send zoe@example.net
    reported 'a sender exceeds the rate limit' 'ann@example.org has used up its allowance'
    on n1 'holdfast account allowance ann@example.org --default; holdfast queue release --from ann@example.org' >/dev/null
    repaired

    on n1 'chown holdfast: /srv/holdfast/backup'
    exits_with 0 holdfast backup run --to /srv/holdfast/backup
    on n1 'chown -R root: /srv/holdfast/backup'
    send ann@example.org
    reported 'the backup directory gets another owner' 'cannot write the backup'
    on n1 'holdfast backup stop' >/dev/null
    repaired

    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=smarthost -addext subjectAltName=IP:192.0.2.1 \
        -addext basicConstraints=CA:FALSE -keyout smarthost.key -out smarthost.pem 2>/dev/null
    setsid -w python3 -B "$SOURCE/chaos-tests/clients/smarthost.py" 192.0.2.1 relayed smarthost.pem smarthost.key </dev/null >/dev/null
    on_all 'cp /run/machines/smarthost.pem /etc/holdfast; echo wrong >/etc/holdfast/password'
    on n1 "sed -i 's|^port = 25|port = 465\nuser = \"lab\"\npassword_file = \"password\"\nroot = \"smarthost.pem\"|; /^tls = /d' $FILE"
    exits_with 0 holdfast config apply
    on_all 'chmod 600 /etc/holdfast/password'
    send zoe@example.net
    reported 'the node may not read the password of the smarthost' 'Permission denied'
    on_all 'chmod 644 /etc/holdfast/password'
    exits_with 0 holdfast node restart --all
    on n1 'holdfast queue retry' >/dev/null 2>&1 || true
    reported 'that password is wrong' '535'
}

# Takes the directory with the programs of an older release.
upgrade_with_problems() {
    on n1 'make -s -C /source tarball BUILT=/built TARBALL=/run/machines/new.tar.gz' >/dev/null
    on_all "tar -C / -xzf /run/machines/new.tar.gz; cp $1/holdfast $1/holdfast-node /usr/local/bin
        systemd-sysusers holdfast.conf 2>/dev/null; systemd-tmpfiles --create holdfast.conf
        mkfs.ext4 -q -m 0 /dev/sdb; mkdir -p /srv/holdfast/shelf1; mount /dev/sdb /srv/holdfast/shelf1
        install -d -o holdfast -g holdfast -m 700 /srv/holdfast/shelf1/data"
    {
        printf '%s\n' '[cluster]' 'name = "example"' 'groups = 4' '[service]' 'names = ["mail.example.org"]' 'web = true' \
            '[[outbound.smarthost]]' 'host = "192.0.2.1"' 'tls = "optional"'
        for node in n1 n2 n3; do
            printf '%s\n' '[[node]]' "name = \"$node\"" "host = \"$node.example.org\"" 'state_dir = "/var/lib/holdfast"' \
                'shelf = [{ name = "shelf1", path = "/srv/holdfast/shelf1/data" }]'
        done
    } >cluster.toml
    on_all "cp /run/machines/cluster.toml $FILE"
    on n1 'cd /etc/holdfast; holdfast init --node n1; mv bundles /run/machines' >/dev/null 2>&1
    for node in n2 n3; do on $node "cp -r /run/machines/bundles/$node/* /var/lib/holdfast"; done
    on n3 "printf '[limits]\ndelivery_log_days = 7\n' >>$FILE"
    on_all "chown -R holdfast: /var/lib/holdfast
        runuser -u holdfast -- holdfast-node --config $FILE --node \$(hostname) --init-shelves >/dev/null 2>&1
        systemctl start holdfast-node@\$(hostname)"
    # Some older releases already report the differing cluster files.
    serves() { exits_with 0 holdfast status || { exits_with 3 holdfast status && expect log 'different settings'; }; }
    eventually serves
    on n1 'holdfast domain add example.org; holdfast account add ann@example.org --password-stdin' <<<"$PASSWORD" >/dev/null
    send zoe@example.net
    fill n2 shelf1 87
    serves

    on_all 'tar -C / -xzf /run/machines/new.tar.gz'
    exits_with 0 holdfast node restart --all
    has_all_problems() {
        # A restarted node learns of the failing smarthost at its next attempt.
        on n1 'holdfast queue retry' >/dev/null 2>&1
        exits_with 3 holdfast --json status && expect log route-failing && expect log shelf-filling && expect log config-differs
    }
    eventually has_all_problems
    exits_with 0 holdfast node restart --all
    eventually has_all_problems
    exits_with 0 holdfast upgrade finish
    exits_with 0 holdfast account set ann@example.org --name Ann
    eventually has_all_problems
    echo 'the upgrade went through with a failing smarthost, a shelf that fills up, and differing cluster files'
}
