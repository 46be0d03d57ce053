//! Describes the routes for feed tickets.

use serde_json::json;

use super::Document;
use crate::routes::{TicketCheckRoute, TicketRoute};
use crate::ticket::{self, FeedTicket, NewFeedTicket};
use crate::{ErrorCode as Code, WhoAmI};

/// Adds the operation that issues a feed ticket, which a node and the sync service both serve.
pub fn describe_tickets(document: &mut Document) {
    document.tag("Callers");
    document
        .operation(TicketRoute::Issue, "issueFeedTicket", "Issue a short-lived ticket for the feeds")
        .may_take::<NewFeedTicket>()
        .answers::<FeedTicket>(200, "The ticket.")
        .refuses(&[Code::Unauthenticated, Code::Forbidden, Code::SecurityOff])
        .refuses(&[Code::Overloaded, Code::NoLeader, Code::OutcomeUnknown, Code::Stopped]);
}

/// Adds the operation with which a node checks a feed ticket.
pub fn describe_ticket_check(document: &mut Document) {
    document.tag("Callers");
    document
        .operation(TicketCheckRoute::Get, "checkFeedTicket", "Check a feed ticket")
        .parameter(json!({
            "name": ticket::PARAMETER, "in": "query", "required": true,
            "description": "The ticket to check.", "schema": {"type": "string"},
        }))
        .answers::<WhoAmI>(200, "The ticket's principal, scope and remaining lifetime.")
        .refuses(&[Code::Unauthenticated, Code::RateLimited, Code::NoLeader, Code::Stopped]);
}
