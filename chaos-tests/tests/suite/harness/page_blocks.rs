//! Finding the shell blocks of a page.

use chaos_tests::machines::blocks;

#[test]
fn block_header_gives_hosts_and_skip_reason() {
    let page = "# A\n\n```sh on n1 n2\nls\necho a\n```\ntext\n```toml\nx = 1\n```\n\
                    ```sh on n1, not in the test: no network\napt-get update\n```\n";
    let found = blocks(page).unwrap();
    assert_eq!(found.len(), 2);
    assert_eq!((found[0].line, found[0].text.as_str()), (3, "ls\necho a\n"));
    assert_eq!(found[0].hosts, ["n1", "n2"]);
    assert_eq!(found[1].skip_reason.as_deref(), Some("no network"));
    assert!(found[1].disallowed_commands(&["apt-get"]).is_empty());
    assert_eq!(found[0].disallowed_commands(&["ls"]), ["echo"]);
}

#[test]
fn shell_block_without_hosts_is_an_error() {
    assert_eq!(
        blocks("```sh\nls\n```\n").unwrap_err(),
        "line 1: it does not say where it runs"
    );
    assert!(blocks("```sh n1\nls\n```\n").is_err());
}
