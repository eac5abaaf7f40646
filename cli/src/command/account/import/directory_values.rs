//! Decodes the cells that the tools of Active Directory and Microsoft 365 write.

use ldap_tree::Dn;

/// What PowerShell's `Export-Csv` writes for an attribute with several values, unless they were joined.
const UNJOINED_VALUES: [&str; 4] = [
    "Microsoft.ActiveDirectory.Management.ADPropertyValueCollection",
    "System.Object[]",
    "System.String[]",
    "System.Collections.",
];

pub(super) fn is_unjoined(cell: &str) -> bool {
    UNJOINED_VALUES.iter().any(|name| cell.starts_with(name))
}

/// The mail addresses in a list such as `SMTP:a@x+smtp:b@x`, each with whether it is the primary one. Programs join them by `+`, `;`,
/// `,` or a blank, and may add brackets and quotes.
pub(super) fn proxy_addresses(cell: &str) -> Vec<(&str, bool)> {
    let mut values = Vec::new();
    for mut rest in cell.split([';', ',', ' ', '"', '[', ']', '{', '}']) {
        // A `+` after the domain ends a value, and one before it is part of the address.
        while let Some(end) = rest.find('@').and_then(|at| Some(at + rest[at..].find('+')?)) {
            values.push(&rest[..end]);
            rest = &rest[end + 1..];
        }
        values.push(rest);
    }
    let addresses = values
        .into_iter()
        .filter(|value| value.contains('@'))
        .filter_map(|value| {
            let (before, address) = value.rsplit_once(':').unwrap_or(("smtp", value));
            let prefix = before.rsplit('+').next()?;
            prefix
                .eq_ignore_ascii_case("smtp")
                .then_some((address, prefix == "SMTP"))
        });
    addresses.collect()
}

/// `csvde` writes a value that is not ASCII as `X'c3a4'`.
pub(super) fn csvde_bytes(cell: &str) -> Option<Vec<u8>> {
    let digits = cell.strip_prefix("X'")?.strip_suffix('\'')?;
    hex::decode(digits).ok()
}

pub(super) fn csvde_text(cell: &str) -> String {
    let decoded = csvde_bytes(cell).and_then(|bytes| String::from_utf8(bytes).ok());
    decoded.unwrap_or_else(|| cell.to_owned())
}

/// The name of a group that is given by its name or its DN. A comma would separate two teams.
pub(super) fn group_name(group: String) -> String {
    let dn = Dn::parse(&group).ok();
    dn.as_ref()
        .and_then(Dn::first)
        .map_or(group, |(_, name)| name.replace(',', ""))
}
