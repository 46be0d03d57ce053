//! Describes the routes for bulk availability and store groups.

use holdfast_model::GroupId;

use super::Document;
use super::answers::GroupRef;
use crate::routes::{AvailabilityRoute, GroupRoute, Route};
use crate::{Availability, AvailabilityQuery, ErrorCode as Code, Group, GroupPage, GroupStores};

/// Adds the availability read of a node or of a service that relays it to one.
pub fn describe_availability(document: &mut Document) {
    document.tag("Availability");
    for &route in AvailabilityRoute::ALL {
        match route {
            AvailabilityRoute::Read => document
                .operation(route, "availability", "Read the availability of many items in many stores")
                .takes::<AvailabilityQuery>()
                .looks()
                .answers::<Availability>(200, "The quantities, all at one sequence number.")
                .refuses(&[Code::UnknownGroup, Code::TooManyPairs, Code::Overloaded]),
        };
    }
}

/// Adds the operations for store groups.
pub(super) fn describe_groups(document: &mut Document) {
    document.tag("Groups");
    for &route in GroupRoute::ALL {
        match route {
            GroupRoute::List => document
                .operation(route, "groups", "List store groups")
                .query::<GroupId>("after", "The `next` value of the previous page.")
                .pages()
                .looks()
                .answers::<GroupPage>(200, "A page of groups.")
                .refuses(&[Code::Overloaded]),
            GroupRoute::Get => document
                .operation(route, "group", "Get a store group")
                .looks()
                .answers::<Group>(200, "The group.")
                .refuses(&[Code::UnknownGroup]),
            GroupRoute::Set => document
                .operation(route, "setGroup", "Create or replace a store group")
                .takes::<GroupStores>()
                .changes()
                .answers::<Group>(200, "The group.")
                .refuses(&[Code::GroupSize, Code::GroupsFull]),
            GroupRoute::Delete => document
                .operation(route, "deleteGroup", "Delete a store group")
                .changes()
                .answers::<GroupRef>(200, "The deleted group.")
                .refuses(&[Code::UnknownGroup, Code::UnsupportedMediaType]),
        };
    }
}
