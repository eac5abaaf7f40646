//! The index and the scan give the same responses, byte for byte, whatever happens to the mail and the files.
//!
//! `PROPTEST_RNG_SEED` chooses the seed.

use std::env;

use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

use super::commands::every_order;
use super::steps::{POOL, Scenario};

const COMMANDS_PER_ROUND: usize = 12;

pub(super) fn seeded_rng() -> SmallRng {
    let seed = env::var("PROPTEST_RNG_SEED").map_or(1, |seed| seed.parse().expect("a number as the seed"));
    println!("PROPTEST_RNG_SEED={seed}");
    SmallRng::seed_from_u64(seed)
}

async fn compare_random_commands(scenario: &mut Scenario, folder: &str, count: usize) {
    let view = scenario.open(folder).await;
    for _ in 0..count {
        let command = scenario.commands.command(&mut scenario.rng, &view);
        scenario.fixture.compare(&command).await;
    }
}

pub(super) async fn check_equivalence(rng: SmallRng, messages: &[Vec<u8>], rounds: usize) {
    let mut scenario = Box::pin(Scenario::new(rng, messages)).await;

    // First all of the mail, with intact files.
    assert!(!scenario.fixture.file_names(POOL).await.is_empty());
    compare_random_commands(&mut scenario, POOL, 2 * rounds).await;
    for command in every_order() {
        scenario.fixture.compare(&command).await;
    }
    let items = "PREVIEW BODY.PEEK[HEADER.FIELDS (Return-Path From To Subject Date Content-Type X-Note)]";
    scenario.fixture.compare(&format!("FETCH 1:* ({items})")).await;

    for round in 0..rounds {
        println!("round {round}");
        // The sessions of the first half get downgraded messages.
        if round == rounds / 2 {
            scenario.fixture.reconnect_with("UTF8=ACCEPT").await;
        } else if round == rounds * 3 / 4 {
            scenario.fixture.reconnect_with("IMAP4rev2").await;
        }
        let changed = Box::pin(scenario.change_mail()).await;
        let folder = if scenario.rng.random_bool(0.1) {
            POOL
        } else {
            changed.as_str()
        };
        scenario.update_index().await;
        if scenario.rng.random_bool(0.4) {
            scenario.damage_file(folder).await;
        }
        compare_random_commands(&mut scenario, folder, COMMANDS_PER_ROUND).await;
    }
}
