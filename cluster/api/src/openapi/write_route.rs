//! Describes a write route from its declaration.

use super::Document;
use crate::ErrorCode;
use crate::writes::{Body, BodyRule, Visitor, Write};

impl Visitor for Document {
    fn visit<I, B: Body, R: Body>(&mut self, Write { route, .. }: &'static Write<I, B, R>) {
        let (access, text) = (route.access, route.text);
        let mut operation =
            self.add_with_need(access.method, access.path, access.need, text.operation_id, text.summary);
        if let Some((name, about)) = text.flag {
            operation = operation.query::<bool>(name, about);
        }
        if let Some(record) = route.versioned {
            let about = format!("Refuses the request unless the {record} has this `version`.");
            operation = operation.query::<u64>("ifVersion", &about);
        }
        operation = match route.body {
            BodyRule::Required | BodyRule::Replacement | BodyRule::Array => operation.takes::<B>(),
            BodyRule::Optional | BodyRule::OptionalCheckedFirst => operation.may_take::<B>(),
            BodyRule::Absent | BodyRule::AbsentCheckedFirst => {
                operation.refuses(&[ErrorCode::UnsupportedMediaType])
            }
        };
        operation = match route.creates {
            true => operation.creates::<R>(text.response),
            false => operation.answers::<R>(200, text.response),
        };
        if let Some(about) = text.accepted {
            operation = operation.answers::<R>(202, about);
        }
        operation.changes().refuses(&text.refusals.concat());
    }
}
