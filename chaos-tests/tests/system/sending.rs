//! Outbound mail arrives although the sending node is killed. `chaos sending` covers the faults that take minutes.

use chaos_tests::process::Shape;
use chaos_tests::scenarios::sending::assert_repeats_only_in_flight_mail;
use chaos_tests::sending::{self, Receiver, SenderFault};
use nix::sys::signal::{Signal, kill};

#[test]
fn kill_before_remote_250_loses_nothing_and_repeats_only_in_flight_mail() {
    assert_repeats_only_in_flight_mail(&[SenderFault::KillBefore]);
}

#[test]
fn i30_mail_leaves_through_the_other_nodes_while_one_hangs() {
    let receiver = Receiver::start().unwrap();
    let cluster = sending::start_relaying_cluster(Shape::SMALL, receiver.port);
    let hanging = cluster.pid(1);
    kill(hanging, Signal::SIGSTOP).unwrap();
    for node in [2, 3] {
        sending::send(&cluster, node, node.into());
        assert!(receiver.wait_for_arrival(node.into()).contains(&(node.into(), 1)));
    }
    kill(hanging, Signal::SIGCONT).unwrap();
}
