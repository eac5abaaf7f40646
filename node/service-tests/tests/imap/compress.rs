//! COMPRESS=DEFLATE (RFC 4978).

use std::io::Write as _;

use flate2::Compression;
use flate2::write::{DeflateDecoder, DeflateEncoder};
use mailstore::testing::incompressible_bytes;
use node_testing::transcript::Stream;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

use super::harness::{Client, node_and_client};

/// A client with one stream of DEFLATE in each direction.
struct Compressed {
    stream: Box<dyn Stream>,
    encoder: DeflateEncoder<Vec<u8>>,
    decoder: DeflateDecoder<Vec<u8>>,
    received_bytes: usize,
}

impl Compressed {
    async fn new(mut client: Client) -> Self {
        client.command("COMPRESS deflate").await;
        Self {
            stream: client.into_stream(),
            encoder: DeflateEncoder::new(Vec::new(), Compression::default()),
            decoder: DeflateDecoder::new(Vec::new()),
            received_bytes: 0,
        }
    }

    /// Sends `octets`, and returns the response up to `end`.
    async fn exchange(&mut self, octets: &[u8], end: &str) -> Vec<u8> {
        self.encoder
            .write_all(octets)
            .and_then(|()| self.encoder.flush())
            .unwrap();
        self.stream
            .write_all(&std::mem::take(self.encoder.get_mut()))
            .await
            .unwrap();
        while !self.decoder.get_ref().ends_with(format!("{end}\r\n").as_bytes()) {
            let mut read = Vec::with_capacity(8 << 10);
            assert_ne!(self.stream.read_buf(&mut read).await.unwrap(), 0, "before {end}");
            self.received_bytes += read.len();
            self.decoder
                .write_all(&read)
                .and_then(|()| self.decoder.flush())
                .unwrap();
        }
        std::mem::take(self.decoder.get_mut())
    }
}

#[tokio::test]
async fn rfc4978_3_messages_pass_in_both_directions() {
    let (_node, client) = node_and_client().await;
    let mut client = Compressed::new(client).await;
    let random = incompressible_bytes(200_000).into_iter().map(|byte| byte.max(1));
    let message: Vec<u8> = random.chain(vec![b'x'; 800_000]).collect();
    client
        .exchange(
            &[b"a APPEND INBOX {1000000+}\r\n", &message[..], b"\r\n"].concat(),
            "appended",
        )
        .await;
    // Each response uses its own compressor, or none.
    for _ in 0..2 {
        let answer = client.exchange(b"b FETCH 1 BODY.PEEK[]\r\n", "b OK that is all").await;
        assert!(
            answer
                .strip_prefix(b"* 1 FETCH (BODY[] {1000000}\r\n")
                .unwrap()
                .starts_with(&message)
        );
        client.exchange(b"c IDLE\r\n", "+ idling").await;
        client.exchange(b"DONE\r\n", "c OK no longer idle").await;
    }
    assert!(client.received_bytes < 450_000, "{}", client.received_bytes);
    let refusal = client.exchange(b"d COMPRESS DEFLATE\r\n", "already").await;
    assert!(refusal.starts_with(b"d NO [COMPRESSIONACTIVE] "));
}

#[tokio::test]
async fn rfc4978_3_compress_requires_login_deflate_and_a_permit() {
    let (node, mut client) = node_and_client().await;
    let mut unauthenticated = Client::connect(&node.services);
    unauthenticated
        .run("S: * OK …\nC: a COMPRESS DEFLATE\nS: a BAD …")
        .await;
    client.run("C: b COMPRESS ZSTD\nS: b BAD expected DEFLATE …").await;
    let permits: Vec<_> = std::iter::from_fn(|| node.services.budgets.compression_permits.try_acquire()).collect();
    client.run("C: c COMPRESS DEFLATE\nS: c NO [UNAVAILABLE] …").await;
    drop(permits);
    client.run("C: d COMPRESS DEFLATE\nS: d OK …").await;
}

#[tokio::test]
async fn input_after_compress_is_not_treated_as_uncompressed() {
    let (_node, mut client) = node_and_client().await;
    client
        .run("C= a COMPRESS DEFLATE\\r\\ng NOOP\\r\\n\nS: a OK …\nS! closed")
        .await;
}

#[tokio::test]
async fn line_limit_counts_inflated_octets() {
    let (_node, client) = node_and_client().await;
    Compressed::new(client)
        .await
        .exchange(&vec![b'x'; 1 << 20], "* BYE the line is too long")
        .await;
}
