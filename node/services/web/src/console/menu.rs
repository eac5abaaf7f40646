//! The entries of the sidebar. Each shows only to people who may make the call behind its page.

use admin_api::mailing_lists::ListLists;
use admin_api::{
    Call, CallInfo, FindQueued, GetBackup, GetNode, GetPolicy, GetRecordedCapacity, ListDomains, ListEvents,
    ListIncomingReports, ListRoles, ListTeams, Privileges, SearchAddresses, Trace,
};

pub(super) struct Entry {
    /// The heading above it, if it is the first of its group.
    pub(super) group: &'static str,
    pub(super) title: &'static str,
    pub(super) path: &'static str,
    /// An SVG path in a square of 24 units.
    pub(super) icon: &'static str,
    pub(super) is_current: bool,
}

/// Title, path, the call that it needs, and icon.
type Item = (&'static str, &'static str, Option<CallInfo>, &'static str);

const PERSON: &str = "M8 8a4 4 0 1 0 8 0a4 4 0 1 0-8 0M4 21c0-8 16-8 16 0";

const GROUPS: &[(&str, &[Item])] = &[
    (
        "",
        &[(
            "Overview",
            "/",
            None,
            "M4 4h6v8H4zM14 4h6v4h-6zM14 12h6v8h-6zM4 16h6v4H4z",
        )],
    ),
    (
        "People and addresses",
        &[
            ("Accounts", "/accounts", Some(SearchAddresses::INFO), PERSON),
            (
                "Shared mailboxes",
                "/shared",
                Some(super::shared::LISTING),
                "M3 13l3-8h12l3 8v6H3zM3 13h5l1.5 3h5l1.5-3h5",
            ),
            (
                "Teams",
                "/teams",
                Some(ListTeams::INFO),
                "M5 8a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0M2 20c0-7 13-7 13 0M16 4.5c4 1 4 6 0 7M18 15c3 1 4 3 4 5",
            ),
            (
                "Aliases",
                "/aliases",
                Some(SearchAddresses::INFO),
                "M4 19v-4c0-4 2-6 6-6h10M15 4l5 5-5 5",
            ),
            (
                "Mailing lists",
                "/lists",
                Some(ListLists::INFO),
                "M9 6h12M9 12h12M9 18h12M3 6h2M3 12h2M3 18h2",
            ),
            (
                "Domains",
                "/domains",
                Some(ListDomains::INFO),
                "M3 12a9 9 0 1 0 18 0a9 9 0 1 0-18 0h18M12 3c5 5 5 13 0 18c-5-5-5-13 0-18",
            ),
            (
                "Policy",
                "/policy",
                Some(GetPolicy::INFO),
                "M3 7h18M3 17h18M8 4v6M16 14v6",
            ),
        ],
    ),
    (
        "Mail",
        &[
            (
                "Trace",
                "/trace",
                Some(Trace::INFO),
                "M4 10.5a6.5 6.5 0 1 0 13 0a6.5 6.5 0 1 0-13 0M15.5 15.5L21 21",
            ),
            (
                "Queue",
                "/queue",
                Some(FindQueued::INFO),
                "M3 12a9 9 0 1 0 18 0a9 9 0 1 0-18 0M12 7v5l4 2",
            ),
            (
                "Spam rules",
                "/rules",
                Some(super::spam_rules::LISTING),
                "M3 5h18l-7 8v6l-4 2v-8z",
            ),
            (
                "Reports",
                "/reports",
                Some(ListIncomingReports::INFO),
                "M5 3h14v18H5zM9 17v-3M12 17v-7M15 17v-5",
            ),
        ],
    ),
    (
        "Cluster",
        &[
            (
                "Nodes and shelves",
                "/nodes",
                Some(GetNode::INFO),
                "M3 4h18v6H3zM3 14h18v6H3zM7 7h1M7 17h1",
            ),
            (
                "Groups",
                "/groups",
                Some(GetNode::INFO),
                "M12 3l9 5-9 5-9-5zM3 12l9 5 9-5M3 16l9 5 9-5",
            ),
            ("Events", "/events", Some(ListEvents::INFO), "M3 12h4l3-8 4 16 3-8h4"),
            (
                "Capacity",
                "/space",
                Some(GetRecordedCapacity::INFO),
                "M4 4v16h17M9 16v-4M14 16V7M19 16v-7",
            ),
            (
                "Backup",
                "/backup",
                Some(GetBackup::INFO),
                "M3 4h18v5H3zM5 9v11h14V9M10 13h4",
            ),
        ],
    ),
    (
        "Access",
        &[
            (
                "Cases",
                "/cases",
                Some(super::cases::LISTING),
                "M3 8h18v12H3zM9 8V5h6v3M3 13h18",
            ),
            (
                "Audit log",
                "/audit",
                Some(super::audit::LISTING),
                "M5 3h9l5 5v13H5zM9 12h6M9 16h6",
            ),
            (
                "Holds",
                "/holds",
                Some(super::holds::LISTING),
                "M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4",
            ),
            (
                "Roles",
                "/roles",
                Some(ListRoles::INFO),
                "M12 3l8 3v6c0 5-4 8-8 9c-4-1-8-4-8-9V6z",
            ),
            (
                "API tokens",
                "/tokens",
                Some(super::tokens::LISTING),
                "M3 16a5 5 0 1 0 10 0a5 5 0 1 0-10 0M11.5 12.5L21 3M17 7l3 3",
            ),
        ],
    ),
    ("You", &[("Your account", "/account", None, PERSON)]),
];

/// `location` is the path of the current page, and may have a query.
pub(super) fn entries(privileges: &Privileges, location: &str) -> Vec<Entry> {
    let first_segment = location.split(['/', '?']).nth(1).unwrap_or_default();
    let mut entries = Vec::new();
    for (group, items) in GROUPS {
        let open = items
            .iter()
            .filter(|(_, _, call, _)| call.is_none_or(|call| call.is_open_to(privileges)));
        entries.extend(open.enumerate().map(|(index, &(title, path, _, icon))| Entry {
            group: if index == 0 { group } else { "" },
            title,
            path,
            icon,
            is_current: path[1..] == *first_segment,
        }));
    }
    entries
}
