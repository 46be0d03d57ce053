//! Puts the `cause` of a refund on its payment in JSON. Released programs construct [`super::Payment`], so that type cannot gain the
//! field, and [`OrderDetails`] keeps it instead.

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer, Serialize, Serializer, de, ser};
use serde_json::Value;

use super::OrderDetails;

const CAUSE: &str = "cause";

// In both of these, `Self::` names the derived function.
impl Serialize for OrderDetails {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.refund_causes.is_empty() {
            return Self::serialize(self, serializer);
        }
        let mut body = Self::serialize(self, serde_json::value::Serializer).map_err(ser::Error::custom)?;
        for (position, payment) in self.payments.iter().enumerate() {
            if let Some(cause) = self.refund_causes.get(&payment.payment_id) {
                body["payments"][position][CAUSE] = cause.as_str().into();
            }
        }
        body.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for OrderDetails {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let body = Value::deserialize(deserializer)?;
        let cause_of = |payment: &Value| {
            Some((payment["paymentId"].as_str()?.to_owned(), payment[CAUSE].as_str()?.to_owned()))
        };
        let refund_causes: BTreeMap<_, _> =
            body["payments"].as_array().into_iter().flatten().filter_map(cause_of).collect();
        Ok(Self { refund_causes, ..Self::deserialize(body).map_err(de::Error::custom)? })
    }
}

/// Adds the member to the schema of a payment.
#[cfg(feature = "openapi")]
pub fn describe(payment: &mut schemars::Schema) {
    let about = "Why the payment became `REFUND_DUE`: `INSUFFICIENT_STOCK`, `SALE_STOPPED`, `LINES_CHANGED`, `ORDER_EXPIRED`, \
                 `ORDER_CANCELLED`, `ALREADY_PAID`, or that of a launch, such as `NOT_STARTED` or `OWNER_LIMIT`. \
                 Later releases can add causes. Absent on records from before release 0.6.";
    if let Some(Value::Object(members)) = payment.get_mut("properties") {
        members.insert(CAUSE.to_owned(), serde_json::json!({"description": about, "type": "string"}));
    }
}
