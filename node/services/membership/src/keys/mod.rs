//! The key of this node, and the secrets of the cluster that are sealed to it. `docs/developer/keys.md` has the states.
//!
//! `plan` decides, and `crate::key_rotation` acts. `own` holds the key, `file` stores it, `seal`, `tickets` and `wrappers`
//! encrypt.
//!
//! Invariants
//! - A key is durable before any peer or the directory sees it.
//! - Below [`mail_model::Level::NODE_KEYS`], this module neither writes a file nor queries the directory.
//!
//! Must not know: how a handshake is verified. `cluster_config::keys` decides that.

mod file;
mod inherit;
pub(crate) mod own;
pub(crate) mod plan;
pub(crate) mod seal;
#[cfg(test)]
mod tests;
pub(crate) mod tickets;
pub(crate) mod wrappers;

use std::path::Path;

pub use self::file::write_private;
pub use self::inherit::inherit;
pub use self::own::OwnKey;
pub use self::tickets::Tickets;
pub use self::wrappers::WrappingKeys;

/// Returns the instructions for issuing a valid key to a node.
pub fn reissue_instructions(name: &str, state_dir: &Path) -> String {
    let dir = state_dir.display();
    format!(
        "run holdfast ca issue --node {name} --from {dir} --out DIR, copy node.pem and node.key from DIR to {dir} with the \
         same owner, and start the node again"
    )
}
