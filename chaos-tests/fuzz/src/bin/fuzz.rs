//! Runs one target under libFuzzer. `FUZZ_TARGET` selects it at compile time, so that the linker drops the other targets:
//! libFuzzer reads every coverage counter of the program after each input.
#![no_main]

const TARGET: fn(&[u8]) = fuzz_targets::target(env!("FUZZ_TARGET")).expect("FUZZ_TARGET names a target");

libfuzzer_sys::fuzz_target!(|input: &[u8]| TARGET(input));
