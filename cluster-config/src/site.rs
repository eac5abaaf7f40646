//! The table `[site]`: the name, contact and logo that the web pages show.

use std::fs::File;
use std::io::{self, Read};
use std::path::PathBuf;

use crate::error::Problem;
use crate::limits::LOGO_BYTES_MAX;

/// How the site presents itself to its users.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SiteConfig {
    /// The name of the organisation.
    pub name: Option<String>,
    /// Whom to ask for help, as free text.
    pub contact: Option<String>,
    /// An image file.
    pub logo: Option<PathBuf>,
}

/// The contents of a logo file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Logo {
    /// The media type, such as `image/png`.
    pub media_type: &'static str,
    /// The image.
    pub bytes: Vec<u8>,
}

impl SiteConfig {
    /// Reads the logo, if the site has one. Blocks.
    ///
    /// # Errors
    /// When the file cannot be read, is too large, or is not an image that browsers show.
    pub fn read_logo(&self) -> io::Result<Option<Logo>> {
        let Some(path) = &self.logo else { return Ok(None) };
        let error = |cause: String| io::Error::other(format!("read {}: {cause}", path.display()));
        let mut bytes = Vec::new();
        File::open(path)
            .and_then(|file| file.take(LOGO_BYTES_MAX as u64 + 1).read_to_end(&mut bytes))
            .map_err(|cause| error(cause.to_string()))?;
        if bytes.len() > LOGO_BYTES_MAX {
            return Err(error(format!("it is larger than {} MiB", LOGO_BYTES_MAX >> 20)));
        }
        let media_type =
            media_type(&bytes).ok_or_else(|| error("it is not a PNG, JPEG, GIF, WebP or SVG image".into()))?;
        Ok(Some(Logo { media_type, bytes }))
    }

    pub(crate) fn file_problem(&self) -> Option<Problem> {
        self.read_logo().err().map(|error| Problem {
            line: None,
            key: "site: logo".to_owned(),
            description: error.to_string(),
            advice: "put the image at that path on every node".to_owned(),
        })
    }
}

/// Detects an image format from the content, because file names are often wrong.
fn media_type(bytes: &[u8]) -> Option<&'static str> {
    match bytes {
        [0x89, b'P', b'N', b'G', ..] => Some("image/png"),
        [0xff, 0xd8, 0xff, ..] => Some("image/jpeg"),
        [b'G', b'I', b'F', b'8', ..] => Some("image/gif"),
        [b'R', b'I', b'F', b'F', _, _, _, _, b'W', b'E', b'B', b'P', ..] => Some("image/webp"),
        _ => bytes
            .windows(4)
            .any(|window| window == b"<svg")
            .then_some("image/svg+xml"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn logo_is_recognized_by_its_content() {
        let dir = tempfile::tempdir().unwrap();
        let site = SiteConfig {
            logo: Some(dir.path().join("logo.png")),
            ..SiteConfig::default()
        };
        let read = |content: &[u8]| {
            std::fs::write(dir.path().join("logo.png"), content).unwrap();
            let logo = site.read_logo().map_err(|error| error.to_string());
            logo.map(|logo| logo.unwrap().media_type)
        };
        assert_eq!(read(b"\x89PNG\r\n"), Ok("image/png"));
        assert_eq!(read(b"\xff\xd8\xff\xe0"), Ok("image/jpeg"));
        assert_eq!(read(b"<?xml version='1.0'?>\n<svg/>"), Ok("image/svg+xml"));
        assert!(read(b"%PDF-1.7").unwrap_err().contains("not a PNG"));
        assert!(read(&vec![0; LOGO_BYTES_MAX + 1]).unwrap_err().contains("larger than"));
    }
}
