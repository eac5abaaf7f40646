//! The cards of `bench contacts`: about 400 bytes each, without photos.

use super::format::Format;

pub(super) static FORMAT: Format = Format {
    noun: "card",
    extension: "vcf",
    media_type: "text/vcard",
    component: "VCARD",
    text: vcard,
    file: |count| String::from_iter((0..count).map(vcard)),
    subcommand: "contacts",
    homes: "/dav/addressbooks",
    collection: "contacts",
    radicale_tag: "VADDRESSBOOK",
    protocol: "carddav",
    multiget: "addressbook-multiget",
    data: "address-data",
};

/// No two cards share a UID, a name or an address.
fn vcard(number: usize) -> String {
    let (department, phone, house) = (number % 40, number % 10_000, number % 200);
    format!(
        "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:card-{number}\r\nFN:Zoë Example{number}\r\nN:Example{number};Zoë;;;\r\n\
         EMAIL;TYPE=WORK:person{number}@example.org\r\nEMAIL;TYPE=HOME:zoe{number}@example.net\r\n\
         TEL;TYPE=CELL:+44 7700 90{phone:04}\r\nORG:Smith & Sons;Department {department}\r\nTITLE:Engineer\r\n\
         ADR;TYPE=WORK:;;{house} Long Lane;Leeds;;LS1 4AB;United Kingdom\r\n\
         NOTE:Met at the spring meeting\\, and asked for the report.\r\nEND:VCARD\r\n"
    )
}
