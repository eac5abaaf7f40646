//! Warns before a restore gives the mail of an address to an account that did not exist at the restored time.
//!
//! That is the way to get an erased account back, but the address may also belong to somebody else by now.

use admin_api::{FindAccount, RestoreSpec};

use crate::admin_client::AdminClient;
use crate::command::{Global, note_warnings};
use crate::prompt;

/// Names each such account, and asks on a terminal whether to continue. With `--to`, the administrator has chosen the account.
pub(super) fn confirm(global: &Global, client: &AdminClient, spec: &RestoreSpec) -> anyhow::Result<()> {
    let (Some(addresses), Some(at_ms), None) = (&spec.accounts, spec.at_ms, &spec.to) else {
        return Ok(());
    };
    let mut warnings = Vec::new();
    for address in addresses {
        let call = FindAccount {
            address: address.clone(),
        };
        // A former address has no account, and the restore reports an unavailable directory itself.
        let found = global.block_on(client.call_any(&call))?;
        if found.is_ok_and(|account| account.created_ms > at_ms) {
            warnings.push(format!(
                "the account of {address} was created after that time. If the account that had the address then is gone, \
                 the new one gets its mail, even if it belongs to another person"
            ));
        }
    }
    note_warnings(&warnings);
    if !warnings.is_empty() && !spec.dry_run {
        prompt::confirm("Restore?")?;
    }
    Ok(())
}
