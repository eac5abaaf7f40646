//! `holdfast account vacation`: the vacation reply that the account page shows too.

use admin_api::{ListScripts, SetVacation, VacationRow};
use anyhow::anyhow;
use user_files::date;

use crate::admin_client::AdminClient;
use crate::command::Global;
use crate::output;

/// Show or set the vacation reply of an account
///
/// Any option but --off switches the reply on. Subject and text stay as they were unless you give them; the days do not.
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast account vacation ann@example.org --text 'I am away. Please ask Bob.' --until 2027-03-31\n  \
    holdfast account vacation ann@example.org --off"
)]
pub(in crate::command) struct Vacation {
    /// An address of the account
    account: String,
    /// The text of the reply
    #[arg(long)]
    text: Option<String>,
    /// Its subject; '' for "Auto:" and the subject of the message
    #[arg(long)]
    subject: Option<String>,
    /// The first day, in the cluster's time zone
    #[arg(long, value_name = "DAY")]
    from: Option<String>,
    /// The last day
    #[arg(long, value_name = "DAY")]
    until: Option<String>,
    /// Send no reply, and keep the text for the next time
    #[arg(long, conflicts_with_all = ["text", "subject", "from", "until"])]
    off: bool,
}

pub(super) fn run(global: &Global, client: &AdminClient, command: &Vacation) -> anyhow::Result<()> {
    let account = command.account.clone();
    let list = ListScripts {
        account: account.clone(),
    };
    let mut report = global.block_on(client.call_any(&list))??;
    let is_on = [&command.text, &command.subject, &command.from, &command.until]
        .iter()
        .any(|option| option.is_some());
    if is_on || command.off {
        let vacation = VacationRow {
            is_on,
            subject: command.subject.clone().unwrap_or(report.vacation.subject),
            text: command
                .text
                .as_ref()
                .map_or(report.vacation.text, |text| text.replace("\r\n", "\n")),
            first_day: day(command.from.as_deref())?,
            last_day: day(command.until.as_deref())?,
        };
        global.block_on(client.call_any(&SetVacation { account, vacation }))??;
        report = global.block_on(client.call_any(&list))??;
    }
    let mut lines = vec![format!(
        "the vacation reply of {} is {}",
        command.account, report.vacation_state
    )];
    if report.vacation.is_on {
        lines.extend((!report.vacation.subject.is_empty()).then(|| format!("  Subject: {}", report.vacation.subject)));
        lines.extend(report.vacation.text.lines().map(|line| format!("  {line}")));
    }
    let text = Vec::from_iter(lines.iter().map(|line| output::escaped(line))).join("\n");
    global.report_done(&text, &report.vacation)
}

fn day(text: Option<&str>) -> anyhow::Result<String> {
    let parse = |text| date::parse(text, None).map_err(|cause| anyhow!("{text:?} {cause}"));
    Ok(text
        .map(parse)
        .transpose()?
        .map_or_else(String::new, |day| day.to_string()))
}
