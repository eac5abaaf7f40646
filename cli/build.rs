//! Tells the tool in which Cargo profile it is built. Debug assertions cannot tell, because they are off in both profiles.

fn main() {
    let profile = std::env::var("PROFILE").expect("Cargo sets PROFILE for build scripts");
    println!("cargo::rustc-env=HOLDFAST_BUILD_PROFILE={profile}");
    println!("cargo::rerun-if-changed=build.rs");
}
