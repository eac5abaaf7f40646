//! Translates the `config` resource of a list. The defaults are those of Mailman's `styles/base.py`.

use serde_json::Value;

use super::field;
use crate::List;
use crate::draft::{Action, Draft, Posting, Unsupported, strings};
use crate::text::{lines, one_line};

const UNSUPPORTED: &[Unsupported] = &[
    (
        "check: posts are no longer moderated for this reason",
        &[("newsgroup_moderation", "none"), ("dmarc_addresses", "")],
    ),
    (
        "check: the steps of this pipeline no longer run",
        &[("posting_pipeline", "default-posting-pipeline")],
    ),
    (
        "members leave without approval",
        &[("unsubscription_policy", "confirm")],
    ),
    (
        "there are no automatic replies",
        &[
            ("autorespond_owner", "none"),
            ("autorespond_postings", "none"),
            ("autorespond_requests", "none"),
        ],
    ),
    (
        "digests are sent once a day",
        &[("digest_size_threshold", "30"), ("digest_volume_frequency", "monthly")],
    ),
    (
        "Holdfast's own notices are sent",
        &[
            ("send_welcome_message", "1"),
            ("send_goodbye_message", "1"),
            ("forward_unrecognized_bounces_to", "administrators"),
        ],
    ),
    (
        "there is no such setting",
        &[
            ("personalize", "none"),
            ("member_roster_visibility", "moderators"),
            ("allow_list_posts", "1"),
            ("archive_rendering_mode", "text"),
            ("bounce_info_stale_after", "7d"),
            ("bounce_you_are_disabled_warnings_interval", "7d"),
        ],
    ),
];

/// A moderation action, if one is set. An unknown one holds.
pub(super) fn action(value: &Value) -> Option<Action> {
    Some(match value.as_str()? {
        "accept" | "defer" => Action::Accept,
        "reject" => Action::Reject,
        "discard" => Action::Discard,
        _ => Action::Hold,
    })
}

pub(super) fn posting(config: &Value, members: Action, nonmembers: &[Value], bans: &[Value]) -> Posting {
    let settings = [
        ("accept_these_nonmembers", Action::Accept),
        ("hold_these_nonmembers", Action::Hold),
        ("reject_these_nonmembers", Action::Reject),
        ("discard_these_nonmembers", Action::Discard),
    ];
    let patterns = |(name, action)| strings(&config[name]).map(move |pattern| (name, action, pattern.to_owned()));
    let own = |entry: &Value| {
        Some((
            "nonmembers",
            action(&entry["moderation_action"])?,
            field(entry, "email").to_owned(),
        ))
    };
    Posting {
        nonmembers: action(&config["default_nonmember_action"]).unwrap_or(Action::Hold),
        moderated: members,
        are_new_members_moderated: members != Action::Accept,
        senders: settings
            .into_iter()
            .flat_map(patterns)
            .chain(nonmembers.iter().filter_map(own))
            .collect(),
        bans: bans.iter().map(|ban| field(ban, "email").to_owned()).collect(),
    }
}

pub(super) fn finish(mut draft: Draft<'_>) -> List {
    draft.set("description", one_line(draft.text("description")));
    draft.set("info", lines(draft.text("info")));
    draft.set_subject_prefix(draft.text("subject_prefix"));
    draft.set_reply_to(match draft.text("reply_goes_to_list") {
        "point_to_list" => 1,
        "explicit_header" | "explicit_header_only" => 2,
        _ => 0,
    });
    let policy = draft.text("subscription_policy");
    if policy == "moderate" {
        draft.report_setting(
            "subscription_policy",
            "people confirm their address before a moderator approves",
        );
    }
    draft.set(
        "join",
        if matches!(policy, "open" | "confirm") {
            policy
        } else {
            "approve"
        },
    );
    let archive = match draft.text("archive_policy") {
        "public" => "public",
        "never" => "off",
        _ => "members",
    };
    draft.set("archive", archive);
    let mitigation = draft.text("dmarc_mitigate_action");
    let is_always =
        draft.is_on("dmarc_mitigate_unconditionally") && matches!(mitigation, "munge_from" | "wrap_message");
    draft.set("rewrite-from", if is_always { "always" } else { "needed" });
    if matches!(mitigation, "wrap_message" | "reject" | "discard") {
        draft.report_setting(
            "dmarc_mitigate_action",
            "From is rewritten; posts are not wrapped or refused for DMARC",
        );
    }
    if !draft.text("moderator_password").is_empty() {
        draft.report(
            "moderator_password",
            "(not shown)",
            "lists have no passwords, and an Approved field has no effect",
        );
    }
    draft.set_delivery("digests_enabled", "process_bounces");
    draft.finish(UNSUPPORTED)
}
