//! `holdfast reports`: DMARC aggregate reports and TLS reports.

mod incoming;
mod outgoing;

use std::process::ExitCode;

use clap::Subcommand;

use super::Global;

/// Show what external domains report about DMARC and TLS, and control your reports to them
#[derive(Subcommand)]
#[command(after_help = "Examples:\n  holdfast reports dmarc\n  holdfast reports tls example.org")]
pub(super) enum Reports {
    /// Show who sends mail as your domains, and whether p=reject would lose mail
    ///
    /// Mail is at risk if it fails DMARC and comes from a node, from a forwarder, or from a known source: one whose other mail
    /// passes. An unknown source is a forger, or a sender of yours that SPF and DKIM do not cover yet.
    #[command(after_help = "Examples:\n  holdfast reports dmarc\n  holdfast reports dmarc example.org --days 7")]
    Dmarc(incoming::Selection),
    /// Show whether TLS fails when external domains deliver mail to your domains
    #[command(after_help = "Examples:\n  holdfast reports tls\n  holdfast reports tls example.org --days 7")]
    Tls(incoming::Selection),
    /// Show the reports that each node has yet to send, and what has become of the latest
    ///
    /// A node lists up to 500 of each. Only holdfast reports send ends a period before midnight in UTC.
    #[command(after_help = "Example:\n  holdfast reports outgoing\n\n\
        Exit status: 0 all is in order; 3 a node cannot send its reports, or does not answer")]
    Outgoing,
    /// Make all nodes send their reports now
    ///
    /// The command does not wait for them. The rest of the day gets reports of its own.
    #[command(after_help = "Example:\n  holdfast reports send\n\n\
        Exit status: 0 they are due; 3 only at some nodes; 1 at none; 5 a node may have accepted the request or not")]
    Send,
    /// Send no reports to an address, or none to and about a domain
    #[command(after_help = "Example:\n  holdfast reports suppress dmarc@example.net --reason 'has asked for that'")]
    Suppress {
        /// An address, or a domain with its subdomains
        target: String,
        /// A comment for the list
        #[arg(long, value_name = "TEXT")]
        reason: Option<String>,
    },
    /// Remove an address or a domain from the suppression list
    #[command(after_help = "Example:\n  holdfast reports unsuppress dmarc@example.net")]
    Unsuppress {
        /// The address or domain, as the list has it
        target: String,
    },
    /// Show who gets no reports
    ///
    /// An address that refuses a report, or cannot be reached for five days, is listed for 30 days.
    #[command(after_help = "Example:\n  holdfast reports suppressed")]
    Suppressed,
}

pub(super) fn run(global: &Global, reports: &Reports) -> anyhow::Result<ExitCode> {
    match reports {
        Reports::Dmarc(selection) => incoming::show(global, selection, incoming::print_dmarc)?,
        Reports::Tls(selection) => incoming::show(global, selection, incoming::print_tls)?,
        Reports::Outgoing => return outgoing::list(global),
        Reports::Send => return outgoing::send(global),
        Reports::Suppress { target, reason } => outgoing::suppress(global, target, reason.as_deref())?,
        Reports::Unsuppress { target } => outgoing::unsuppress(global, target)?,
        Reports::Suppressed => outgoing::suppressed(global)?,
    }
    Ok(ExitCode::SUCCESS)
}
