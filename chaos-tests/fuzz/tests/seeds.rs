//! Runs each fuzz target on a few inputs, so that a broken target shows before somebody starts the fuzzer.

use std::fs;
use std::path::Path;

#[test]
fn every_target_is_selectable_and_passes_its_seeds() {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    for entry in fs::read_dir(package.join("src")).unwrap() {
        let path = entry.unwrap().path();
        let name = path.file_stem().unwrap().to_str().unwrap();
        if ["bin", "lib"].contains(&name) {
            continue;
        }
        let target = fuzz_targets::target(name).unwrap_or_else(|| panic!("lib.rs lacks the target {name}"));
        target(b"");
        target(b"Subject: a\r\n\r\nb\r\n");
        for seed in fs::read_dir(package.join("seeds").join(name)).into_iter().flatten() {
            target(&fs::read(seed.unwrap().path()).unwrap());
        }
    }
}
