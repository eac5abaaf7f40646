//! The files that mail servers and clients keep beside the mail: indexes, locks and lists. They are neither folders nor worth a report.

const NAMES: &[&str] = &[
    ".DS_Store",
    ".imap",
    ".keep",
    ".mailboxlist",
    ".mbsyncstate",
    ".subscriptions",
    ".uidvalidity",
    "Info.plist",
    "filterlog.html",
    "junklog.html",
    "maildirfolder",
    "maildirsize",
    "msgFilterRules.dat",
    "popstate.dat",
    "subscriptions",
    "table_of_contents",
];
const PREFIXES: &[&str] = &[".mix", "courierimap", "courierpop3", "cyrus.", "dovecot-", "dovecot."];
const SUFFIXES: &[&str] = &[".lock", ".mozmsgs", ".msf"];

/// Whether a file of this name is a helper file, provided that it does not contain mail.
pub(crate) fn is_helper(name: &str) -> bool {
    NAMES.contains(&name)
        || PREFIXES.iter().any(|prefix| name.starts_with(prefix))
        || SUFFIXES.iter().any(|suffix| name.ends_with(suffix))
}

/// Whether a directory of this name holds only helper files.
pub(super) fn is_helper_directory(name: &str) -> bool {
    [".imap", "courierimapkeywords", "courierimaphieracl"].contains(&name) || name.ends_with(".mozmsgs")
}
