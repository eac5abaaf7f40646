//! `holdfast account trust`: ends a false alarm about a stolen account.

use admin_api::{AccountTrusted, TrustAccount};
use clap::Args;
use serde::Serialize;

use super::call_for_account;
use crate::admin_client::AdminClient;
use crate::command::{Changed, Global};

/// End the suspicion that an account is stolen, and release the mail that it has held
#[derive(Args)]
#[command(after_help = "Example:\n  holdfast account trust ann@example.org\n\n\
    Ask the owner first, and look at holdfast queue list --from ann@example.org. If the mail is not the owner's, run\n\
    holdfast account secure instead.\n\n\
    An account is suspected if, within 24 hours,\n  \
    - it writes or redirects to over 200 addresses in external domains that it has never written to, or\n  \
    - it writes to at least 30 such addresses, and a third of them do not exist, or\n  \
    - a filter finds spam in 3 of its messages, which have at least 10 recipients together.\n\n\
    A trusted account is not suspected for a day, so this command can also precede a large mailing. Its rate limit still\n\
    applies. An account with a limit of its own, from holdfast account allowance, is never suspected.")]
pub(in crate::command) struct Trust {
    /// An address of the account
    address: String,
}

#[derive(Serialize)]
struct Report<'a> {
    #[serde(flatten)]
    changed: Changed<'a>,
    #[serde(flatten)]
    trusted: AccountTrusted,
}

pub(super) fn run(global: &Global, client: &AdminClient, Trust { address }: &Trust) -> anyhow::Result<()> {
    let call = TrustAccount {
        address: address.clone(),
    };
    let trusted = call_for_account(global, client, &call)?;
    let state = if trusted.was_suspected {
        "is no longer suspected"
    } else {
        "was not suspected"
    };
    let text = format!(
        "{address} {state}, and is trusted for a day; recipients released: {}",
        trusted.released
    );
    let changed = Changed {
        what: address,
        done: "trusted",
    };
    global.report_done(&text, &Report { changed, trusted })
}
