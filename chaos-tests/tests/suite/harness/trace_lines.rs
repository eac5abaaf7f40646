//! Parsing the output of strace.

use std::path::Path;

use chaos_tests::trace::Call;

#[test]
fn parses_strace_lines() {
    let line = r#"1795568780.904560 recvfrom(35<TCP:[127.0.0.1:41025->127.0.0.1:47762]>, "a\r\n.\r\n = 3 <x>", 1024, 0, NULL, NULL) = 78 <0.000004>"#;
    let call = Call::parse(line).unwrap();
    assert!(call.is_read() && call.is_at_port(41_025) && !call.is_at_port(47_762));
    assert_eq!(call.arguments, r#", "a\r\n.\r\n = 3 <x>", 1024, 0, NULL, NULL)"#);
    assert_eq!(
        (call.began_us, call.ended_us),
        (1_795_568_780_904_560, 1_795_568_780_904_564)
    );
    assert_eq!(call.return_value, 78);

    let line = "1795568780.911631 fdatasync(38</d/n1/shelf2/db/000024.log>) = 0 <0.000633>";
    let call = Call::parse(line).unwrap();
    assert!(call.is_sync() && call.is_on_log_of(Path::new("/d/n1/shelf2")));
    assert!(!call.is_on_log_of(Path::new("/d/n1/shelf")));
}

#[test]
fn failed_sync_does_not_count_as_a_sync() {
    let line = "1.000000 fdatasync(3</d/1.log>) = -1 EIO (Input/output error) <0.000001>";
    let call = Call::parse(line).unwrap();
    assert!(call.return_value == -1 && !call.is_sync());
}

#[test]
fn lines_without_a_completed_call_are_skipped() {
    for line in [
        "",
        "1.000000 +++ exited with 0 +++",
        "1.000000 --- SIGTERM {si_signo=SIGTERM} ---",
        "1.000000 fdatasync(3</d/1.log> <unfinished ...>) = ?",
        "1.000000 restart_syscall() = 0 <0.000001>",
    ] {
        assert_eq!(Call::parse(line), None, "{line}");
    }
}
