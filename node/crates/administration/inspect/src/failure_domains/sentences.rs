//! Describes the effects of losing failure domains, in at most six sentences for each kind.

use std::collections::BTreeMap;

use super::{DomainKind, DomainLoss, FailureDomain, FailureDomains};
use crate::amounts::abridged;
use crate::limits::LABEL_CHARS_MAX;

/// The worst effect of a loss.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Effect {
    Harmless,
    StopsServing,
    Stops,
    LosesMail,
    LosesAll,
}

impl FailureDomains {
    /// The sentences, in lower case and without a full stop. There are none while a group has no majority.
    #[must_use]
    pub fn sentences(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        if self.has_outage {
            return sentences;
        }
        for of_kind in self.losses.chunk_by(|one, next| one.domain.kind == next.domain.kind) {
            let mut by_effect: BTreeMap<Effect, Vec<&DomainLoss>> = BTreeMap::new();
            for loss in of_kind {
                by_effect.entry(loss.effect()).or_default().push(loss);
            }
            let noun = of_kind[0].domain.kind.noun();
            let sharing = of_kind.iter().filter(|loss| !loss.shelves.is_empty());
            let sets = Vec::from_iter(sharing.map(|loss| format!("({})", abridged(&loss.shelves))));
            if !sets.is_empty() {
                sentences.push(format!(
                    "shelves share a {noun}, and fail together: {}",
                    abridged(&sets)
                ));
            }
            for (effect, losses) in by_effect {
                let names = Vec::from_iter(losses.iter().map(|loss| loss.domain.quoted_name()));
                let subject = match names.len() {
                    // The disks that are not shared are not among the losses.
                    count if count > 1 && effect == Effect::Harmless && count == sets.len() => {
                        format!("any one of these {noun}s")
                    }
                    1 => format!("{noun} {}", names[0]),
                    count if count == of_kind.len() && effect == Effect::Harmless => format!("any one {noun}"),
                    _ => format!("one {noun} of {}", abridged(&names)),
                };
                sentences.push(self.sentence(&subject, effect, &losses));
            }
        }
        sentences
    }

    fn sentence(&self, subject: &str, effect: Effect, losses: &[&DomainLoss]) -> String {
        let stopped = self.describe_groups(Vec::from_iter(losses.iter().map(|loss| loss.stops.as_slice())));
        let damage = match effect {
            Effect::Harmless => return format!("{subject} may be lost"),
            Effect::StopsServing => {
                return format!("losing {subject} stops the service, because all other nodes are storage-only");
            }
            Effect::Stops => None,
            Effect::LosesMail => {
                let groups = Vec::from_iter(losses.iter().map(|loss| loss.loses_mail.as_slice()));
                let lost = if groups.iter().all(|groups| *groups == [0]) {
                    "acknowledged changes of the directory"
                } else {
                    "acknowledged mail"
                };
                Some(format!(
                    "may lose {lost}, because a majority of the replicas would be gone"
                ))
            }
            Effect::LosesAll => {
                let groups = Vec::from_iter(losses.iter().map(|loss| loss.loses_all.as_slice()));
                let lost = self.describe_groups(groups);
                lost.map(|lost| format!("destroys {lost}, because all replicas are there"))
            }
        };
        let effects = stopped.map(|stopped| format!("stops {stopped}")).into_iter();
        let effects = Vec::from_iter(effects.chain(damage));
        format!("losing {subject} {}", effects.join(", and "))
    }

    /// Describes the worst of several lists of groups, or returns `None` if all are empty.
    fn describe_groups(&self, lists: Vec<&[u32]>) -> Option<String> {
        let counts = || {
            lists
                .iter()
                .map(|groups| groups.iter().filter(|group| **group != 0).count())
        };
        let (fewest, most) = (counts().min()?, counts().max()?);
        let accounts = match most {
            0 => None,
            _ if fewest == self.mail_groups => Some("all accounts".to_owned()),
            _ if fewest == most => Some(format!("the accounts of {most} of {} groups", self.mail_groups)),
            _ => Some(format!("the accounts of up to {most} of {} groups", self.mail_groups)),
        };
        let directory = match lists.iter().filter(|groups| groups.contains(&0)).count() {
            0 => None,
            count if count == lists.len() => Some("the directory".to_owned()),
            _ => Some("possibly the directory".to_owned()),
        };
        let parts = accounts.into_iter().chain(directory);
        parts.reduce(|accounts, directory| format!("{accounts} and {directory}"))
    }
}

impl DomainLoss {
    fn effect(&self) -> Effect {
        if !self.loses_all.is_empty() {
            Effect::LosesAll
        } else if !self.loses_mail.is_empty() {
            Effect::LosesMail
        } else if !self.stops.is_empty() {
            Effect::Stops
        } else if self.is_only_serving_site {
            Effect::StopsServing
        } else {
            Effect::Harmless
        }
    }
}

impl DomainKind {
    fn noun(self) -> &'static str {
        match self {
            Self::Site => "site",
            Self::Rack => "rack",
            Self::Enclosure => "enclosure",
            Self::FastDisk => "fast disk",
            Self::Disk => "disk",
            Self::Target => "storage server",
        }
    }
}

impl FailureDomain {
    fn quoted_name(&self) -> String {
        match &self.site {
            Some(site) => format!("{} at {}", quoted(&self.name), quoted(site)),
            None => quoted(&self.name),
        }
    }
}

/// A label may be any text, so this keeps it short and on one line.
fn quoted(label: &str) -> String {
    let mut letters = label
        .chars()
        .map(|letter| if letter.is_control() { ' ' } else { letter });
    let start = String::from_iter(letters.by_ref().take(LABEL_CHARS_MAX));
    let ellipsis = if letters.next().is_some() { "…" } else { "" };
    format!("\"{start}{ellipsis}\"")
}
