//! Scripts of level 22: the ManageSieve port of an old server.

use cluster_directory::testing::{bootstrap_command, old_server};
use cluster_directory::{OldServer, SetOldServer};

use super::Script;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-22/directory-old-server", Directory, sieve_port)];

fn sieve_port(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    for sieve_port in [Some(2_000), Some(0), None] {
        let server = Some(OldServer {
            sieve_port,
            ..old_server()
        });
        log.expect_changed(SetOldServer { server });
    }
}
