//! The JMAP clients of a run (RFC 8620 and 8621). They work on the account of the IMAP clients, at the same time. Each request
//! goes to a random node.
//!
//! | part | its job |
//! |---|---|
//! | `requester` | sends requests, and sorts out those that a fault has hit |
//! | `snapshot` | reads the whole account, and claims that it was so at one instant |
//! | `writer`, `choice`, `wire` | send random changes, and claim their effect or the reason for their refusal |
//! | `follower` | follows `changes` and `queryChanges`, and compares its copy with a fresh read |
//! | `ids` | checks that both protocols use the same ids |

mod choice;
mod follower;
mod ids;
mod requester;
mod snapshot;
mod wire;
mod writer;

use futures::future::{join, join_all};
use serde_json::Value;

pub(super) use self::follower::Follower;
pub(super) use self::ids::EmailIds;
use self::requester::Requester;
use super::client::{RETRY_TIMEOUT, Run, Servers};

/// Clients that change the account.
const WRITERS: usize = 2;

/// What a client asks of a node.
pub(super) enum Request {
    /// Method calls without `accountId`. The answer is `methodResponses`.
    Calls(Value),
    Upload(String),
}

/// Why a request has no result.
#[derive(Debug)]
pub(super) enum Failure {
    /// A fault has kept it from having an effect.
    NotDone,
    /// It may take effect, now or later.
    Unknown,
    /// The type of the first error of a method, or why the whole request was refused.
    Error(String),
}

/// Runs the writers and the followers. Returns the followers, for [`audit`].
pub(super) async fn run_clients<S: Servers>(run: &Run<'_, S>) -> Vec<Follower> {
    let writers = (1..=WRITERS).map(|number| writer::run(Requester::new(run, "w", number)));
    let mut followers = Follower::choose(run.seed);
    let following = (1..)
        .zip(&mut followers)
        .map(|(number, it)| it.run(Requester::new(run, "f", number)));
    join(join_all(writers), join_all(following)).await;
    followers
}

/// Reads the whole account, and lets each follower catch up and compare. All faults must have ended.
pub(super) async fn audit<S: Servers>(run: &Run<'_, S>, followers: Vec<Follower>) {
    let (mut requester, deadline) = (Requester::new(run, "a", 1), run.servers.now() + RETRY_TIMEOUT);
    while run.check_deadline(deadline) && snapshot::read(&mut requester).await.is_none() {}
    for mut follower in followers {
        while run.check_deadline(deadline) && !follower.step(&mut requester).await {}
    }
}

/// The members of an array.
fn items(array: &Value) -> &[Value] {
    array.as_array().map_or(&[], Vec::as_slice)
}

/// The text of a string. Anything else gives a text that equals no id or state.
fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}
