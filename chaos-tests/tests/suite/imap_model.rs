//! Sessions over lagging replicas match the model. `make imap-model` and `make jmap-model` run more seeds.

use chaos_tests::imap_model::{Groups, Protocols};
use chaos_tests::scenarios::imap_model::{assert_did_work, run_seeds};

#[test]
fn sessions_over_lagging_replicas_match_the_model() {
    let report = run_seeds(1..61, Groups::Lagging, Protocols::Imap);
    assert_did_work(
        &report,
        "SELECT, EXAMINE, CLOSE, UNSELECT, APPEND, FETCH, STORE, SEARCH, COPY, MOVE, EXPUNGE, NOOP, IDLE, STATUS, LIST, CREATE, \
         DELETE, RENAME, IMAP4rev2, CONDSTORE, QRESYNC, MODIFIED, SELECT with a cache, BYE, NO for a fault, NO for a reason, crash, \
         unanswered changes, overlapping commands",
    );
}

#[test]
fn jmap_beside_imap_over_lagging_replicas_matches_the_model() {
    let report = run_seeds(1..21, Groups::Lagging, Protocols::ImapAndJmap);
    assert_did_work(
        &report,
        "Email/set, Email/import, Mailbox/set, created, updated, destroyed, ifInState, stateMismatch, JMAP refusals, \
         JMAP snapshots, JMAP requests hit by a fault, hasMoreChanges, copies compared, queries compared, EMAILID, COPY, MOVE, \
         EXPUNGE, DELETE, RENAME, crash",
    );
}
