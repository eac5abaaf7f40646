//! Mocks of the services that screening uses: the sender's DNS, with its signing key, and a filter.

use std::net::{Ipv4Addr, SocketAddr};

use anyhow::{Context, anyhow};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use hickory_proto::rr::rdata::{A, PTR, TXT};
use hickory_proto::rr::{Name, RData, RecordType};
use mail_auth::common::crypto::{RsaKey, Sha256};
use mail_auth::common::headers::HeaderWriter;
use mail_auth::dkim::DkimSigner;
use rcgen::{KeyPair, PKCS_RSA_SHA256, PublicKeyData};
use rustls::pki_types::PrivateKeyDer;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream, UdpSocket};

use crate::limits::FILTER_LATENCY;
use crate::message::MessageGenerator;
use crate::resolver;

const CLIENT_HOSTNAME: &str = "bench.sender.test.";

/// The mock resolver and filter. They answer as long as their runtime runs.
pub(super) struct MockServices {
    pub(super) resolver: SocketAddr,
    pub(super) filter: SocketAddr,
    key: KeyPair,
}

impl MockServices {
    pub(super) async fn start() -> anyhow::Result<Self> {
        let (socket, listener) = (
            UdpSocket::bind("127.0.0.1:0").await?,
            TcpListener::bind("127.0.0.1:0").await?,
        );
        let world = Self {
            resolver: socket.local_addr()?,
            filter: listener.local_addr()?,
            key: KeyPair::generate_for(&PKCS_RSA_SHA256).context("make a key")?,
        };
        let key = STANDARD.encode(world.key.subject_public_key_info());
        tokio::spawn(resolver::serve(socket, move |name, kind| {
            lookup_record(&key, name, kind)
        }));
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(filter(BufReader::new(stream)));
            }
        });
        Ok(world)
    }

    /// Messages with a signature of the sender.
    pub(super) fn signed_generator(&self, size: usize) -> anyhow::Result<MessageGenerator> {
        let key = RsaKey::<Sha256>::from_key_der(PrivateKeyDer::Pkcs8(self.key.serialize_der().into()));
        let signer = DkimSigner::from_key(key.map_err(|error| anyhow!("read the key: {error}"))?);
        let signer = signer
            .domain("sender.test")
            .selector("bench")
            .headers(["From", "To", "Date"]);
        MessageGenerator::new(size).signed(|message| {
            let signature = signer.sign(message).map_err(|error| anyhow!("sign: {error}"))?;
            Ok(signature.to_header())
        })
    }
}

fn lookup_record(key: &str, name: &str, kind: RecordType) -> Option<RData> {
    let text = |text: &str| {
        TXT::try_new(text.as_bytes().chunks(u8::MAX.into()))
            .ok()
            .map(RData::TXT)
    };
    Some(match (kind, name) {
        (RecordType::PTR, _) => RData::PTR(PTR(Name::from_ascii(CLIENT_HOSTNAME).ok()?)),
        (RecordType::A, CLIENT_HOSTNAME) => RData::A(A(Ipv4Addr::LOCALHOST)),
        // Without its test entry (RFC 5782 5), a node reports the block list as broken.
        (RecordType::A, "2.0.0.127.list.test.") => RData::A(A::new(127, 0, 0, 2)),
        (RecordType::TXT, "sender.test." | CLIENT_HOSTNAME) => text("v=spf1 ip4:127.0.0.1 -all")?,
        (RecordType::TXT, "_dmarc.sender.test.") => text("v=DMARC1; p=reject")?,
        (RecordType::TXT, "bench._domainkey.sender.test.") => text(&format!("v=DKIM1; p={key}"))?,
        _ => return None,
    })
}

/// Simulates a spamd that takes [`FILTER_LATENCY`] for each message and uses no CPU.
async fn filter(mut stream: BufReader<TcpStream>) -> std::io::Result<()> {
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") && stream.read_line(&mut head).await? > 0 {}
    let length = head
        .lines()
        .find_map(|line| line.strip_prefix("Content-length: ")?.parse().ok());
    tokio::io::copy_buf(&mut (&mut stream).take(length.unwrap_or(0)), &mut tokio::io::sink()).await?;
    tokio::time::sleep(FILTER_LATENCY).await;
    stream
        .write_all(b"SPAMD/1.1 0 EX_OK\r\nSpam: False ; 0 / 5\r\n\r\n")
        .await
}
