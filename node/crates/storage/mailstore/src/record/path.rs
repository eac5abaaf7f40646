//! The encoding of envelope paths in rows and commands: local part and host, separately. An invalid mailbox fails to decode.

use std::net::IpAddr;

use mail_model::{Domain, Host, Mailbox};
use minicbor::{Decode, Encode, decode};

#[derive(Encode, Decode)]
struct StoredMailbox(#[n(0)] String, #[n(1)] StoredHost);

#[derive(Encode, Decode)]
enum StoredHost {
    #[n(0)]
    Domain(#[n(0)] Domain),
    #[n(1)]
    Literal(#[n(0)] IpAddr),
}

impl StoredMailbox {
    fn of(mailbox: &Mailbox) -> Self {
        let host = match mailbox.host() {
            Host::Domain(domain) => StoredHost::Domain(domain.clone()),
            Host::Literal(address) => StoredHost::Literal(*address),
        };
        Self(mailbox.local().to_owned(), host)
    }

    fn into_mailbox(self) -> Result<Mailbox, decode::Error> {
        let host = match self.1 {
            StoredHost::Domain(domain) => Host::Domain(domain),
            StoredHost::Literal(address) => Host::Literal(address),
        };
        Mailbox::new(self.0, host).ok_or_else(|| decode::Error::message("the local part is not legal"))
    }
}

/// For `#[cbor(with)]`.
pub(crate) mod mailbox {
    use mail_model::Mailbox;
    use minicbor::encode::{Error, Write};
    use minicbor::{Decoder, Encoder};

    use super::StoredMailbox;

    pub(crate) fn encode<C, W: Write>(
        value: &Mailbox,
        encoder: &mut Encoder<W>,
        _: &mut C,
    ) -> Result<(), Error<W::Error>> {
        encoder.encode(StoredMailbox::of(value)).map(drop)
    }

    pub(crate) fn decode<C>(decoder: &mut Decoder<'_>, _: &mut C) -> Result<Mailbox, minicbor::decode::Error> {
        decoder.decode::<StoredMailbox>()?.into_mailbox()
    }
}

/// For `#[cbor(with)]`. `<>` is null.
pub(crate) mod reverse_path {
    use mail_model::ReversePath;
    use minicbor::encode::{Error, Write};
    use minicbor::{Decoder, Encoder};

    use super::StoredMailbox;

    pub(crate) fn encode<C, W: Write>(
        value: &ReversePath,
        encoder: &mut Encoder<W>,
        _: &mut C,
    ) -> Result<(), Error<W::Error>> {
        let stored = match value {
            ReversePath::Null => None,
            ReversePath::Mailbox(mailbox) => Some(StoredMailbox::of(mailbox)),
        };
        encoder.encode(stored).map(drop)
    }

    pub(crate) fn decode<C>(decoder: &mut Decoder<'_>, _: &mut C) -> Result<ReversePath, minicbor::decode::Error> {
        match decoder.decode::<Option<StoredMailbox>>()? {
            None => Ok(ReversePath::Null),
            Some(stored) => stored.into_mailbox().map(ReversePath::Mailbox),
        }
    }
}
