//! Which failures the clients of a campaign tolerate.

use chaos_tests::campaign::limits::TEMPORARY_FAILURE_TIMEOUT;
use chaos_tests::campaign::world::{Client, NodeSession, World};
use chaos_tests::process::client::ClientError;

fn is_tolerated(world: &World, node_session: NodeSession, error: &ClientError) -> bool {
    world
        .tolerate_failure(&mut Client::new(1), node_session, "test", error)
        .is_ok()
}

#[test]
fn broken_session_is_tolerated_only_after_a_fault_on_its_node() {
    let world = World::unreachable();
    let errors = [
        ClientError::Gone("reset".to_owned()),
        ClientError::Bye("* BYE [UNAVAILABLE]".to_owned()),
    ];
    let all = |node_session, is_excused| {
        errors
            .iter()
            .all(|trouble| is_tolerated(&world, node_session, trouble) == is_excused)
    };
    let node_session = NodeSession::at(&world, 1);
    assert!(all(node_session, false));
    world.mark_down(1);
    assert!(all(node_session, true));
    world.mark_up(1);
    assert!(all(NodeSession::at(&world, 1), false));
}

#[test]
fn temporary_failures_are_tolerated_only_for_a_limited_time() {
    let world = World::unreachable();
    let node_session = NodeSession::at(&world, 1);
    let refused = |text: &str| ClientError::Refused(text.to_owned());
    assert!(is_tolerated(&world, node_session, &refused("451 4.3.0 later")));
    assert!(!is_tolerated(&world, node_session, &refused("550 5.1.1 nobody")));
    let mut client = Client::new(1);
    client.stalled_since -= TEMPORARY_FAILURE_TIMEOUT;
    let mut tolerate = |text: &str| world.tolerate_failure(&mut client, node_session, "test", &refused(text));
    assert!(tolerate("451 4.3.0 later").is_err() && tolerate("-ERR [IN-USE] locked").is_ok());
}
