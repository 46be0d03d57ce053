//! Describes the archive routes.

use super::Document;
use crate::routes::{ArchiveRoute, Route};
use crate::{ArchiveRange, ArchiveStatus, ErrorCode as Code};

/// Adds the operations on a node's copy of the archive.
pub fn describe_archive(document: &mut Document) {
    document.tag("Cluster");
    for &route in ArchiveRoute::ALL {
        match route {
            ArchiveRoute::Status => document
                .operation(route, "archiveStatus", "Get the status of this node's copy of the archive")
                .answers::<ArchiveStatus>(200, "The status."),
            ArchiveRoute::AcceptLoss => document
                .operation(route, "acceptArchiveLoss", "Give up the archived records that no member has")
                .answers::<ArchiveRange>(200, "The records that were given up. Their ids count as new.")
                .refuses(&[Code::NoArchiveLoss, Code::LedgerRebuilding]),
        };
    }
}
