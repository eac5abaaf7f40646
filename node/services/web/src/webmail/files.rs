//! Finds and reads the files that `make webmail` builds.
//!
//! They are read for each request, so a node serves them as soon as they are installed.

use std::path::{Path, PathBuf};

use tokio::fs;

/// Relative to the program: where a build and an installation have the files.
const DEFAULT_DIRECTORIES: [&str; 2] = ["webmail", "../share/holdfast/webmail"];
/// The compressed copies of an asset, best first: their content coding, and the end of their name.
const ENCODINGS: [(&str, &str); 2] = [("br", ".br"), ("gzip", ".gz")];

pub(super) struct Files {
    /// The first one that has a file is used.
    directories: Vec<PathBuf>,
}

pub(super) struct Asset {
    pub(super) media_type: &'static str,
    pub(super) encoding: Option<&'static str>,
    pub(super) bytes: Vec<u8>,
}

impl Files {
    pub(super) fn new(directory: Option<&Path>) -> Self {
        let near_program = || {
            let program = std::env::current_exe().unwrap_or_default();
            DEFAULT_DIRECTORIES.map(|name| program.with_file_name(name)).into()
        };
        let directories = directory.map_or_else(near_program, |directory| vec![directory.to_owned()]);
        Self { directories }
    }

    pub(super) async fn index(&self) -> Option<String> {
        String::from_utf8(self.read("index.html").await?).ok()
    }

    /// `accepted` is the header `Accept-Encoding`.
    pub(super) async fn asset(&self, name: &str, accepted: &str) -> Option<Asset> {
        let media_type = media_type(name)?;
        let compressed = ENCODINGS.into_iter().filter(|(coding, _)| accepts(accepted, coding));
        let candidates = Vec::from_iter(compressed.map(|(coding, suffix)| (Some(coding), suffix)));
        for (encoding, suffix) in candidates.into_iter().chain([(None, "")]) {
            if let Some(bytes) = self.read(&format!("assets/{name}{suffix}")).await {
                return Some(Asset {
                    media_type,
                    encoding,
                    bytes,
                });
            }
        }
        None
    }

    async fn read(&self, name: &str) -> Option<Vec<u8>> {
        for directory in &self.directories {
            if let Ok(bytes) = fs::read(directory.join(name)).await {
                return Some(bytes);
            }
        }
        None
    }
}

/// `None` unless `name` is a plain file name, so that no request leads out of the directory.
fn media_type(name: &str) -> Option<&'static str> {
    let (stem, extension) = name.split_once('.')?;
    let is_plain = stem.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    match extension {
        _ if !is_plain => None,
        "js" => Some("text/javascript; charset=utf-8"),
        "css" => Some("text/css; charset=utf-8"),
        "svg" => Some("image/svg+xml"),
        _ => None,
    }
}

/// RFC 9110 12.5.3, without the wildcard.
fn accepts(accepted: &str, coding: &str) -> bool {
    accepted.split(',').any(|item| {
        let (name, weight) = item.split_once(';').unwrap_or((item, ""));
        let weight = weight.trim().strip_prefix("q=").and_then(|text| text.parse().ok());
        name.trim().eq_ignore_ascii_case(coding) && weight != Some(0.0_f32)
    })
}
