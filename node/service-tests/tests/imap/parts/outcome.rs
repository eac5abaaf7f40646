//! The response code COPYUID.

use imap_server::outcome::CopyUid;
use imap_wire::response::Code;
use mail_model::{Uid, UidValidity};
use mailstore::UidRange;
use mailstore::command::Copied;

fn uid(number: u32) -> Uid {
    Uid::new(number).unwrap()
}

fn copied(source: &[u32], first: u32) -> Copied {
    let last = first + u32::try_from(source.len()).unwrap() - 1;
    Copied {
        uid_validity: UidValidity::MIN,
        source: source.iter().map(|number| uid(*number)).collect(),
        target: Some(UidRange {
            first: uid(first),
            last: uid(last),
        }),
    }
}

#[test]
fn copyuid_names_each_message_and_its_copy() {
    let code = CopyUid::new(&[copied(&[3, 7, 8], 20), copied(&[11], 30)]).unwrap();
    let uids = |numbers: &[u32]| numbers.iter().map(|number| uid(*number)).collect::<Vec<_>>();
    let (from, to) = (uids(&[3, 7, 8, 11]), uids(&[20, 21, 22, 30]));
    assert_eq!(code.code(), Code::CopyUid(UidValidity::MIN, &from, &to));
    let nothing = Copied {
        target: None,
        ..copied(&[1], 1)
    };
    assert_eq!(CopyUid::new(&[nothing]), None);
}
