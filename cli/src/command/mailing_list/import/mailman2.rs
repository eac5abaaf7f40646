//! Finds the lists and archives in the directory of Mailman 2.

use std::fs::{self, File};
use std::io::Read;
use std::path::Path;

use anyhow::{Context, ensure};
use mailman::limits::PICKLE_BYTES_MAX;

use super::plan::OldList;
use crate::command::note;

/// The list that Mailman needs for its own notices.
const SITE_LIST: &str = "mailman";

/// The names of the lists to import: those that are `wanted`, or else all.
pub(super) fn names(var_dir: &Path, wanted: &[String]) -> anyhow::Result<Vec<String>> {
    let dir = var_dir.join("lists");
    let context = || {
        format!(
            "read {}; --mailman2 takes the directory that has lists and archives, such as /var/lib/mailman",
            dir.display()
        )
    };
    let mut all = Vec::new();
    for entry in fs::read_dir(&dir).with_context(context)? {
        let entry = entry.with_context(context)?;
        // A list that cannot be read is reported later, and not left out.
        if entry.path().is_dir() && !matches!(entry.path().join("config.pck").try_exists(), Ok(false)) {
            all.push(entry.file_name().to_string_lossy().into_owned());
        }
    }
    if !wanted.is_empty() {
        let known = |text: &String| {
            let name = text.split_once('@').map_or(text.as_str(), |(name, _)| name);
            let found = all.iter().find(|known| known.eq_ignore_ascii_case(name)).cloned();
            found.with_context(|| format!("{} has no list {text:?}", dir.display()))
        };
        return wanted.iter().map(known).collect();
    }
    if let Some(index) = all.iter().position(|name| name == SITE_LIST) {
        all.remove(index);
        note("the list mailman is left out, because it is Mailman's own; name it to import it");
    }
    ensure!(!all.is_empty(), "{} has no lists", dir.display());
    all.sort();
    Ok(all)
}

pub(super) fn read(var_dir: &Path, name: &str) -> anyhow::Result<OldList> {
    let dir = var_dir.join("lists").join(name);
    let mut list = read_pickle(&dir.join("config.pck"), |bytes| mailman::v2::read_config(name, bytes))?;
    let requests = dir.join("request.pck");
    if requests.exists() {
        match read_pickle(&requests, mailman::v2::read_requests) {
            Ok(waiting) => list.dropped.extend(waiting),
            Err(error) => list.dropped.push(mailman::Dropped {
                setting: "held posts and requests".to_owned(),
                value: "unknown".to_owned(),
                remark: format!("{error:#}"),
            }),
        }
    }
    let private = var_dir.join("archives/private");
    let (mbox, pages) = (private.join(format!("{name}.mbox/{name}.mbox")), private.join(name));
    // Usually only Mailman's user may enter this directory. That must not look like a list without posts.
    let has_mbox = mbox.try_exists().with_context(|| format!("read {}", mbox.display()))?;
    Ok(OldList {
        list,
        archives: Vec::from_iter(has_mbox.then_some(mbox)),
        pages: pages.is_dir().then_some(pages),
    })
}

fn read_pickle<T>(path: &Path, parse: impl Fn(&[u8]) -> Result<T, mailman::Error>) -> anyhow::Result<T> {
    let (mut bytes, context) = (Vec::new(), || format!("read {}", path.display()));
    let mut file = File::open(path)
        .with_context(context)?
        .take(PICKLE_BYTES_MAX as u64 + 1);
    file.read_to_end(&mut bytes).with_context(context)?;
    parse(&bytes).with_context(context)
}
