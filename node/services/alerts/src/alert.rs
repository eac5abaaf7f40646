//! The text of an alert mail. No I/O.

use inspect::problem::Problem;

use crate::limits::ALERT_PROBLEMS_LISTED_MAX;
use crate::tracker::Transitions;

/// The subject and body of one mail.
#[derive(Debug)]
pub struct AlertText {
    /// Names the cluster and the worst change.
    pub subject: String,
    /// Lists the changes and all current problems.
    pub body: String,
}

impl AlertText {
    /// Describes `transitions`, followed by the rest of `current` and by `footer`. Returns `None` if nothing has changed.
    pub fn new(cluster: &str, transitions: &Transitions, current: &[Problem], footer: &str) -> Option<Self> {
        let Transitions { began, ended } = transitions;
        let (label, worst, count) = match (began.first(), ended.first()) {
            (Some(worst), _) if worst.is_critical() => ("Critical", worst, began.len()),
            (Some(worst), _) => ("Problem", worst, began.len()),
            (None, worst) => ("Resolved", worst?, ended.len()),
        };
        // The parentheses hold the cause, which may be long.
        let summary = worst.description.split(" (").next().unwrap_or_default();
        let more = (count > 1).then(|| format!(" (and {} more)", count - 1));
        let subject = format!("[{cluster}] {label}: {summary}{}", more.unwrap_or_default());

        let others = Vec::from_iter(current.iter().filter(|problem| !began.contains(problem)).cloned());
        let with_advice = |problem: &Problem| format!("* {}\n  What to do: {}\n", problem.description, problem.advice);
        let sections = [
            section("New", began, with_advice),
            section("Resolved", ended, |problem| format!("* {}\n", problem.description)),
            section("Other current problems", &others, with_advice),
            current
                .is_empty()
                .then(|| "The cluster has no problems now.\n".to_owned()),
            Some(format!("{footer}\n")),
        ];
        let body = Vec::from_iter(sections.into_iter().flatten()).join("\n");
        Some(Self { subject, body })
    }
}

fn section(title: &str, problems: &[Problem], format: impl Fn(&Problem) -> String) -> Option<String> {
    let listed = String::from_iter(problems.iter().take(ALERT_PROBLEMS_LISTED_MAX).map(format));
    let omitted = problems.len().saturating_sub(ALERT_PROBLEMS_LISTED_MAX);
    let more = (omitted > 0).then(|| format!("* and {omitted} more\n"));
    (!problems.is_empty()).then(|| format!("{title}:\n{listed}{}", more.unwrap_or_default()))
}
