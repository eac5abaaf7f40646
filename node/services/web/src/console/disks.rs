//! The disks of a shelf: which they are, their health, and the steps to replace one.

use admin_api::{DiskRow, ShelfReport, ShelfRow};

use super::view::{Cell, Note, Part, Section, Tone, sentence};
use super::visit::Visit;

/// Names the disks in a sentence, for somebody who has to find them. Empty if they are unknown.
pub(super) fn identify(shelf: &ShelfRow) -> String {
    let names = Vec::from_iter(shelf.disks.iter().map(DiskRow::to_string)).join("; ");
    match shelf.disks.len() {
        0 => String::new(),
        1 => format!("Its disk is {names}."),
        _ => format!("Its disks are {names}."),
    }
}

pub(super) fn has_warning(shelf: &ShelfRow) -> bool {
    shelf.disks.iter().any(|disk| !disk.warnings().is_empty())
}

pub(super) fn section(visit: &Visit, shelf: &ShelfRow) -> Section {
    let is_in_use = shelf.state.is_in_use();
    let rows = shelf.disks.iter().map(|disk| {
        let role = if disk.is_fast_disk { "the fast disk" } else { "" };
        let latency = disk.latency_us.filter(|_| is_in_use);
        vec![
            Cell::from(disk.device.as_str()).detail(role),
            Cell::from(disk.model.as_deref().unwrap_or("unknown")).detail(&disk.describe_kind()),
            disk.serial.as_deref().unwrap_or("unknown").into(),
            Cell::short(latency.map_or_else(String::new, |us| format!("{:.1} ms", us as f64 / 1_000.0))),
            health(visit, disk),
        ]
    });
    let columns = ["Device", "Model", "Serial number", "Latency", "Health"];
    let unknown = "The system does not show which disks are below this file system, as with ZFS.";
    let outdated = "These are the disks that the shelf had when it was last in use. Another disk may have the device name by \
                    now, so go by the serial number.";
    let no_smart = "SMART data needs smartmontools and the timer holdfast-smart on the node's machine. Virtual disks and \
                    storage servers have none.";
    Section::new("Disks")
        .with(Part::table(&columns, rows, unknown))
        .with_all((!is_in_use && !shelf.disks.is_empty()).then(|| Part::hint(outdated)))
        .with_all((shelf.disks.iter().any(|disk| disk.smart.is_none())).then(|| Part::hint(no_smart)))
}

fn health(visit: &Visit, disk: &DiskRow) -> Cell {
    let Some(smart) = &disk.smart else {
        return "No SMART data".into();
    };
    let read = format!("Read on {}.", visit.time(smart.read_ms));
    if smart.warnings.is_empty() {
        let sectors = smart.bad_sectors.map(|count| format!("Bad sectors: {count}."));
        let wear = smart.wear_percent.map(|percent| format!("Wear: {percent}%."));
        let facts = Vec::from_iter(sectors.into_iter().chain(wear).chain([read]));
        Tone::Good.cell("Good").detail(&facts.join(" "))
    } else {
        let warnings = sentence(&smart.warnings.join(", and "));
        Tone::Bad.cell("May fail soon").detail(&format!("{warnings} {read}"))
    }
}

/// The steps to replace a disk that has failed or may fail. `None` for a shelf that needs none.
pub(super) fn replacement_guide(report: &ShelfReport, is_drained: bool) -> Option<Section> {
    let shelf = &report.row;
    let is_in_use = shelf.state.is_in_use();
    let is_away = !is_in_use && !matches!(shelf.state.as_str(), "starting" | "full");
    if !(is_away || is_in_use && (is_drained || has_warning(shelf))) {
        return None;
    }
    let first = match (is_in_use, is_drained, report.groups.len()) {
        (false, ..) => (
            "Rule out a cable or a mount",
            "If the disk is back, choose Check again. Its replicas then catch up, and nothing has to be replaced."
                .to_owned(),
        ),
        (true, false, _) => (
            "Drain the shelf",
            "Choose Drain shelf, so that its replicas are copied to other shelves while the disk still works."
                .to_owned(),
        ),
        (true, true, 0) => ("Drain the shelf", "This is done: no replica is left on it.".to_owned()),
        (true, true, count) => (
            "Wait for the drain",
            format!("The number of replicas that are left on it is {count}."),
        ),
    };
    let find = format!(
        "It is at node {}. {} Unmount it with umount -l, and keep it until the cluster is healthy.",
        report.node,
        identify(shelf)
    );
    let mount = "Format it, and mount it at the shelf's directory. The user holdfast must own that directory.";
    let replace =
        "The node makes a new shelf, and copies the mail from the other replicas. The overview says when that ends.";
    let steps = [
        first,
        ("Take the old disk out", find),
        ("Put the new disk in", mount.to_owned()),
        ("Choose Replace shelf", replace.to_owned()),
    ];
    let notes = (1..)
        .zip(steps)
        .map(|(number, (title, text))| Note::new(Tone::Plain, &format!("{number}. {title}"), &text));
    Some(Section::new("How to replace its disk").with_all(notes))
}
