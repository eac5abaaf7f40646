//! `holdfast site standby` and `holdfast site switch`: change the roles of the sites, and wait until the cluster has followed.

use std::process::ExitCode;

use admin_api::{GetSiteProgress, SetStandby, SiteProgress, SwitchSites};
use anyhow::{anyhow, ensure};
use clap::{ArgGroup, Args};
use tokio::time::{Instant, sleep};

use crate::admin_client::AdminClient;
use crate::command::{Global, block_on, note};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::{POLL_INTERVAL, SITE_CHANGE_ERROR_TIMEOUT};
use crate::progress::Progress;
use crate::prompt;

/// Declare the standby site, or do without one
///
/// All votes move to the other site, the primary, whose nodes must be up. The standby gets a replica of each group, and may be
/// declared before it has nodes. The command waits until all this is done. The change goes on if you interrupt it: repeat the
/// command to wait again.
#[derive(Args)]
#[command(
    group = ArgGroup::new("standby").required(true),
    after_help = "Examples:\n  holdfast site standby bergen\n  holdfast site standby --none\n\n\
    Exit status: 0 done; 1 not done, and nothing changed; 2 wrong usage; 3 begun, and not finished; 5 the outcome is unknown"
)]
pub(in crate::command) struct Standby {
    /// The site that becomes the standby
    #[arg(value_name = "NAME", group = "standby")]
    site: Option<String>,
    /// Delete the standby's extra replicas, and allow voters at all sites
    #[arg(long, group = "standby")]
    none: bool,
    /// After a promotion: delete the mail that only the former primary has, instead of merging it
    #[arg(long)]
    discard: bool,
    /// Go on although groups would lose voters or keep only one copy, or a site may be too small
    #[arg(long)]
    accept_risk: bool,
}

/// Make the standby site the primary, without loss
///
/// The primary becomes the standby. All nodes must answer, and the standby must have caught up. The cluster serves mail while the
/// votes move, and the command waits until all have moved. The switch goes on if you interrupt it: repeat the command to wait
/// again. After a disaster, use holdfast site promote.
#[derive(Args)]
#[command(after_help = "Example:\n  holdfast site switch bergen\n\n\
    Exit status: 0 all votes have moved; 1 not done, and nothing changed; 2 wrong usage; 3 begun, and not finished; \
    5 the outcome is unknown")]
pub(in crate::command) struct Switch {
    /// The site that becomes the primary
    #[arg(value_name = "NAME")]
    site: String,
    /// Go on although groups would lose voters, or the site may be too small
    #[arg(long)]
    accept_risk: bool,
}

pub(super) fn standby(global: &Global, args: &Standby) -> anyhow::Result<ExitCode> {
    let client = global.client()?;
    if args.discard {
        prompt::confirm("Permanently delete all mail that only the former primary has?")?;
    }
    let call = SetStandby {
        site: args.site.clone().filter(|_| !args.none),
        discard: args.discard,
        accept_risk: args.accept_risk,
    };
    global.block_on(client.call_any(&call))??;
    follow(global, &client, |report| report.standby == call.site)
}

pub(super) fn switch(global: &Global, args: &Switch) -> anyhow::Result<ExitCode> {
    let client = global.client()?;
    let call = SwitchSites {
        site: args.site.clone(),
        accept_risk: args.accept_risk,
    };
    global.block_on(client.call_any(&call))??;
    follow(global, &client, |report| report.primary.as_ref() == Some(&call.site))
}

/// Waits for the cluster, and reports the outcome. `has_roles` says whether the roles are still those of this command.
fn follow(
    global: &Global,
    client: &AdminClient,
    has_roles: impl Fn(&SiteProgress) -> bool,
) -> anyhow::Result<ExitCode> {
    let progress = global.progress();
    let outcome = block_on(&progress, wait(client, &progress, has_roles))?;
    drop(progress);
    match outcome {
        Ok(report) => {
            global.report_done(&summary(&report), &report)?;
            Ok(ExitCode::SUCCESS)
        }
        // Exit status 1 would claim that nothing changed.
        Err(error) => {
            note(&format!("{error:#}"));
            Ok(NEEDS_ATTENTION.into())
        }
    }
}

/// Copies may take hours, so only errors and nodes that are down have a timeout.
async fn wait(
    client: &AdminClient,
    progress: &Progress,
    has_roles: impl Fn(&SiteProgress) -> bool,
) -> anyhow::Result<SiteProgress> {
    let mut last_good = Instant::now();
    loop {
        let obstacle = match client.call_any(&GetSiteProgress {}).await {
            Ok(report) => {
                ensure!(
                    has_roles(&report),
                    "somebody has changed the roles again: holdfast site list shows them"
                );
                let Some((message, left)) = pending_work(&report) else {
                    return Ok(report);
                };
                progress.set_count(&message, report.groups.saturating_sub(left), report.groups);
                obstacle_in(&report)
            }
            // Calls fail while the directory changes its leader.
            Err(error) => Some(error.to_string()),
        };
        match obstacle {
            None => last_good = Instant::now(),
            Some(obstacle) if last_good.elapsed() >= SITE_CHANGE_ERROR_TIMEOUT => {
                return Err(anyhow!(
                    "the roles are changed, but the cluster has not followed yet: {obstacle}. It goes on by itself when it can. \
                     Repeat the command to wait for it"
                ));
            }
            Some(_) => {}
        }
        sleep(POLL_INTERVAL).await;
    }
}

/// What the command waits for, with the number of groups that are left.
fn pending_work(report: &SiteProgress) -> Option<(String, usize)> {
    let (primary, standby) = (report.primary.as_ref()?, report.standby.as_ref()?);
    let left = report.groups_switching + report.groups_without_copy;
    let message = if !report.unconfirmed.is_empty() {
        format!("waiting for {} to store the roles", report.unconfirmed.join(", "))
    } else if report.groups_switching > 0 {
        format!("moving the votes to {primary}")
    } else if report.groups_without_copy > 0 {
        format!("copying the groups to {standby}")
    } else {
        return None;
    };
    Some((message, left))
}

fn obstacle_in(report: &SiteProgress) -> Option<String> {
    if !report.unconfirmed.is_empty() {
        let nodes = report.unconfirmed.join(", ");
        return Some(format!(
            "the guard against two primaries is incomplete, because the roles are not stored on {nodes}"
        ));
    }
    (!report.down.is_empty()).then(|| format!("there is no answer from {}", report.down.join(", ")))
}

fn summary(report: &SiteProgress) -> String {
    let (Some(primary), Some(standby)) = (&report.primary, &report.standby) else {
        return "the cluster has no standby site".to_owned();
    };
    let state = if report.has_standby_nodes {
        "has a replica of each group"
    } else {
        "has no nodes yet: check its spelling, and add them with holdfast node add"
    };
    let growth = if report.is_growing {
        ", and more are being added"
    } else {
        ""
    };
    format!(
        "{primary} is the primary; voters of each mail group: {}, of the directory: {}{growth}\n\
         {standby} is the standby, and {state}",
        report.replicas, report.directory_voters
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn change_of_roles_is_done_only_when_nodes_and_groups_have_followed() {
        let done = SiteProgress {
            primary: Some("oslo".to_owned()),
            standby: Some("bergen".to_owned()),
            has_standby_nodes: true,
            groups: 5,
            ..SiteProgress::default()
        };
        assert_eq!(pending_work(&done), None);
        let mut report = done.clone();
        report.groups_without_copy = 1;
        assert_eq!(
            pending_work(&report),
            Some(("copying the groups to bergen".to_owned(), 1))
        );
        report.groups_switching = 2;
        assert_eq!(pending_work(&report), Some(("moving the votes to oslo".to_owned(), 3)));
        let unconfirmed = SiteProgress {
            unconfirmed: vec!["n2".to_owned()],
            ..done
        };
        assert_eq!(
            pending_work(&unconfirmed),
            Some(("waiting for n2 to store the roles".to_owned(), 0))
        );
    }
}
