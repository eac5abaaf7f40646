//! `holdfast account address`: adds and removes the addresses of an account.

use admin_api::{AddAddress, RemoveAddress};
use clap::Subcommand;

use super::{call_for_account, report_change};
use crate::admin_client::AdminClient;
use crate::command::{Global, domain};

/// Add or remove addresses of an account
///
/// An account can receive, send and log in with each of its addresses. holdfast account rename chooses the primary one.
#[derive(Subcommand)]
#[command(
    after_help = "Examples:\n  holdfast account address add ann@example.org ann.smith@example.org\n  \
    holdfast account address remove ann@example.org"
)]
pub(in crate::command) enum Address {
    /// Add an address to an account
    #[command(after_help = "Example:\n  holdfast account address add ann@example.org ann.smith@example.org")]
    Add {
        /// An existing address of the account
        account: String,
        /// The new address
        address: String,
    },
    /// Remove an address from its account, unless it is the account's only address
    #[command(after_help = "Example:\n  holdfast account address remove ann@example.org\n\n\
        Mail for the address is refused from then on, and the rights of others to send as it end. \
        Its roles in mailing lists go to the primary address. Meetings that were organized from it refuse changes, and \
        deleting one notifies no attendee.")]
    Remove {
        /// The address
        address: String,
    },
}

pub(super) fn run(global: &Global, client: &AdminClient, change: &Address) -> anyhow::Result<()> {
    match change {
        Address::Add { account, address } => {
            global.block_on(domain::check_new_address(client, address))??;
            let call = AddAddress {
                account: account.clone(),
                address: address.clone(),
            };
            call_for_account(global, client, &call)?;
            report_change(global, address, "added", &format!("is an address of {account} now"))
        }
        Address::Remove { address } => {
            call_for_account(
                global,
                client,
                &RemoveAddress {
                    address: address.clone(),
                },
            )?;
            report_change(global, address, "removed", "no longer belongs to an account")
        }
    }
}
