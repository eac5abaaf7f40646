//! A mailing list is imported into a real process. `chaos-tests/scenarios/lists.py` has the scenario.

use chaos_tests::process;

#[test]
fn every_old_url_leads_to_its_post_after_an_import_from_mailman_2() {
    let dir = tempfile::tempdir().unwrap();
    let (var, file) = (dir.path().join("var"), dir.path().join("urls"));
    let urls = mailman::testing::write_var_dir(&var, "physics", "demo.test", 24).unwrap();
    let lines = Vec::from_iter(urls.iter().map(|(path, subject)| format!("{path}\t{subject}")));
    std::fs::write(&file, lines.join("\n")).unwrap();
    let arguments = ["mailman2", var.to_str().unwrap(), file.to_str().unwrap()];
    process::run_python_scenario("lists.py", &arguments);
}
