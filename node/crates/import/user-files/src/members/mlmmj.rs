//! Reads files with one member on each line. In mlmmj, the directory of such a file says what its members get.
//!
//! A concatenation keeps that only if it has the paths: as `==> PATH <==` from `head` and `tail`, or as `PATH:` from `grep`.

use cluster_config::text::trimmed;

use super::line::parse_line;
use super::{Delivery, Entry, LeftOut, Member, Role};

/// The directories of an mlmmj list that have addresses. Of an address that is in several, the first entry counts.
pub const MLMMJ_DIRECTORIES: [&str; 4] = ["subscribers.d", "digesters.d", "nomailsubs.d", "subconf"];

/// Reads the lines of the file at `path`, which may be unknown and empty.
pub(super) fn parse_lines<'a>(mut path: &'a str, text: &'a str) -> Vec<(usize, Entry)> {
    let mut entries = Vec::new();
    for (line, number) in text.lines().map(trimmed).zip(1..) {
        if let Some(next) = line.strip_prefix("==> ").and_then(|rest| rest.strip_suffix(" <==")) {
            path = next;
        } else if !line.is_empty() && !line.starts_with('#') {
            let with_path = line.split_once(':').filter(|(path, _)| kind_of(path).is_some());
            let (path, line) = with_path.unwrap_or((path, line));
            entries.push((number, parse_line(line).and_then(|member| apply_path(path, member))));
        }
    }
    entries
}

/// One of [`MLMMJ_DIRECTORIES`], or the name of the file with the owners or the moderators.
fn kind_of(path: &str) -> Option<&str> {
    let mut names = path.rsplit(['/', '\\']);
    match (names.next()?, names.next()?) {
        (file @ ("owner" | "moderators"), "control") => Some(file),
        (_, directory) => MLMMJ_DIRECTORIES.contains(&directory).then_some(directory),
    }
}

fn apply_path(path: &str, mut member: Member) -> Entry {
    match kind_of(path) {
        Some("digesters.d") => member.is_digest = true,
        Some("nomailsubs.d") => member.delivery = Delivery::Paused,
        Some("subconf") => return Err(LeftOut::NotJoined(member.address, "unconfirmed".to_owned())),
        Some("owner") => return Err(LeftOut::OnlyRole(member.address, Role::Owner)),
        Some("moderators") => return Err(LeftOut::OnlyRole(member.address, Role::Moderator)),
        _ => {}
    }
    Ok(member)
}
