//! Fuzzes the sender checks: DKIM, ARC, DMARC and Authentication-Results. The input is three lines with TXT records, and a message.
//! Checks for no panic, that our results are bounded and name the author, that a forged copy of them is removed, and that neither
//! that filter nor a body hash depends on chunk boundaries.

use cluster_config::InboundConfig;
use dkim_canonical::{Body, Form};
use mail_model::{Address, Domain, Mailbox, ReversePath};
use screening::senders::limits::RESULTS_BYTES_MAX;
use screening::senders::{Senders, report_uris};
use screening::{AuthorCheck, Content, Envelope, RecordedResults, is_one_click_signed};

/// The names of the three records.
const OWNERS: [&str; 3] = ["_dmarc.bank.test", "_dmarc.news.bank.test", "s._domainkey.bank.test"];

pub(crate) fn run(input: &[u8]) {
    let mut lines = input.split(|byte| *byte == b'\n');
    let mut zone = "bank.test TXT v=spf1 ip4:192.0.2.1 -all\n".to_owned();
    for (owner, line) in OWNERS.into_iter().zip(lines.by_ref()) {
        let record = String::from_utf8_lossy(line);
        _ = report_uris(&record);
        if !record.trim().is_empty() {
            zone.push_str(&format!("{owner} TXT {record}\n"));
        }
    }
    // In a received message, CR and LF occur only as a pair.
    let without_cr = |line: &[u8]| Vec::from_iter(line.iter().copied().filter(|byte| *byte != b'\r'));
    let message = Vec::from_iter(lines.map(without_cr)).join(&b"\r\n"[..]);
    let bank = Domain::new("bank.test").unwrap();
    let config = InboundConfig {
        arc_forwarders: vec![bank.clone()],
        ..InboundConfig::default()
    };
    let senders = Senders::with_zone(&zone, &config, Domain::new("mail.here.test").unwrap());
    check_results(&senders, &message);

    let kept = filtered(&senders, &message, usize::MAX);
    assert_eq!(filtered(&senders, &message, 3), kept);
    assert_eq!(filtered(&senders, &kept, usize::MAX), kept);
    for form in [Form::Simple, Form::Relaxed] {
        let hash = |cut: usize| {
            let mut body = Body::new(form);
            message.chunks(cut).for_each(|chunk| body.push(chunk));
            body.finish()
        };
        assert_eq!(hash(3), hash(usize::MAX));
    }
    // The message also stands in for the trace fields of a delivery.
    _ = (AuthorCheck::read(&message), is_one_click_signed(&message));
    assert!(RecordedResults::read(&message, Some(&bank)).spam_percent <= Some(100));
}

fn check_results(senders: &Senders, message: &[u8]) {
    // SPF passes for one of these clients.
    let client = [[192, 0, 2, 1], [192, 0, 2, 2_u8]][message.len() % 2];
    let envelope = Envelope {
        id: String::new(),
        client: Some(client.into()),
        is_direct: true,
        client_name: None,
        hello: Some("out.far.test".to_owned()),
        sender: ReversePath::Mailbox(Mailbox::parse("ann@bank.test").unwrap()),
        user: None,
        recipients: Vec::new(),
        received: String::new(),
        is_dry_run: true,
    };
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .build()
        .unwrap();
    let _context = runtime.enter();
    let mut pending = senders.begin(&envelope);
    pending.evaluate_for_reports();
    let content = Content::from_bytes(message.to_vec().into());
    let (identity, findings) = runtime.block_on(senders.judge(pending, &envelope, &content));
    let results = findings[0].fields.as_bytes();
    assert!(results.is_ascii() && results.len() <= RESULTS_BYTES_MAX);
    assert_eq!(
        AuthorCheck::claimed_domain(results).as_ref(),
        identity.author.as_ref().map(Address::domain)
    );
    assert!(filtered(senders, results, usize::MAX).is_empty());
}

/// Returns the message without the results that bear our name.
fn filtered(senders: &Senders, message: &[u8], chunk_bytes: usize) -> Vec<u8> {
    let (mut filter, mut kept) = (senders.forged_results_filter(), Vec::new());
    for chunk in message.chunks(chunk_bytes) {
        kept.extend_from_slice(&filter.push(chunk));
    }
    kept.extend(filter.finish());
    kept
}
