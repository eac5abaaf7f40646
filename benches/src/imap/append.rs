//! Batched APPEND (RFC 3501 section 6.3.11): pipelined, or as one command (MULTIAPPEND, RFC 3502). Messages are sent as
//! non-synchronizing literals (LITERAL+, RFC 7888).

use std::ops::Range;

use super::Client;
use crate::message::MessageSource;

impl Client {
    /// Appends messages to INBOX: in one command if `is_multi`, otherwise with one pipelined command each. Every other message is
    /// `\Seen`. Returns once all are acknowledged.
    pub(crate) async fn append(
        &mut self,
        source: &dyn MessageSource,
        numbers: Range<usize>,
        is_multi: bool,
    ) -> anyhow::Result<()> {
        let (mut octets, mut text, mut tag) = (Vec::new(), Vec::new(), self.next_tag());
        octets.extend_from_slice(format!("{tag} APPEND INBOX").as_bytes());
        let first = numbers.start;
        for number in numbers {
            if number != first && !is_multi {
                tag = self.next_tag();
                octets.extend_from_slice(format!("\r\n{tag} APPEND INBOX").as_bytes());
            }
            source.write_message(number as u64, &mut text);
            let flags = if number % 2 == 0 { "()" } else { "(\\Seen)" };
            octets.extend_from_slice(format!(" {flags} {{{}+}}\r\n", text.len()).as_bytes());
            octets.extend_from_slice(&text);
        }
        octets.extend_from_slice(b"\r\n");
        self.send(&octets).await?;
        self.wait_for(&tag).await.map(drop)
    }
}
