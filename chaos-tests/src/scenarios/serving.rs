//! Checks that a cluster accepts mail, and serves all mail that it has accepted.

use serde_json::Value;

use crate::process::client::{ClientError, Imap, Smtp, SmtpProtocol, retry_while_temporary};
use crate::process::{Cluster, Shape};

/// Three nodes with one shelf each.
pub const THREE_NODES: Shape = Shape {
    nodes: 3,
    shelves: 1,
    groups: 2,
    accounts: 3,
};

/// Delivers a message at a node, and checks at that node that the new message and the `delivered` earlier ones each exist once.
/// The node may return temporary failures for a while, as happens on a busy machine. The node must not drop the connection.
pub fn assert_serves(cluster: &Cluster, node: u16, delivered: &mut u32) {
    assert_serves_with(cluster, node, delivered, "x");
}

/// Like [`assert_serves`], with the given body.
pub fn assert_serves_with(cluster: &Cluster, node: u16, delivered: &mut u32, body: &str) {
    *delivered += 1;
    // An identical message would be treated as a retry.
    let message = format!("Subject: {delivered}\r\n\r\n{body}\r\n");
    let to = ["user1@demo.test".to_owned()];
    let delivery = retry_while_temporary(ClientError::is_temporary, || {
        let mut lmtp = Smtp::connect(cluster.port(node, 24), SmtpProtocol::Lmtp)?;
        lmtp.deliver("a@client.example", &to, message.as_bytes()).remove(0)
    });
    delivery.unwrap_or_else(|error| panic!("n{node} does not take mail: {error}"));
    let selected = retry_while_temporary(ClientError::is_temporary, || {
        Imap::log_in(cluster.port(node, 143), &to[0], "demo")?.select("INBOX")
    });
    let selected = selected.unwrap_or_else(|error| panic!("n{node} does not show mail: {error}"));
    assert_eq!(selected.exists, *delivered, "at n{node}");
}

/// Numbered messages to one account. Every node must have each once, in order, and byte for byte.
#[derive(Default)]
pub struct DeliveredMessages {
    delivered: u32,
}

impl DeliveredMessages {
    const RECIPIENT: &str = "user2@demo.test";

    /// Generates a message of up to about 30 kB, so that reading all of them touches many places on the disk.
    fn message(number: u32) -> String {
        let line = format!("this is a line of letter {number}, and there are more\r\n");
        format!(
            "Subject: letter {number}\r\n\r\n{}",
            line.repeat(1 + number as usize % 10 * 60)
        )
    }

    /// Delivers `count` more messages at a node.
    pub fn deliver(&mut self, cluster: &Cluster, node: u16, count: u32) {
        for _ in 0..count {
            self.delivered += 1;
            let letter = Self::message(self.delivered);
            let delivery = retry_while_temporary(ClientError::is_temporary, || {
                let mut lmtp = Smtp::connect(cluster.port(node, 24), SmtpProtocol::Lmtp)?;
                lmtp.deliver("a@client.example", &[Self::RECIPIENT.to_owned()], letter.as_bytes())
                    .remove(0)
            });
            delivery.unwrap_or_else(|trouble| panic!("n{node} does not take letter {}: {trouble}", self.delivered));
        }
    }

    /// Reads and verifies all messages at every node.
    pub fn assert_intact(&self, cluster: &Cluster) {
        for node in cluster.nodes() {
            let read = retry_while_temporary(ClientError::is_temporary, || {
                let mut imap = Imap::log_in(cluster.port(node, 143), Self::RECIPIENT, "demo")?;
                imap.select("INBOX")?;
                imap.fetch("1:*", "BODY.PEEK[]")
            });
            let read = read.unwrap_or_else(|error| panic!("n{node} does not show the letters: {error}"));
            assert_eq!(read.len(), self.delivered as usize, "at n{node}");
            for (number, letter) in (1..).zip(read) {
                let is_intact = letter.octets.ends_with(Self::message(number).as_bytes());
                assert!(
                    is_intact,
                    "letter {number} at n{node}: {:?}",
                    String::from_utf8_lossy(&letter.octets)
                );
            }
        }
    }
}

/// Ids of the replicas that run on the first shelf of a node.
pub fn replicas(cluster: &Cluster, node: u16) -> Vec<Value> {
    let shelf_info = cluster.tool_json(&["shelf", "show", &format!("n{node}/shelf1")]);
    let replicas = shelf_info["replicas"].as_array().expect("a list").iter();
    replicas.map(|replica| replica["replica"].clone()).collect()
}

/// Runs the operator's tool, which must succeed exactly if `should_succeed`, and returns its output.
pub fn tool(cluster: &Cluster, arguments: &[&str], should_succeed: bool) -> String {
    let output = cluster.tool(arguments);
    let output_text = String::from_utf8([output.stdout, output.stderr].concat()).expect("it speaks UTF-8");
    assert_eq!(output.status.success(), should_succeed, "{arguments:?}: {output_text}");
    output_text
}
