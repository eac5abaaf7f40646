//! Turns findings into a verdict for each recipient. Does no I/O.
//!
//! Invariants
//! - Recipients who share one reply are refused only if the findings refuse each of them. Otherwise the recipients that would be
//!   refused get the message in Junk.
//! - If one of the recipients who share a reply is deferred, all of them are.
//! - No allow rule overrides a virus, or the absence of a virus scanner.

use std::ops::Range;

use mail_model::AccountId;

use super::limits::FIELDS_BYTES_MAX;
use super::{Action, Finding, Ground, field};

/// The header field that marks junk for mail clients and for other sites.
pub const JUNK_FIELD: &str = "X-Spam-Flag: YES\r\n";

/// The screening result for one recipient.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verdict {
    /// The outcome of all findings that apply to this recipient.
    pub disposition: Disposition,
    /// Complete header lines for this recipient, at most [`FIELDS_BYTES_MAX`].
    pub fields: String,
    /// The disposition and all findings for this recipient, in one line. The deciding step comes first.
    pub summary: String,
    /// The account whose personal list denies the message, or classifies it as Junk.
    pub unwanted_by: Option<AccountId>,
}

/// What happens to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Disposition {
    /// The message is accepted and delivered normally.
    Inbox,
    /// The message is accepted and delivered as junk.
    Junk,
    /// The message is rejected temporarily, so that the sender tries again.
    Deferred,
    /// The message is rejected permanently, on this ground.
    Refused(Ground),
}

impl Disposition {
    /// Returns the name used in metrics and the delivery log.
    pub fn name(self) -> &'static str {
        match self {
            Self::Inbox => "inbox",
            Self::Junk => "junk",
            Self::Deferred => "deferred",
            Self::Refused(_) => "refused",
        }
    }
}

/// Returns the verdicts for the recipients at these indexes of the envelope, who share one reply.
pub fn verdicts(findings: &[Finding], recipients: Range<usize>) -> Vec<Verdict> {
    let is_refused = |index| effective_findings(findings, index).any(|finding| finding.action == Action::Refuse);
    let may_refuse = recipients.clone().all(is_refused);
    let mut results = Vec::from_iter(recipients.map(|index| verdict(findings, index, may_refuse)));
    if let Some(deferred) = results
        .iter()
        .find(|verdict| verdict.disposition == Disposition::Deferred)
        .cloned()
    {
        results.fill(deferred);
    }
    results
}

fn applicable_findings(findings: &[Finding], recipient: usize) -> impl Iterator<Item = &Finding> {
    findings.iter().filter(move |finding| finding.scope.includes(recipient))
}

/// Returns the findings for a recipient that request an action and are not overridden.
fn effective_findings(findings: &[Finding], recipient: usize) -> impl Iterator<Item = &Finding> {
    let is_allowed = applicable_findings(findings, recipient).any(|finding| finding.action == Action::Allow);
    applicable_findings(findings, recipient).filter(move |finding| match finding.action {
        Action::Pass => false,
        Action::Allow => true,
        Action::Junk | Action::Defer | Action::Refuse => !is_allowed || finding.ground == Ground::Virus,
    })
}

fn verdict(findings: &[Finding], recipient: usize, may_refuse: bool) -> Verdict {
    let action = |finding: &Finding| match finding.action {
        Action::Refuse if !may_refuse => Action::Junk,
        action => action,
    };
    let decisive = effective_findings(findings, recipient)
        .max_by_key(|finding| (action(finding), finding.ground == Ground::Virus));
    let disposition = decisive.map_or(Disposition::Inbox, |finding| match action(finding) {
        Action::Allow | Action::Pass => Disposition::Inbox,
        Action::Junk => Disposition::Junk,
        Action::Defer => Disposition::Deferred,
        Action::Refuse => Disposition::Refused(finding.ground),
    });
    let describe = |finding: &Finding| format!("{}: {}", finding.step, finding.reason);
    let reason = decisive.map(describe);
    let mut fields = String::new();
    if disposition == Disposition::Junk {
        fields += JUNK_FIELD;
    }
    if let Some(reason) = &reason {
        fields += &field("X-Holdfast-Verdict", &format!("{}; {reason}", disposition.name()));
    }
    for finding in applicable_findings(findings, recipient) {
        if fields.len() + finding.fields.len() <= FIELDS_BYTES_MAX {
            fields += &finding.fields;
        }
    }
    let other_findings = applicable_findings(findings, recipient)
        .filter(|finding| Some(*finding) != decisive && !finding.reason.is_empty());
    let summary = Vec::from_iter(
        [disposition.name().to_owned()]
            .into_iter()
            .chain(reason)
            .chain(other_findings.map(describe)),
    )
    .join("; ");
    let unwanted_by = effective_findings(findings, recipient).find_map(|finding| match finding.ground {
        Ground::AccountRule(account) if finding.action != Action::Allow => Some(account),
        _ => None,
    });
    Verdict {
        disposition,
        fields,
        summary,
        unwanted_by,
    }
}

#[cfg(test)]
mod tests {
    use super::Action::{Allow, Defer, Junk, Pass, Refuse};
    use super::Ground::{Rule, Spam, Virus};
    use super::*;
    use crate::Scope;

    const BOTH: &[usize] = &[0, 1];
    const FIRST: &[usize] = &[0];

    fn finding(action: Action, ground: Ground, indexes: &[usize]) -> Finding {
        Finding {
            step: "step".to_owned(),
            action,
            ground,
            reason: action.name().to_owned(),
            fields: format!("X: {}\r\n", action.name()),
            scope: Scope::Only(indexes.iter().copied().collect()),
        }
    }

    #[test]
    fn two_recipients_with_one_answer() {
        for (specs, expected) in [
            (vec![], "inbox inbox"),
            (vec![(Pass, Spam, BOTH), (Junk, Rule, FIRST)], "junk inbox"),
            (vec![(Refuse, Spam, BOTH)], "refused refused"),
            (vec![(Refuse, Rule, FIRST)], "junk inbox"),
            (vec![(Refuse, Spam, BOTH), (Allow, Rule, FIRST)], "inbox junk"),
            (vec![(Refuse, Virus, BOTH), (Allow, Rule, BOTH)], "refused refused"),
            (vec![(Defer, Spam, BOTH), (Allow, Rule, BOTH)], "inbox inbox"),
            (vec![(Defer, Virus, FIRST), (Allow, Rule, BOTH)], "deferred deferred"),
            (vec![(Refuse, Spam, BOTH), (Defer, Virus, BOTH)], "refused refused"),
            // Delivering to Junk would store the message without a virus scan.
            (vec![(Refuse, Spam, FIRST), (Defer, Virus, FIRST)], "deferred deferred"),
        ] {
            let findings = Vec::from_iter(specs.iter().map(|one| finding(one.0, one.1, one.2)));
            let dispositions = Vec::from_iter(
                verdicts(&findings, 0..2)
                    .iter()
                    .map(|verdict| verdict.disposition.name()),
            );
            assert_eq!(dispositions.join(" "), expected, "{specs:?}");
        }
    }

    #[test]
    fn recipient_gets_only_its_own_findings_up_to_the_size_limit() {
        let mut large = finding(Pass, Spam, BOTH);
        large.fields = "x".repeat(FIELDS_BYTES_MAX + 1);
        let both = verdicts(&[large, finding(Refuse, Rule, FIRST)], 0..2);
        assert_eq!(
            both[0].fields,
            "X-Spam-Flag: YES\r\nX-Holdfast-Verdict: junk; step: refuse\r\nX: refuse\r\n"
        );
        assert_eq!(both[0].summary, "junk; step: refuse; step: pass");
        assert_eq!((&*both[1].fields, &*both[1].summary), ("", "inbox; step: pass"));
    }
}
