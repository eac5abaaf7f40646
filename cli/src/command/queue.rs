//! `holdfast queue`: mail that was accepted but not yet delivered, locally or to an external domain, and mail that users have scheduled.

mod change;
mod groups;
mod list;
mod scheduled;
mod summary;

use std::process::ExitCode;

use admin_api::{QueueAction, QueueFilter, QueueReason};
use anyhow::ensure;
use clap::{ArgGroup, Subcommand};
use mail_model::Domain;

use self::scheduled::Scope;
use super::Global;

/// Show mail queued for an external domain, a full mailbox, an unreachable group or a later time; retry, hold, release, bounce or remove it
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast queue\n  holdfast queue summary\n  holdfast queue retry --domain example.net\n\n\
    Without a command it lists the queue. Undeliverable forwarded mail is selected only by its id, or by --reason undeliverable.\n\
    Mail that users have scheduled is selected only by --scheduled, --from, its id, or --reason scheduled, password or restored."
)]
pub(super) struct Queue {
    #[command(subcommand)]
    command: Option<Command>,
}

#[derive(Subcommand)]
enum Command {
    /// List queued mail, one line per recipient
    #[command(
        after_help = "Examples:\n  holdfast queue list --from ann@example.org\n  holdfast queue list --scheduled\n  \
        holdfast queue list --all --json\n\n\
        With --from it also lists the sender's scheduled mail, except with --json."
    )]
    List {
        #[command(flatten)]
        which: FilterArgs,
        /// List everything [default: 1000 per group, and 100 on a terminal]
        #[arg(long)]
        all: bool,
    },
    /// Count queued mail by domain and reason, largest first
    #[command(
        after_help = "Examples:\n  holdfast queue summary\n  holdfast queue summary --by-sender --reason allowance"
    )]
    Summary {
        #[command(flatten)]
        which: FilterArgs,
        /// Count by sender instead of by domain
        #[arg(long)]
        by_sender: bool,
    },
    /// Show the details of a queued message, with the last replies of the remote servers
    #[command(after_help = "Example:\n  holdfast queue show 5c1f0e7a9b3d4c62a8e1f07d2b946c35")]
    Show {
        /// The id of the message, or its Message-ID
        id: String,
    },
    /// Immediately retry queued mail that is not held; all such mail, unless you give a filter
    #[command(
        after_help = "Examples:\n  holdfast queue retry\n  holdfast queue retry --to ann@example.org\n\n\
        Mail for an account here that cannot be delivered keeps its schedule. The command then exits with status 3.\n\
        Mail for external domains becomes due, and the command does not wait for it: holdfast trace shows the outcome.\n\
        Scheduled mail is never sent early."
    )]
    Retry(FilterArgs),
    /// Put mail for external domains, or scheduled mail, on hold
    #[command(
        group(filter_required_group()),
        after_help = "Example:\n  holdfast queue hold --from ann@example.org\n\n\
        It holds only mail that is queued or scheduled now. An attempt that has begun may still deliver the message.\n\
        The owner of a held scheduled message can still cancel it, and gets a notice when it would have left."
    )]
    Hold(FilterArgs),
    /// Release held mail, or resend undeliverable mail
    #[command(
        group(filter_required_group()),
        after_help = "Examples:\n  holdfast queue release --from news@example.org\n  \
        holdfast queue release 5c1f0e7a9b3d4c62a8e1f07d2b946c35 --redirect ann@example.org\n\n\
        Scheduled mail leaves at its time, or at once if that has passed. What was scheduled under an earlier password is \
        only released by its id, or with --reason password."
    )]
    Release {
        #[command(flatten)]
        which: FilterArgs,
        /// Select only undeliverable mail, and send it to this local or external address
        #[arg(long, value_name = "ADDRESS")]
        redirect: Option<String>,
    },
    /// Bounce queued mail to its sender, or else to the postmaster
    #[command(
        group(filter_required_group()),
        after_help = "Example:\n  holdfast queue bounce --domain exmaple.net\n\n\
        This cannot be undone. An attempt that has begun may still deliver it.\n\
        Mail for an account here stays if its bounce cannot be delivered. The command then exits with status 3."
    )]
    Bounce(FilterArgs),
    /// Delete queued mail; mail for external domains is not bounced
    #[command(
        group(filter_required_group()),
        after_help = "Examples:\n  holdfast queue remove 5c1f0e7a9b3d4c62a8e1f07d2b946c35\n  \
        holdfast queue remove --from ann@example.org --reason allowance\n\n\
        This cannot be undone, and trace shows the removal. An attempt that has begun may still deliver it.\n\
        Mail for an account here is bounced. Scheduled mail is cancelled without a notice."
    )]
    Remove(FilterArgs),
}

#[derive(Default, clap::Args)]
struct FilterArgs {
    /// Only the messages with these ids, as holdfast queue shows them, or with these Message-IDs
    #[arg(value_name = "ID")]
    ids: Vec<String>,
    /// Only deliveries to this recipient
    #[arg(long, value_name = "ADDRESS")]
    to: Option<String>,
    /// Only mail from this sender. The first address of an account, or the IP address of a host, also matches all mail that the
    /// account or host sent to external domains; via:ADDRESS matches the mail that this address forwards, and journal the
    /// journal reports
    #[arg(long, value_name = "SENDER")]
    from: Option<String>,
    /// Only deliveries to this domain
    #[arg(long, value_parser = Domain::new)]
    domain: Option<Domain>,
    /// Only mail queued for this reason: new, deferred, allowance, held, restored, undeliverable; for local accounts full or
    /// group; for scheduled mail scheduled, or password if it was scheduled under an earlier password
    #[arg(long)]
    reason: Option<QueueReason>,
    /// Only deliveries whose last attempt ended with this text, such as 4.7.1
    #[arg(long, value_name = "TEXT", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    said: Option<String>,
    /// Only mail that users have scheduled for a later time, even if they have deleted its copy
    #[arg(long)]
    scheduled: bool,
}

/// Requires a filter, so that an irreversible command never affects all mail.
fn filter_required_group() -> ArgGroup {
    let conditions = ["ids", "to", "from", "domain", "reason", "said"];
    ArgGroup::new("named").args(conditions).multiple(true).required(true)
}

impl FilterArgs {
    fn scope(&self) -> Scope {
        Scope::of(&self.filter(), self.scheduled)
    }

    fn filter(&self) -> QueueFilter {
        let strip_brackets = |text: &String| text.trim_matches(['<', '>']).to_owned();
        QueueFilter {
            ids: self.ids.iter().map(strip_brackets).collect(),
            recipient: self.to.as_ref().map(strip_brackets),
            from: self.from.as_ref().map(strip_brackets),
            domain: self.domain.as_ref().map(Domain::to_string),
            reason: self.reason,
            said: self.said.clone(),
        }
    }
}

/// For a restore or a promotion below level 30.
pub(super) const CANCELLED_MAIL_WARNING: &str = "warning: below level 30, scheduled and webmail messages that fell due during the outage \
    wait with the reason held: see holdfast queue list --scheduled. Below level 23 they are cancelled instead. \
    Vacation replies and rejection notices that had not left are dropped";

const NO_SUCH_MAIL: &str =
    "no such mail waits: holdfast queue shows what does, and holdfast trace what became of a message";

pub(super) fn run(global: &Global, queue: &Queue) -> anyhow::Result<ExitCode> {
    let client = &global.client()?;
    let (action, filter_args) = match &queue.command {
        None => return list::list(global, client, &QueueFilter::default(), Scope::Queued, false),
        Some(Command::List {
            which: filter_args,
            all,
        }) => return list::list(global, client, &filter_args.filter(), filter_args.scope(), *all),
        Some(Command::Summary {
            which: filter_args,
            by_sender,
        }) => {
            return summary::run(global, client, &filter_args.filter(), filter_args.scope(), *by_sender);
        }
        Some(Command::Show { id }) => {
            let ids = vec![id.clone()];
            return list::show(
                global,
                client,
                &FilterArgs {
                    ids,
                    ..FilterArgs::default()
                }
                .filter(),
            );
        }
        Some(Command::Retry(filter_args)) => (QueueAction::Retry, filter_args),
        Some(Command::Hold(filter_args)) => (QueueAction::Hold, filter_args),
        Some(Command::Release {
            which: filter_args,
            redirect: None,
        }) => (QueueAction::Release, filter_args),
        Some(Command::Release {
            which: filter_args,
            redirect,
        }) => {
            let reason = Some(QueueReason::Undeliverable);
            ensure!(
                filter_args.reason.or(reason) == reason && !filter_args.scheduled,
                "only undeliverable mail can be redirected"
            );
            let filter = QueueFilter {
                reason,
                ..filter_args.filter()
            };
            return change::run(
                global,
                client,
                QueueAction::Release,
                &filter,
                Scope::Queued,
                redirect.as_deref(),
            );
        }
        Some(Command::Bounce(filter_args)) => (QueueAction::Bounce, filter_args),
        Some(Command::Remove(filter_args)) => (QueueAction::Remove, filter_args),
    };
    change::run(global, client, action, &filter_args.filter(), filter_args.scope(), None)
}
