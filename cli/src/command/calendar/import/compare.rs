//! Compares the files of an import with the account afterwards (DESIGN D43). It takes from the plan only what the report claims.

use std::collections::HashSet;

use admin_api::StoredItem;

use super::plan::{Candidate, Decision, Verdict, uid_of};

/// Turns each verdict that `items` do not confirm into a failure. A stored entry has to be there byte for byte.
pub(super) fn check(candidates: &[Candidate<'_>], decisions: &mut [Decision], items: &[StoredItem]) {
    let uids = HashSet::<String>::from_iter(items.iter().filter_map(uid_of));
    let texts = HashSet::<&str>::from_iter(items.iter().map(|item| item.text.as_str()));
    for (candidate, decision) in candidates.iter().zip(decisions) {
        let is_there = match decision.verdict {
            Verdict::Created | Verdict::Updated => texts.contains(candidate.object.text.as_str()),
            Verdict::Skipped | Verdict::Kept => uids.contains(candidate.uid()),
            Verdict::Deleted | Verdict::Failed(_) => continue,
        };
        if !is_there {
            let reason = "the account does not have it after the import; repeat the command";
            decision.verdict = Verdict::Failed(reason.to_owned());
        }
    }
}
