//! JSON schemas (draft 2020-12) of ids and quantities, for the OpenAPI documents. They describe what the constructors accept, as
//! far as a schema can.
//!
//! A schema counts characters, while a constructor counts bytes. Ids and free text can therefore reach `maxLength` only in ASCII.

use std::borrow::Cow;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};

use crate::types::values::id_rules::{
    DOT_SEGMENTS, MAX_ASCII_ID_BYTES, MAX_ID_BYTES, MAX_TEXT_BYTES, SPACES, UNPRINTABLE,
};
use crate::types::values::registry::{MAX_URL_BYTES, SECRET_LENGTHS, SECRET_PREFIX};
use crate::{
    Actor, Code, CounterId, Currency, DeadLetterId, Description, EditId, EventId, FulfillmentId, GroupId,
    HoldId, ItemId, ItemName, LotCode, MAX_TOTAL, MergeBalances, Metadata, OrderId, Owner, PaymentId, Place,
    Quantity, Reason, Reference, RefundId, ReturnId, RunId, Secret, SignalBasis, StocktakeId, StoreId,
    Strategy, SubscriptionId, TallyId, TransferId, WebhookUrl,
};

macro_rules! schemas {
    ($($name:ident = $schema:expr;)*) => {
        $(impl JsonSchema for $name {
            fn schema_name() -> Cow<'static, str> {
                stringify!($name).into()
            }

            fn json_schema(_: &mut SchemaGenerator) -> Schema {
                $schema
            }
        })*
    };
}

schemas! {
    StoreId = id("A store of the chain.", "S1");
    ItemId = id("An item that stores sell.", "SKU-2");
    EventId = id("The id that a store assigned to an event. Unique within the store.", "E-1");
    LotCode = id("A maker's code for a lot. Letters match in either case.", "L2401");
    GroupId = id("An ordered group of stores.", "north");
    FulfillmentId = id("The caller's id for a shipment or a pick-up. Unique within the order.", "parcel-1");
    ReturnId = id("The caller's id for a return. Unique within the order.", "rma-1");
    RefundId = id("The id of a refund for cancelled units. It is the refund's idempotency key.", "refund-7731-1");
    Actor = ascii_id("The caller that requested a change.", "till-4");
    Owner = id("The owner of a hold, as named by the caller.", "cart-7");
    EditId = id("The caller's id for an edit. Unique within the order.", "edit-1");
    CounterId = id("The caller's id for a device or a person that counts. Unique within the stocktake.", "phone-2");
    TallyId = id("The caller's id for a tally. Unique within the stocktake.", "phone-2-17");
    Place = id("Where in the store the units were found.", "SALES_FLOOR");
    ItemName = text("The name of an item.", "Stoneware mug, blue");
    Code = json_schema!({
        "description": "A barcode or other code. A GTIN is also found inside a GS1 element string or Digital Link.",
        "type": "string", "minLength": 1, "maxLength": super::id_rules::MAX_CODE_BYTES,
        "pattern": "^[^\\x00-\\x1c\\x1e\\x1f\\x7f-\\x9f]+$", "examples": ["4006381333931"],
    });
    Metadata = json_schema!({
        "description": "The caller's own labels: up to 16 keys of 64 bytes, with values of up to 256 bytes, without control characters.",
        "type": "object", "maxProperties": crate::MAX_METADATA_ENTRIES,
        "additionalProperties": {"type": "string", "maxLength": crate::MAX_METADATA_VALUE_BYTES},
        "examples": [{"channel": "web"}],
    });
    PaymentId = id("The payment provider's id for a payment.", "pi_31");
    Reason = text("A human-readable reason for a change.", "broken");
    Description = text("A human-readable description.", "screens of the store");
    Reference = text("A reference to the business document behind a change.", "D-31");
    HoldId = uuid("A hold.", HoldId::PREFIX);
    TransferId = uuid("A transfer between two stores.", TransferId::PREFIX);
    OrderId = uuid("An order.", OrderId::PREFIX);
    SubscriptionId = uuid("A webhook subscription.", SubscriptionId::PREFIX);
    RunId = uuid("An import or a posted stocktake.", RunId::PREFIX);
    StocktakeId = uuid("A stocktake.", StocktakeId::PREFIX);
    DeadLetterId = uuid("A dead letter.", DeadLetterId::PREFIX);
    Quantity = json_schema!({
        "description": "A quantity, in the item's own smallest unit.",
        "type": "integer", "minimum": 1, "maximum": MAX_TOTAL,
    });
    MergeBalances = json_schema!({
        "description": "What a store with rows of both items has after a merge: their sum, or the target's balance.",
        "type": "string", "enum": ["ADD", "KEEP"],
    });
    SignalBasis = json_schema!({
        "description": "The quantity that a row's signals follow.",
        "type": "string", "enum": ["SELLABLE", "SHELF"],
    });
    Strategy = json_schema!({
        "description": "How a group chooses among stores that can supply equally many lines.",
        "type": "string", "enum": ["ORDERED", "DEEPEST"],
    });
    Currency = json_schema!({
        "description": "A currency's code (ISO 4217), in either case. Responses have capitals.",
        "type": "string", "pattern": "^[A-Za-z]{3}$", "examples": ["EUR"],
    });
    WebhookUrl = json_schema!({
        "description": "The URL that webhook messages are posted to.",
        "type": "string", "pattern": "^https?://[!-~]+$", "maxLength": MAX_URL_BYTES,
        "examples": ["http://127.0.0.1:9000/hook"],
    });
    Secret = json_schema!({
        "description": "The webhook signing secret: a prefix and the base64 of 24 to 64 bytes.",
        "type": "string", "pattern": secret_pattern(),
        "examples": ["whsec_aG9sZGZhc3QtZXhhbXBsZS1zZWNyZXQx"],
    });
}

fn id(description: &str, example: &str) -> Schema {
    let (unprintable, spaces) = (character_class(&UNPRINTABLE), character_class(&SPACES));
    let end = format!("[^{unprintable}{spaces}]");
    let pattern = format!("^{end}([^{unprintable}]*{end})?$");
    let description = format!(
        "{description} Printable Unicode, normalized to NFC, of at most {MAX_ID_BYTES} bytes in UTF-8."
    );
    json_schema!({
        "description": description, "type": "string", "pattern": pattern,
        "minLength": 1, "maxLength": MAX_ID_BYTES, "not": {"enum": DOT_SEGMENTS}, "examples": [example],
    })
}

/// Writes ranges of characters from the Basic Multilingual Plane as the inside of a regular expression's character class.
fn character_class(ranges: &[(char, char)]) -> String {
    let range =
        |&(first, last): &(char, char)| format!("\\u{:04x}-\\u{:04x}", u32::from(first), u32::from(last));
    ranges.iter().map(range).collect()
}

fn ascii_id(description: &str, example: &str) -> Schema {
    let pattern = format!("^[A-Za-z0-9_.:~@+=,-]{{1,{MAX_ASCII_ID_BYTES}}}$");
    json_schema!({
        "description": description, "type": "string", "pattern": pattern,
        "minLength": 1, "maxLength": MAX_ASCII_ID_BYTES, "not": {"enum": DOT_SEGMENTS}, "examples": [example],
    })
}

fn text(description: &str, example: &str) -> Schema {
    json_schema!({
        "description": description, "type": "string", "pattern": "^[^\\u0000-\\u001f\\u007f-\\u009f]+$",
        "minLength": 1, "maxLength": MAX_TEXT_BYTES, "examples": [example],
    })
}

fn uuid(description: &str, prefix: &str) -> Schema {
    let hex = "[0-9a-fA-F]";
    let pattern = format!("^{prefix}{hex}{{8}}-{hex}{{4}}-{hex}{{4}}-{hex}{{4}}-{hex}{{12}}$");
    let nil = format!("{prefix}{}", uuid::Uuid::nil());
    json_schema!({"description": description, "type": "string", "pattern": pattern, "not": {"const": nil}})
}

/// The regular expression for a webhook secret: the `whsec_` prefix, then base64 in groups of four characters, the last of which
/// may be padded.
fn secret_pattern() -> String {
    let digit = "[A-Za-z0-9+/]";
    let (least, most) = (SECRET_LENGTHS.start() / 4 - 1, SECRET_LENGTHS.end() / 4 - 1);
    format!("^{SECRET_PREFIX}({digit}{{4}}){{{least},{most}}}({digit}{{4}}|{digit}{{3}}=|{digit}{{2}}==)$")
}
