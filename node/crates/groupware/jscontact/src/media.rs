//! Photos, logos, sounds and keys. Version 3.0 embeds them with `ENCODING=b`, and 4.0 and JSContact as `data:` URIs.

use vcard::{Property, Version};

/// A `data:` URI in base64 (RFC 2397).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DataUri<'u> {
    /// With its parameters; may be empty.
    pub media_type: &'u str,
    /// The content.
    pub base64: &'u str,
}

impl<'u> DataUri<'u> {
    /// `None` for any other URI.
    #[must_use]
    pub fn parse(uri: &'u str) -> Option<Self> {
        let (scheme, rest) = uri.split_once(':')?;
        let (head, base64) = rest.split_once(',').filter(|_| scheme.eq_ignore_ascii_case("data"))?;
        let (media_type, encoding) = head.rsplit_once(';')?;
        (encoding.eq_ignore_ascii_case("base64")).then_some(Self { media_type, base64 })
    }
}

impl std::fmt::Display for DataUri<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "data:{};base64,{}", self.media_type, self.base64)
    }
}

/// The start of common images in base64, for a card that does not name the format.
const SIGNATURES: [(&str, &str); 3] = [("/9j/", "image/jpeg"), ("iVBOR", "image/png"), ("R0lGOD", "image/gif")];

/// Whether a value of `TYPE` names the format of the content.
pub(crate) fn is_format(value: &str) -> bool {
    !["HOME", "WORK", "PREF"].iter().any(|it| it.eq_ignore_ascii_case(value))
}

/// The top-level media type that version 3.0 leaves out.
fn implied_prefix(name: &str) -> &'static str {
    match name {
        "SOUND" => "audio/",
        "KEY" => "application/",
        _ => "image/",
    }
}

/// The URI of a line.
pub(crate) fn read_uri(line: &Property) -> String {
    let is_base64 = |value: &str| value.eq_ignore_ascii_case("b") || value.eq_ignore_ascii_case("base64");
    if !line.parameter("ENCODING").chain(line.parameter("TYPE")).any(is_base64) {
        return line.to_text();
    }
    let base64 = &line.value.replace(|letter: char| letter.is_ascii_whitespace(), "");
    let format = line.parameter("TYPE").find(|it| is_format(it) && !is_base64(it));
    let media_type = &match format.map(str::to_ascii_lowercase) {
        Some(format) if format.contains('/') => format,
        Some(format) if format == "jpg" => "image/jpeg".to_owned(),
        Some(format) => format!("{}{format}", implied_prefix(&line.name)),
        None => {
            let known = SIGNATURES.iter().find(|(start, _)| base64.starts_with(start));
            known.map_or("application/octet-stream", |known| known.1).to_owned()
        }
    };
    DataUri { media_type, base64 }.to_string()
}

/// Sets the value of a line to a URI, which is not escaped as text is.
pub(crate) fn set_uri(line: &mut Property, uri: &str) {
    line.value = uri.replace('\\', "\\\\").replace('\n', "\\n");
}

/// Like [`set_uri`], for a line that can embed its content.
pub(crate) fn with_uri(mut line: Property, uri: &str, version: Version) -> Property {
    let data = DataUri::parse(uri);
    let is_implied =
        |(name, value): &(String, String)| name == "MEDIATYPE" && data.is_some_and(|it| it.media_type == value);
    line.parameters.retain(|parameter| !is_implied(parameter));
    if let (Version::Three, Some(data)) = (version, data) {
        let format = data.media_type.strip_prefix(implied_prefix(&line.name));
        let format = format.map_or(data.media_type.to_owned(), str::to_ascii_uppercase);
        let mut embedded = line.clone().with("ENCODING", "b").with("TYPE", &format);
        embedded.value = data.base64.to_owned();
        if !format.contains([',', ';']) && !uri.contains('\\') && read_uri(&embedded) == uri {
            return embedded;
        }
    }
    set_uri(&mut line, uri);
    match version {
        Version::Three => line.with("VALUE", "uri"),
        Version::Four => line,
    }
}
