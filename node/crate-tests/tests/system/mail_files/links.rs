//! Symbolic links that belong to another user. Only root can create them.

use std::os::unix::fs::{lchown, symlink};

use mail_files::ReadOptions;

use crate::mail_files::harness::{Directory, names, open};

#[test]
fn given_path_may_not_be_a_users_link_to_another_users_mail() {
    let directory = Directory::new();
    directory.write("bob/cur/1", "");
    symlink("bob", directory.path("Maildir")).unwrap();
    assert_eq!(names(&open(&directory.path("Maildir"))), ["INBOX"]);
    lchown(directory.path("Maildir"), Some(1), None).expect("this test needs root");
    assert!(mail_files::open(&directory.path("Maildir/"), &ReadOptions::default()).is_err());
}
