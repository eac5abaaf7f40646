//! `holdfast announce`: posts announcements on the service page.

use admin_api::{AddAnnouncement, AnnouncementRow, ListAnnouncements, WithdrawAnnouncement};
use serde_json::json;

use super::{Global, note};
use crate::admin_client::AdminClient;
use crate::output::{self, Rows};

/// Post an announcement on the service page, or withdraw one
///
/// Everybody who can reach the page can read the announcement. The newest announcement is shown at the top for a week. The last
/// 50 stay under "What happened" until you withdraw them.
#[derive(clap::Args)]
#[command(
    group = clap::ArgGroup::new("what").args(["text", "list", "withdraw"]).required(true),
    after_help = "Examples:\n  holdfast announce 'We replace a disk on Saturday. Mail goes on as usual.'\n  \
    holdfast announce --list\n  holdfast announce --withdraw 3"
)]
pub(super) struct Announce {
    /// Plain text of up to 2000 bytes
    text: Option<String>,
    /// Show all announcements with their numbers
    #[arg(long)]
    list: bool,
    /// Remove this announcement from the page
    #[arg(long, value_name = "NUMBER")]
    withdraw: Option<u64>,
}

pub(super) fn run(global: &Global, announce: &Announce) -> anyhow::Result<()> {
    let client = global.strict_client()?;
    let (number, done) = match (announce.text.clone(), announce.withdraw) {
        (Some(text), _) => (global.block_on(client.call_any(&AddAnnouncement { text }))??, "added"),
        (None, Some(number)) => {
            let result = global.block_on(client.call_any(&WithdrawAnnouncement { number }))?;
            result.map_err(|error| error.with_advice("holdfast announce --list shows all announcements"))?;
            (number, "withdrawn")
        }
        (None, None) => return list(global, &client),
    };
    if client.config().page_origin().is_none() {
        note("no node serves the page: set web = true in [service] of the cluster file");
    }
    let what = format!("announcement {number}");
    let value = json!({ "what": what, "done": done, "number": number });
    global.report_done(&format!("{what} {done}"), &value)
}

fn list(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let announcements = global.block_on(client.call_any(&ListAnnouncements {}))??;
    if global.json {
        return output::json(&announcements);
    }
    let row = |announcement: AnnouncementRow| {
        vec![
            announcement.number.to_string().into(),
            output::time(announcement.time_ms).into(),
            announcement.text.into(),
        ]
    };
    Ok(output::rows(&Rows {
        kind: None,
        header: &["NUMBER", "TIME (UTC)", "TEXT"],
        rows: &Vec::from_iter(announcements.into_iter().map(row)),
        empty_text: "there is no announcement",
    })?)
}
