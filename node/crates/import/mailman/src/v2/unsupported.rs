//! What Mailman 2.1 has and Holdfast lacks.

use super::by_member;
use crate::draft::{Draft, Unsupported};
use crate::footer;

pub(super) const SETTINGS: &[Unsupported] = &[
    (
        "check: posts are no longer filtered by their header",
        &[("header_filter_rules", "")],
    ),
    (
        "check: posts are no longer moderated for this reason",
        &[
            ("news_moderation", "0"),
            ("member_verbosity_threshold", "0"),
            ("dmarc_moderation_addresses", ""),
        ],
    ),
    (
        "check: members get all posts",
        &[("topics_enabled", "0"), ("regular_exclude_lists", "")],
    ),
    (
        "check: notices now go to the members, which are lists",
        &[("umbrella_list", "0")],
    ),
    (
        "members of these lists no longer get the posts",
        &[("regular_include_lists", "")],
    ),
    ("a moderator approves each request", &[("subscribe_auto_approval", "")]),
    ("members leave without approval", &[("unsubscribe_policy", "0")]),
    ("attachments stay in the posts", &[("scrub_nondigest", "0")]),
    (
        "there are no automatic replies",
        &[
            ("autorespond_postings", "0"),
            ("autorespond_admin", "0"),
            ("autorespond_requests", "0"),
        ],
    ),
    (
        "digests have one form, and are sent once a day to those who ask",
        &[
            ("nondigestable", "1"),
            ("digest_is_default", "0"),
            ("mime_is_default_digest", "0"),
            ("digest_size_threshhold", "30"),
            ("digest_header", ""),
            ("digest_volume_frequency", "1"),
        ],
    ),
    (
        "Holdfast's own notices are sent",
        &[
            ("send_welcome_msg", "1"),
            ("send_goodbye_msg", "1"),
            ("goodbye_msg", ""),
            ("member_moderation_notice", ""),
            ("nonmember_rejection_notice", ""),
            ("forward_auto_discards", "1"),
            ("bounce_unrecognized_goes_to_list_owner", "1"),
        ],
    ),
    (
        "there is no such setting",
        &[
            ("msg_header", ""),
            ("personalize", "0"),
            ("private_roster", "1"),
            ("obscure_addresses", "1"),
            ("include_list_post_header", "1"),
            ("include_sender_header", "1"),
            ("new_member_options", "256"),
            ("drop_cc", "0"),
            ("equivalent_domains", ""),
            ("archive_volume_frequency", "1"),
            ("bounce_info_stale_after", "604800"),
            ("bounce_you_are_disabled_warnings_interval", "604800"),
        ],
    ),
];

/// The bits of `user_options` without a counterpart.
const OPTIONS: [(u64, &str); 3] = [
    (2, "members who do not want their own posts"),
    (4, "members who want a receipt for their posts"),
    (16, "members who are hidden from other members"),
];

/// The rules that each new list has in `bounce_matching_headers`.
const DEFAULT_HEADER_RULES: [&str; 4] = [
    "to: friend@public.com",
    "message-id: relay.comanche.denmark.eu",
    "from: list@listme.com",
    "from: .*@uplinkpro.com",
];

/// Reports what a comparison with a default does not find.
pub(super) fn report_others(draft: &mut Draft<'_>) {
    for rule in draft.text("bounce_matching_headers").lines().map(str::trim) {
        if !rule.is_empty() && !rule.starts_with('#') && !DEFAULT_HEADER_RULES.contains(&rule) {
            draft.report(
                "bounce_matching_headers",
                rule,
                "check: posts are no longer held for this header",
            );
        }
    }
    if !footer::is_default(draft.text("digest_footer")) {
        draft.report_setting("digest_footer", "digests have no footer of their own");
    }
    for name in ["password", "mod_password", "post_password"] {
        if !draft.text(name).is_empty() {
            draft.report(
                name,
                "(not shown)",
                "lists have no passwords, and an Approved field has no effect",
            );
        }
    }
    for (bit, name) in OPTIONS {
        let count = by_member(draft, "user_options")
            .filter(|bits| bits.as_u64().unwrap_or(0) & bit != 0)
            .count();
        draft.report_count(name, count, "there is no such option");
    }
    let language = draft.text("preferred_language");
    let count = by_member(draft, "language").filter(|own| **own != language).count();
    draft.report_count("members with a language of their own", count, "there is no such option");
    draft.report_count(
        "passwords",
        by_member(draft, "passwords").count(),
        "members need no password for a list",
    );
    draft.report_count(
        "bounce_info",
        by_member(draft, "bounce_info").count(),
        "the count of bounces starts again at zero",
    );
}
