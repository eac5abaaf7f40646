//! Writes a multistatus (RFC 4918 13), which may be sent in pieces.

use crate::{Name, Xml};

/// The properties of one resource, grouped by their status and the precondition that they have failed.
#[derive(Default)]
pub struct Propstats(Vec<(u16, Option<Name<'static>>, Xml)>);

impl Propstats {
    /// Where the properties with this status are written.
    pub fn with_status(&mut self, status: u16) -> &mut Xml {
        self.with_error(status, None)
    }

    /// Like [`Self::with_status`], for those that may have failed a precondition.
    pub fn with_error(&mut self, status: u16, condition: Option<Name<'static>>) -> &mut Xml {
        let found = (self.0.iter()).position(|group| (group.0, group.1) == (status, condition));
        let index = found.unwrap_or_else(|| {
            self.0.push((status, condition, Xml::default()));
            self.0.len() - 1
        });
        &mut self.0[index].2
    }

    /// Writes the `propstat` elements, at least one. Success comes first: Thunderbird reads only the first status.
    pub fn write(mut self, xml: &mut Xml) {
        if self.0.is_empty() {
            self.with_status(200);
        }
        self.0.sort_by_key(|group| group.0);
        for (status, condition, properties) in &self.0 {
            xml.nest(Name::dav("propstat"), |xml| {
                xml.nest(Name::dav("prop"), |xml| xml.append(properties));
                write_status(xml, *status, *condition);
            });
        }
    }

    /// Writes them as the `response` for a resource.
    pub fn write_response(self, xml: &mut Xml, href: &str) {
        xml.nest(Name::dav("response"), |xml| {
            xml.text(Name::dav("href"), href);
            self.write(xml);
        });
    }
}

/// The part of a multistatus that has not been sent.
pub struct Multistatus(Xml);

impl Default for Multistatus {
    fn default() -> Self {
        Self(Xml::begin_document(Name::dav("multistatus")))
    }
}

impl Multistatus {
    /// Adds a resource with its properties.
    pub fn properties(&mut self, href: &str, properties: Propstats) {
        properties.write_response(&mut self.0, href);
    }

    /// Adds a resource with one status.
    pub fn status(&mut self, href: &str, status: u16, condition: Option<Name<'_>>) {
        self.0.nest(Name::dav("response"), |xml| {
            xml.text(Name::dav("href"), href);
            write_status(xml, status, condition);
        });
    }

    /// The size of what [`Self::take`] would return.
    #[must_use]
    pub fn pending_bytes(&self) -> usize {
        self.0.len()
    }

    /// The next piece.
    pub fn take(&mut self) -> String {
        self.0.take()
    }

    /// The last piece, with the token of RFC 6578 6.4 if there is one.
    #[must_use]
    pub fn finish(mut self, sync_token: Option<&str>) -> String {
        if let Some(token) = sync_token {
            self.0.text(Name::dav("sync-token"), token);
        }
        self.0.close(Name::dav("multistatus"));
        self.take()
    }
}

fn write_status(xml: &mut Xml, status: u16, condition: Option<Name<'_>>) {
    let reason = match status {
        200 => "OK",
        403 => "Forbidden",
        404 => "Not Found",
        409 => "Conflict",
        424 => "Failed Dependency",
        507 => "Insufficient Storage",
        _ => "Error",
    };
    xml.text(Name::dav("status"), &format!("HTTP/1.1 {status} {reason}"));
    if let Some(condition) = condition {
        xml.nest(Name::dav("error"), |xml| xml.empty(condition));
    }
}
