//! Finds and reads the files that `make webmail` builds.
//!
//! They are read for each request, so a node serves them as soon as they are installed.

use std::path::{Path, PathBuf};

use tokio::fs;

/// Relative to the program: where a build and an installation have the files.
const DEFAULT_DIRECTORIES: [&str; 2] = ["webmail", "../share/holdfast/webmail"];
/// The compressed copies of an asset, best first: their content coding, and the end of their name.
const ENCODINGS: [(&str, &str); 2] = [("br", ".br"), ("gzip", ".gz")];
/// The media type of scripts.
pub(super) const JAVASCRIPT: &str = "text/javascript; charset=utf-8";

/// The name of the service worker. Like those of the icons, it is the same beside `index.html` and in the URL.
pub(super) const SERVICE_WORKER: &str = "service-worker.js";
pub(super) const ICONS: [Icon; 3] = [
    Icon {
        name: "icon-192.png",
        sizes: "192x192",
        purpose: "any",
    },
    Icon {
        name: "icon-512.png",
        sizes: "512x512",
        purpose: "any",
    },
    Icon {
        name: "icon-maskable-512.png",
        sizes: "512x512",
        purpose: "maskable",
    },
];

/// An icon of the installed app, as the manifest describes it.
pub(super) struct Icon {
    pub(super) name: &'static str,
    pub(super) sizes: &'static str,
    pub(super) purpose: &'static str,
}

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

    /// The first file that is missing or unreadable: of the service worker, the icons, and the assets that `index` names.
    pub(super) async fn first_missing(&self, index: &str) -> Option<String> {
        let mut names = Vec::from_iter(ICONS.map(|icon| icon.name.to_owned()));
        names.push(SERVICE_WORKER.to_owned());
        for attribute in index.split('"') {
            let asset = attribute.strip_prefix("/assets/");
            if let Some(name) = asset.filter(|name| media_type(name).is_some()) {
                names.push(format!("assets/{name}"));
            }
        }
        for name in names {
            if !self.can_open(&name).await {
                return Some(name);
            }
        }
        None
    }

    async fn can_open(&self, name: &str) -> bool {
        for directory in &self.directories {
            if fs::File::open(directory.join(name)).await.is_ok() {
                return true;
            }
        }
        false
    }

    /// `name` must not come from a request.
    pub(super) async fn read(&self, name: &str) -> Option<Vec<u8>> {
        for directory in &self.directories {
            if let Ok(bytes) = fs::read(directory.join(name)).await {
                return Some(bytes);
            }
        }
        None
    }
}

/// `None` unless `name` consists of plain words between single dots and slashes, so that no request leads out of the directory.
pub(super) fn media_type(name: &str) -> Option<&'static str> {
    let is_plain_byte = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-' || byte == b'_';
    let is_plain = |word: &str| !word.is_empty() && word.bytes().all(is_plain_byte);
    let (stem, extension) = name.rsplit_once('.')?;
    match extension {
        _ if !stem.split(['/', '.']).all(is_plain) => None,
        "js" | "mjs" => Some(JAVASCRIPT),
        "css" => Some("text/css; charset=utf-8"),
        "json" => Some("application/json"),
        "svg" => Some("image/svg+xml"),
        "png" => Some("image/png"),
        "wasm" => Some("application/wasm"),
        "ttf" => Some("font/ttf"),
        "icc" => Some("application/vnd.iccprofile"),
        // The character maps and the Type 1 fonts of the PDF viewer have no registered type.
        "bcmap" | "pfb" => Some("application/octet-stream"),
        _ => None,
    }
}

/// RFC 9110 12.5.3, without the wildcard.
pub(super) fn accepts(accepted: &str, coding: &str) -> bool {
    accepted.split(',').any(|item| {
        let (name, weight) = item.split_once(';').unwrap_or((item, ""));
        let weight = weight.trim().strip_prefix("q=").and_then(|text| text.parse().ok());
        name.trim().eq_ignore_ascii_case(coding) && weight != Some(0.0_f32)
    })
}
