//! The translated texts of the self-test.

use std::fs;

use inspect::selftest::{PortFault, Service};
use localization::Language;
use web::service_page::selftest_texts::{REASONS, describe_fault, service_title};

#[test]
fn every_translated_reason_is_one_that_a_probe_gives() {
    let directory = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../crates/administration/inspect/src/selftest"
    );
    let files = fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path());
    let probes = String::from_iter(files.map(|path| fs::read_to_string(path).unwrap_or_default()));
    for id in REASONS {
        assert!(probes.contains(&format!("\"{}\"", Language::English.text(id))), "{id}");
    }
}

#[test]
fn fault_names_its_ports_and_servers_even_if_its_reason_has_no_translation() {
    for reason in ["the certificate has expired", "something new"] {
        let fault = PortFault {
            ports: vec![143, 20_993],
            nodes: vec!["n1".to_owned()],
            reason,
        };
        let text = describe_fault(&fault, Language::English).plain(Language::English);
        assert_eq!(text, format!("Ports 143, 20993 of server n1: {reason}."));
    }
}

#[test]
fn services_have_the_same_english_names_as_in_the_tool() {
    for service in Service::ALL {
        assert_eq!(Language::English.text(service_title(&service)), service.title());
    }
}
