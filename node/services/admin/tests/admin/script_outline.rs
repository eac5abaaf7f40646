//! The summary of what a Sieve script does.

use admin::internals::script_outline::{Outline, Outlines, reachable, redirect_targets};
use admin::limits::SCRIPT_ACTIONS_SHOWN_MAX;
use sieve::Script;

fn outline(commands: &str) -> Outline {
    let source = format!("require [\"fileinto\", \"include\", \"variables\", \"vacation\", \"enotify\"];\n{commands}");
    Outline::of(Script::compile(source.as_bytes(), sieve::Language::LATEST).ok())
}

#[test]
fn nested_redirect_is_named_first_however_many_rules_precede_it() {
    let filing = "fileinto \"Junk\";\n".repeat(SCRIPT_ACTIONS_SHOWN_MAX);
    let script = outline(&format!(
        "{filing}if true {{ if true {{ redirect \"${{a}}@b.org\"; }} }}"
    ));
    let parts = script.describe();
    let line = SCRIPT_ACTIONS_SHOWN_MAX + 2;
    assert_eq!(parts[0], format!("line {line} redirects to ${{a}}@b.org"));
    assert_eq!(parts[1], "line 2 files into \"Junk\"");
    assert_eq!(parts.last().unwrap(), "and 1 more");
    assert!(script.sends_mail() && outline("vacation \"away\";").sends_mail());
    assert!(!outline(&filing).sends_mail() && !outline("redirect").is_valid);
}

#[test]
fn a_notification_counts_as_forwarding() {
    let script = outline("notify \"mailto:pager@b.org?body=${text}\";");
    assert!(script.sends_mail());
    assert_eq!(script.describe(), ["line 2 sends notifications to pager@b.org"]);
    assert_eq!(redirect_targets([&script].into_iter()), ["pager@b.org"]);
}

#[test]
fn includes_are_followed_through_cycles_and_missing_scripts() {
    let scripts = [
        ("main", "include \"inner\"; include :optional \"absent\";"),
        ("inner", "include :once \"main\"; redirect \"eve@b.org\";"),
        ("unused", "redirect \"old@b.org\";"),
    ];
    let outlines = Outlines::from(scripts.map(|(name, source)| (name.to_owned(), outline(source))));
    let running = reachable(&outlines, &["main".to_owned()]);
    assert_eq!(redirect_targets(running.into_values()), ["eve@b.org"]);
}
