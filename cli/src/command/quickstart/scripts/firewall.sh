# Arguments: the TCP ports for everybody, the addresses of the nodes, and their QUIC and admin ports. Lists have commas.
# SSH stays reachable at port 22, at the port of this connection, and at each port where sshd listens.
connection=${SSH_CONNECTION:-22}
ssh_ports=$({
    echo 22
    echo "${connection##* }"
    ss -Hlntp | awk '/"sshd"/ && $4 !~ /^(127\.|\[::1\])/ { sub(".*:", "", $4); print $4 }'
} | sort -nu | paste -sd ,)
cat >/etc/nftables.conf.new <<END
#!/usr/sbin/nft -f
# Written by holdfast quickstart. When you add a node, add its address to the set on all machines.
flush ruleset
table inet filter {
    set nodes { type ipv4_addr; elements = { $2 }; }
    chain input {
        type filter hook input priority filter; policy drop;
        iif lo accept
        ct state established,related accept
        meta l4proto { icmp, ipv6-icmp } accept
        ip6 daddr fe80::/64 udp dport dhcpv6-client accept
        tcp dport { $ssh_ports } accept
        # mail and web
        tcp dport { $1 } accept
        # the other nodes, and the administration tool
        ip saddr @nodes udp dport $3 accept
        ip saddr @nodes tcp dport $4 accept
    }
}
END
nft --check --file /etc/nftables.conf.new
if [ -e /etc/nftables.conf ] && ! cmp -s /etc/nftables.conf /etc/nftables.conf.new; then
    cp -p --backup=numbered /etc/nftables.conf /etc/nftables.conf.before-holdfast
fi
mv /etc/nftables.conf.new /etc/nftables.conf
systemctl enable nftables
systemctl restart nftables
