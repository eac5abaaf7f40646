//! Scripts of level 23: the revocation of sessions and tokens.

use cluster_directory::testing::credential;
use cluster_directory::{RevokeSessions, SetCredentials};
use mail_model::AccountId;

use super::Script;
use super::level_16::ann;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-23/directory-revoke-sessions", Directory, revoke_sessions)];

fn revoke_sessions(log: &mut Recorder) {
    let (account, _) = ann(log);
    log.expect_changed(RevokeSessions { account });
    log.describe("the tokens stay revoked after a new password");
    let credentials = vec![credential("new")];
    log.expect_changed(SetCredentials { account, credentials });
    log.expect_changed(RevokeSessions { account });
    log.expect_unchanged(RevokeSessions { account: AccountId(99) });
}
