//! Golden logs must contain every command, both applied and rejected, and every rejection that this release knows.
//!
//! The known variants are found by probing the decoders with variant numbers. So a new command or rejection is reported as
//! missing until a log has it.

use std::collections::BTreeSet;

use cluster_directory::{DirectoryCommand, Rejection as DirectoryRejection};
use mailstore::command::{Answer, AnyCommand, ObjectsChanged, Outcome};
use mailstore::{LimitKind, Rejection, codec};
use minicbor::{Decode, Decoder};

use super::log::{Log, Machine};

/// Cases that cannot occur, each with the reason.
const EXCEPTIONS: &[(Occurrence, &str)] = &[
    (
        refused(Machine::Mail, 4),
        "AbortUpload passes over an upload that is gone",
    ),
    (
        refused(Machine::Mail, 16),
        "UnlockMaildrop passes over a lock that another holds",
    ),
    (refused(Machine::Mail, 18), "Sweep names nothing that could be missing"),
    (
        refused(Machine::Mail, 23),
        "ResumeAfterRecovery names nothing that could be missing",
    ),
    (refused(Machine::Mail, 70), "Reopen names nothing that could be missing"),
    (
        refused(Machine::Mail, 32),
        "ReleaseClaims names nothing that could be missing",
    ),
    (
        refused(Machine::Mail, 55),
        "PurgeDeleted names nothing that could be missing",
    ),
    (
        refused(Machine::Mail, 121),
        "ScheduleList does nothing if the list has no schedule",
    ),
    (
        refused(Machine::Directory, 144),
        "TrackPeople names nothing that could be missing",
    ),
    (
        refused(Machine::Directory, 840),
        "ChangeAccounts replies with the rejections of its sequences",
    ),
    (
        refused(Machine::Mail, 840),
        "CreateAccounts skips the accounts that it cannot create",
    ),
    (
        refused(Machine::Directory, 940),
        "ChangeReports replies with the outcome of a report that it does not count",
    ),
];

/// A case that a log can contain, identified by the variant numbers in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Occurrence {
    Done { machine: Machine, command: u32 },
    Refused { machine: Machine, command: u32 },
    Rejection { machine: Machine, rejection: u32 },
    Limit { kind: u32 },
}

const fn refused(machine: Machine, command: u32) -> Occurrence {
    Occurrence::Refused { machine, command }
}

/// Reports cases that no log contains, and cases that a log contains although they are listed as impossible.
pub(super) fn findings<'l>(logs: impl Iterator<Item = &'l Log>) -> Vec<String> {
    let covered: BTreeSet<Occurrence> = logs.flat_map(occurrences).collect();
    let excepted: BTreeSet<Occurrence> = EXCEPTIONS.iter().map(|(occurrence, _)| *occurrence).collect();
    let wanted = required_occurrences();
    let missing = wanted
        .difference(&covered)
        .filter(|missing| !excepted.contains(missing));
    let stale_exceptions = excepted
        .iter()
        .filter(|excepted| covered.contains(excepted) || !wanted.contains(excepted));
    let missing = missing.map(|missing| format!("no log has {missing:?}"));
    let stale_exceptions = stale_exceptions.map(|stale_exceptions| format!("{stale_exceptions:?} is no exception"));
    missing.chain(stale_exceptions).collect()
}

fn required_occurrences() -> BTreeSet<Occurrence> {
    let mut wanted = BTreeSet::new();
    for (machine, commands, rejections) in [
        (
            Machine::Mail,
            known_variants::<AnyCommand>(),
            known_variants::<Rejection>(),
        ),
        (
            Machine::Directory,
            known_variants::<DirectoryCommand>(),
            known_variants::<DirectoryRejection>(),
        ),
    ] {
        for command in commands {
            wanted.insert(Occurrence::Done { machine, command });
            wanted.insert(Occurrence::Refused { machine, command });
        }
        wanted.extend(
            rejections
                .into_iter()
                .map(|rejection| Occurrence::Rejection { machine, rejection }),
        );
    }
    let kinds = (0..=u8::MAX).filter(|kind| is_known::<LimitKind>(&[0x18, *kind]));
    wanted.extend(kinds.map(|kind| Occurrence::Limit { kind: kind.into() }));
    wanted
}

/// The numbers of the variants that this release can decode.
fn known_variants<T: for<'b> Decode<'b, ()>>() -> Vec<u32> {
    // Encodes an enum variant: an array of the variant number and an empty field list.
    let encode = |[high, low]: [u8; 2]| [0x82, 0x19, high, low, 0x80];
    let known = (0..=u16::MAX).filter(|number| is_known::<T>(&encode(number.to_be_bytes())));
    known.map(u32::from).collect()
}

fn is_known<T: for<'b> Decode<'b, ()>>(bytes: &[u8]) -> bool {
    let decoded: Result<T, _> = minicbor::decode(bytes);
    decoded.err().is_none_or(|error| !error.is_unknown_variant())
}

fn occurrences(log: &Log) -> BTreeSet<Occurrence> {
    let machine = log.machine;
    let mut found = BTreeSet::new();
    for (entry, effects) in log.steps.iter().flat_map(|step| step.entries.iter().zip(&step.effects)) {
        let rejection = rejection(machine, &effects.reply);
        for (rejection, kind) in
            rejection
                .into_iter()
                .chain(rejected_operations(machine, &entry.payload, &effects.reply))
        {
            found.insert(Occurrence::Rejection { machine, rejection });
            found.extend(kind.map(|kind| Occurrence::Limit { kind }));
        }
        // An undecodable payload is rejected regardless of its command number.
        if let Some(command) = decodable_command(machine, &entry.payload) {
            found.insert(match rejection {
                None => Occurrence::Done { machine, command },
                Some(_) => Occurrence::Refused { machine, command },
            });
        }
    }
    found
}

/// The rejections of single operations in the reply to a `ChangeObjects`, like [`rejection`].
fn rejected_operations(machine: Machine, payload: &[u8], reply: &[u8]) -> Vec<(u32, Option<u32>)> {
    let (Machine::Mail, Ok(AnyCommand::ChangeObjects(_))) = (machine, codec::decode("command", payload)) else {
        return Vec::new();
    };
    let Ok(Answer::Done(ObjectsChanged { outcomes, .. })) = codec::decode("reply", reply) else {
        return Vec::new();
    };
    let numbers = |outcome| match outcome {
        Outcome::Rejected(reason) => rejection(machine, &codec::encode(&Answer::<()>::Rejected(reason))),
        _ => None,
    };
    outcomes.into_iter().filter_map(numbers).collect()
}

/// The command number of a payload, if this release can decode the payload.
fn decodable_command(machine: Machine, payload: &[u8]) -> Option<u32> {
    let (_, payload) = payload.split_first()?;
    match machine {
        Machine::Mail => minicbor::decode::<AnyCommand>(payload).is_ok(),
        Machine::Directory => minicbor::decode::<DirectoryCommand>(payload).is_ok(),
    }
    .then_some(())?;
    variant(&mut Decoder::new(payload))
}

/// The rejection number in a reply, and the limit kind if the rejection is a mail group limit.
fn rejection(machine: Machine, reply: &[u8]) -> Option<(u32, Option<u32>)> {
    let mut reply = Decoder::new(reply.get(1..)?);
    let (rejected, limit) = match machine {
        Machine::Mail => (1, Some(8)),
        Machine::Directory => (2, None),
    };
    if variant(&mut reply)? != rejected {
        return None;
    }
    reply.array().ok()?;
    let rejection = variant(&mut reply)?;
    let is_limit = Some(rejection) == limit;
    let kind = is_limit.then(|| reply.array().and_then(|_| reply.u32()).ok()).flatten();
    Some((rejection, kind))
}

/// Reads the variant number of an enum, which is encoded as an array of that number and the fields.
fn variant(decoder: &mut Decoder<'_>) -> Option<u32> {
    decoder.array().ok()?;
    decoder.u32().ok()
}
