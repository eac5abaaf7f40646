//! Reports the use of space, and lists and sets classes.

use std::collections::BTreeMap;

use admin_api::{
    AccountSizeRow, CapacityReport, ClassRow, Done, GetCapacity, GetRecordedCapacity, ListClasses, RecordedCapacity,
    SetClass,
};
use cluster_directory::{Read, SetClass as SetClassInDirectory};
use mail_model::{GroupId, ShelfId};
use membership::capacity::report;
use tokio::task::spawn_blocking;

use super::CallContext;
use super::failure::{ApiError, domain};
use super::plan::topology;

pub(super) async fn get(node: CallContext, call: GetCapacity) -> Result<CapacityReport, ApiError> {
    let mut topology = topology(&node).await?;
    let measurement = Box::pin(node.meter.measure(&topology)).await?;
    topology.capacity.usage = measurement.usage;
    let largest = measurement.accounts.into_iter().take(call.accounts);
    let accounts = Vec::from_iter(largest.map(|(size, address)| AccountSizeRow {
        address: address.to_string(),
        group: size.group.0,
        mail_bytes: size.bytes,
    }));
    let report = spawn_blocking(move || report(&node.local, &topology, &measurement.growth));
    Ok(CapacityReport {
        accounts,
        unmeasured: measurement.unmeasured,
        ..report.await.map_err(ApiError::unavailable)?
    })
}

pub(super) async fn recorded(node: CallContext, _: GetRecordedCapacity) -> Result<Option<RecordedCapacity>, ApiError> {
    let topology = topology(&node).await?;
    let (growth, measured_ms) = (
        node.directory.growth(Read::Local).await?,
        topology.capacity.usage.measured_ms,
    );
    if measured_ms == 0 {
        return Ok(None);
    }
    let report = spawn_blocking(move || report(&node.local, &topology, &growth));
    let report = report.await.map_err(ApiError::unavailable)?;
    Ok(Some(RecordedCapacity { measured_ms, report }))
}

pub(super) async fn list_classes(node: CallContext, _: ListClasses) -> Result<Vec<ClassRow>, ApiError> {
    let capacity = topology(&node).await?.capacity;
    let mut rows: BTreeMap<String, ClassRow> = BTreeMap::new();
    for (shelf, class) in capacity.shelf_classes {
        rows.entry(class)
            .or_default()
            .shelves
            .push(node.local.names.qualified_shelf(shelf));
    }
    for (group, class) in capacity.group_classes {
        rows.entry(class).or_default().groups.push(group.0);
    }
    for (domain, class) in node.directory.domain_classes(Read::Fresh).await? {
        rows.entry(class).or_default().domains.push(domain.to_string());
    }
    rows.values_mut().for_each(|row| row.shelves.sort());
    Ok(rows.into_iter().map(|(class, row)| ClassRow { class, ..row }).collect())
}

pub(super) async fn set_class(node: CallContext, call: SetClass) -> Result<Done, ApiError> {
    let command = SetClassInDirectory {
        class: call.class,
        shelves: (call.shelves.iter().map(|name| find_shelf(&node, name))).collect::<Result<_, _>>()?,
        groups: call.groups.into_iter().map(GroupId).collect(),
        domains: (call.domains.iter().map(|name| domain(name))).collect::<Result<_, _>>()?,
    };
    node.directory.change(command).await?;
    Ok(Done {})
}

fn find_shelf(node: &CallContext, name: &str) -> Result<ShelfId, ApiError> {
    let inventory = node.local.machines.current();
    let shelf = (name.split_once('/')).and_then(|(node, shelf)| inventory.node(node)?.shelf(shelf));
    let unknown = || ApiError::not_found(format_args!("there is no shelf {name}: holdfast shelf list shows all"));
    shelf.map(|shelf| shelf.id).ok_or_else(unknown)
}
