# Steps of `chaos routes`: one sender stands in for another. They use the sites of routes.sh.
#
# All three nodes are senders. Postfix keeps one of them waiting at RCPT, so that it holds claims and has completed no message.
. "$SOURCE/chaos-tests/machines/routes.sh"

MESSAGES=5

leader() { { holdfast --json status || true; } | jq -re '.groups[] | select(.group == 1) | .leader // empty' | cut -d / -f 1 | grep .; }
# Cuts a node off from the other nodes, or joins it again. It still reaches the DNS and the far side.
wall() {
    for node in n1 n2 n3; do
        [ $node != "$2" ] || continue
        on "$2" ip route "$1" blackhole "$(address_of $node)/32"
        on $node ip route "$1" blackhole "$(address_of "$2")/32"
    done
}
is_waiting() { [ -e "seen/waiting-$1" ]; }
has_no_connection() { [ -z "$(on "$1" ss -Htn state established dport 25)" ]; }
is_queue_empty() { [ "$(holdfast --json queue 2>/dev/null)" = '[]' ]; }

# Sends mail for NAME through NODE, and returns once Postfix keeps that node waiting.
keep_waiting() {
    touch "seen/slow-$(address_of "$2")"
    for number in $(seq $MESSAGES); do
        await swaks --silent 3 --server "$(address_of "$2")" --from ann@example.org --to "$1$number@clear.example"
    done
    await is_waiting "$(address_of "$2")"
}
go_on() { rm "seen/slow-$(address_of "$1")" "seen/waiting-$(address_of "$1")"; }
have_arrived() { for number in $(seq $MESSAGES); do is_there "$1$number@clear.example" || return 1; done; }
# Succeeds if each message for NAME is there once, and has not come from NODE.
came_once_from_another() {
    await is_queue_empty
    for number in $(seq $MESSAGES); do
        copy=$(copies "$1$number@clear.example")
        [ "$(wc -l <<<"$copy")" = 1 ]
        grep -qE "^Received: from out([^${2#n}]).example.org \(unknown \[192.0.2.1\1\]\)" "$copy"
    done
}

# The far side answers the old leader at last, after the others have sent its mail.
a_leader_that_is_cut_off_sends_nothing_more() {
    local old name
    # The nodes rebalance their leaders some seconds after the start.
    for name in cut cut-second cut-third; do
        old=$(await leader)
        keep_waiting "$name" "$old"
        [ "$(leader)" != "$old" ] || break
        go_on "$old"
        await is_queue_empty
    done
    [ "$(leader)" = "$old" ]
    wall add "$old"
    PATIENCE=120 await have_arrived "$name"
    go_on "$old"
    await has_no_connection "$old"
    wall delete "$old"
    came_once_from_another "$name" "$old"
    echo "$old led and was cut off: its $MESSAGES messages came once, from other senders"
}

another_sender_stands_in_for_a_dead_one() {
    keep_waiting dead n2
    kill -9 "$(cat n2/pid)"
    go_on n2
    PATIENCE=120 await have_arrived dead
    start n2
    came_once_from_another dead n2
    echo "n2 was killed: its $MESSAGES messages came once, from other senders"
}

every_takeover() {
    set_up n1 n2 n3
    a_leader_that_is_cut_off_sends_nothing_more
    another_sender_stands_in_for_a_dead_one
}
