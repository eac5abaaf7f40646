//! The parts of the messages of rejections that depend on their values.

use mail_model::GroupId;

use crate::record::Stage;

pub(super) fn describe_stage(stage: Option<Stage>) -> &'static str {
    match stage {
        None => "the account is not being imported or migrated",
        Some(Stage::Importing) => "the account is being imported",
        Some(Stage::OnOldServer) => "the account is migrating, and has not been switched yet",
        Some(Stage::Switching) => "the account is being switched",
        Some(Stage::Switched) => "the account is migrating, and has been switched already",
    }
}

pub(super) fn format_groups(groups: &[GroupId]) -> String {
    let noun = if groups.len() == 1 { "group" } else { "groups" };
    let groups: Vec<String> = groups.iter().map(GroupId::to_string).collect();
    format!("{noun} {}", groups.join(", "))
}

pub(super) fn groups_below_suffix(groups: &[GroupId]) -> String {
    if groups.is_empty() {
        return String::new();
    }
    format!("; and the present one is not in force yet in {}", format_groups(groups))
}
