//! What an account is for.

use minicbor::data::Type;
use minicbor::{Decode, Decoder, Encode, Encoder, decode, encode};

/// The stored value of [`AccountKind::Shared`].
const SHARED: u8 = 2;

/// The kind of an account. It is stored in the field that older releases read as "is a mailing list", so a person is `false` or
/// absent, a list is `true`, and later kinds are numbers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum AccountKind {
    /// Somebody who logs in.
    #[default]
    Person,
    /// A mailing list. From level 17 on.
    List,
    /// Mail and contacts that people reach through shares. It has no credentials. From level 25 on.
    Shared,
}

impl AccountKind {
    /// Whether it is [`Self::Person`].
    #[must_use]
    pub fn is_person(self) -> bool {
        self == Self::Person
    }

    /// Whether it is [`Self::List`].
    #[must_use]
    pub fn is_list(self) -> bool {
        self == Self::List
    }

    /// Whether it is [`Self::Shared`].
    #[must_use]
    pub fn is_shared(self) -> bool {
        self == Self::Shared
    }

    #[allow(clippy::trivially_copy_pass_by_ref, reason = "the signature that `skip_if` needs")]
    pub(crate) fn is_default(&self) -> bool {
        self.is_person()
    }
}

impl<C> Encode<C> for AccountKind {
    fn encode<W: encode::Write>(&self, encoder: &mut Encoder<W>, _: &mut C) -> Result<(), encode::Error<W::Error>> {
        match self {
            Self::Person | Self::List => encoder.bool(self.is_list())?.ok(),
            Self::Shared => encoder.u8(SHARED)?.ok(),
        }
    }
}

impl<'b, C> Decode<'b, C> for AccountKind {
    fn decode(decoder: &mut Decoder<'b>, _: &mut C) -> Result<Self, decode::Error> {
        match decoder.datatype()? {
            Type::Null => decoder.null().map(|()| Self::Person),
            Type::Bool => Ok(if decoder.bool()? { Self::List } else { Self::Person }),
            _ if decoder.u8()? == SHARED => Ok(Self::Shared),
            _ => Err(decode::Error::message("unknown kind of account")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::golden;

    #[test]
    fn persons_and_lists_keep_the_bytes_of_the_flag() {
        golden::check(&AccountKind::Person, "01f4");
        golden::check(&AccountKind::List, "01f5");
        golden::check(&AccountKind::Shared, "0102");
        assert!(crate::record::decode::<AccountKind>(&[1, 3]).is_err());
    }
}
