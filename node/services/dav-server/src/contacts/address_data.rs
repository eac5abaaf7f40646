//! The parts of a vCard that a report asks for (RFC 6352 10.4).

use std::borrow::Cow;

use dav_wire::{Element, LinePart, LineParts, Name, Refusal};
use vcard::{Property, VCard};

use crate::Result;
use crate::content_line::PropertyView;

pub(crate) const ADDRESS_DATA: Name<'static> = Name::carddav("address-data");

pub(crate) struct AddressData(LineParts);

impl AddressData {
    /// Either version may be asked for, and gets the card as it is stored. A client that got an error for each card in the other
    /// version would show less than one that reads both.
    pub(crate) fn parse(element: &Element) -> Result<Self> {
        ensure_vcard(element.attribute("content-type"))?;
        if !matches!(element.attribute("version"), None | Some("3.0" | "4.0")) {
            return Err(unsupported("the server has cards only in versions 3.0 and 4.0"));
        }
        LineParts::of_address_data(element).map(Self)
    }

    pub(crate) fn is_partial(&self) -> bool {
        !self.0.is_all()
    }

    pub(crate) fn of<'c>(&self, vcard: &'c str) -> Cow<'c, str> {
        let Some(Ok(mut card)) = self.is_partial().then(|| VCard::parse(vcard)) else {
            return vcard.into();
        };
        let part = |property: &Property| self.0.part_of(&PropertyView(property));
        card.retain(|line| part(line.property()) != LinePart::Omitted);
        for index in 0..card.lines().len() {
            let property = card.lines()[index].property();
            if part(property) == LinePart::WithoutValue {
                let mut property = property.clone();
                property.value.clear();
                card.replace(index, property);
            }
        }
        card.to_string().into()
    }
}

/// Checks a media type, which may be absent or one of the old names.
pub(crate) fn ensure_vcard(media_type: Option<&str>) -> Result<()> {
    let essence = media_type.and_then(|text| text.split(';').next());
    match essence.map(|text| text.trim().to_ascii_lowercase()).as_deref() {
        None | Some("text/vcard" | "text/x-vcard" | "text/directory") => Ok(()),
        Some(_) => Err(unsupported("the media type is not text/vcard")),
    }
}

fn unsupported(text: &str) -> Refusal {
    Refusal::new(403, text).violating(Name::carddav("supported-address-data"))
}
