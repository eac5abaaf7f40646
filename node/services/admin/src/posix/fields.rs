//! Checks the POSIX attributes and SSH keys that an administrator sends, and compares them with what is stored.

use admin_api::{AccountDetails, PosixDetails, PosixFields, PosixNumber};
use cluster_directory::text::{passwd_field, passwd_path};
use cluster_directory::{NumberChange, PosixAccount, PosixChange, SshKey};
use user_files::ssh_key::PublicKey;

use crate::failure::ApiError;

pub(crate) fn details(posix: &PosixAccount) -> PosixDetails {
    PosixDetails {
        uid_number: posix.uid_number,
        gid_number: posix.gid_number,
        home: posix.home.clone(),
        shell: posix.shell.clone(),
        gecos: posix.gecos.clone(),
    }
}

pub(crate) fn number_change(number: PosixNumber) -> NumberChange {
    match number {
        PosixNumber::Given(number) => NumberChange::Set(number),
        PosixNumber::Reused(number) => NumberChange::Reuse(number),
        PosixNumber::Automatic => NumberChange::Assign,
        PosixNumber::Removed => NumberChange::Remove,
    }
}

/// The change that leads to `wanted`, if anything differs. Adds what differs to `names`.
pub fn changed_fields(
    current: &AccountDetails,
    wanted: &PosixFields,
    is_renamed: bool,
    names: &mut Vec<String>,
) -> Result<Option<Box<PosixChange>>, ApiError> {
    let stored = current.posix.as_ref();
    let mut change = PosixChange {
        uid_number: wanted.uid_number.map(number_change),
        gid_number: wanted.gid_number,
        home: wanted
            .home
            .as_deref()
            .map(|text| passwd_path("home", text))
            .transpose()?,
        shell: wanted
            .shell
            .as_deref()
            .map(|text| passwd_path("shell", text))
            .transpose()?,
        gecos: wanted
            .gecos
            .as_deref()
            .map(|text| passwd_field("gecos", text))
            .transpose()?,
        ..PosixChange::default()
    };
    compare_keys(&current.ssh_keys, wanted, &mut change)?;
    let is_renumbered = wanted.uid_number.is_some_and(|number| match number {
        PosixNumber::Given(number) | PosixNumber::Reused(number) => {
            stored.map(|posix| posix.uid_number) != Some(number)
        }
        PosixNumber::Automatic => stored.is_none(),
        // Even somebody without a number might get one later.
        PosixNumber::Removed => !current.is_posix_removed,
    });
    let differs = |wanted: &Option<String>, field: fn(&PosixDetails) -> &str| {
        wanted.as_deref().is_some_and(|text| text != stored.map_or("", field))
    };
    let differences = [
        ("uid number", is_renumbered),
        (
            "gid number",
            wanted.gid_number.is_some() && wanted.gid_number != stored.map(|posix| posix.gid_number),
        ),
        ("home", differs(&change.home, |posix| &posix.home)),
        ("shell", differs(&change.shell, |posix| &posix.shell)),
        ("gecos", differs(&change.gecos, |posix| &posix.gecos)),
        (
            "SSH keys",
            !change.add_keys.is_empty() || !change.remove_keys.is_empty(),
        ),
    ];
    let count = names.len();
    names.extend(
        differences
            .into_iter()
            .filter(|(_, differs)| *differs)
            .map(|(name, _)| name.to_owned()),
    );
    // The same number again must not detach it from an LDAP source. But it confirms a new uid that machines use, too.
    change.uid_number = change.uid_number.filter(|_| is_renumbered || is_renamed);
    Ok((names.len() > count || change.uid_number.is_some()).then(|| Box::new(change)))
}

fn compare_keys(lines: &[String], wanted: &PosixFields, change: &mut PosixChange) -> Result<(), ApiError> {
    let stored = Vec::from_iter(lines.iter().filter_map(|line| PublicKey::parse(line).ok()));
    let lines_of = |fingerprint: &str| {
        let same = stored.iter().filter(|key| key.fingerprint == fingerprint);
        Vec::from_iter(same.map(|key| key.line.clone()))
    };
    for fingerprint in &wanted.remove_ssh_keys {
        let lines = lines_of(fingerprint);
        if lines.is_empty() {
            return Err(ApiError::refused(format_args!(
                "the account has no SSH key {fingerprint:?}: holdfast account ssh-key list shows its keys"
            )));
        }
        change.remove_keys.extend(lines);
    }
    let mut seen = std::collections::HashSet::new();
    for line in &wanted.add_ssh_keys {
        let PublicKey { line, fingerprint, .. } = PublicKey::parse(line).map_err(ApiError::refused)?;
        let replaced = lines_of(&fingerprint);
        if seen.insert(fingerprint) && !replaced.contains(&line) {
            change.remove_keys.extend(replaced);
            change.add_keys.push(SshKey { line, is_copied: false });
        }
    }
    Ok(())
}
