//! Reads a request from the URL that a page posts to. The parameters are the request's fields.

use holdfast_api::{ErrorCode, Problem};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::JobRequest;

impl JobRequest {
    /// Builds the request of the job `kind` from the decoded pairs of a query.
    ///
    /// # Errors
    /// If there is no such job, or a parameter is unknown, repeated or missing.
    pub fn from_query(kind: &str, pairs: &[(String, String)]) -> Result<Self, Problem> {
        let request = match kind {
            "import" => parse(pairs).map(Self::Import),
            "store-import" => parse(pairs).map(Self::StoreImport),
            "transfer-import" => parse(pairs).map(Self::TransferImport),
            "download" => parse(pairs).map(Self::Download),
            "undo" => parse(pairs).map(Self::Undo),
            "settle" => parse(pairs).map(Self::Settle),
            "replenishment" => parse(pairs).map(Self::Replenishment),
            "safety-stock" => parse(pairs).map(Self::SafetyStock),
            "counts" => parse(pairs).map(Self::Counts),
            _ => return Err(Problem::new(ErrorCode::UnknownRoute, format!("there is no job {kind:?}"))),
        };
        request.map_err(|detail| Problem::new(ErrorCode::Malformed, detail))
    }
}

fn parse<T: Default + Serialize + DeserializeOwned>(pairs: &[(String, String)]) -> Result<T, String> {
    serde_json::from_value(fill(json!(T::default()), pairs)?).map_err(|error| error.to_string())
}

/// A field's default tells its kind: a string is required, null is optional, a list may be repeated, and a Boolean is a switch.
fn fill(defaults: Value, pairs: &[(String, String)]) -> Result<Value, String> {
    let mut fields = defaults.clone();
    for (name, value) in pairs {
        if value.contains('\0') {
            return Err(format!("{name} contains a NUL character"));
        }
        match fields.get_mut(name) {
            Some(Value::Array(values)) => values.push(json!(value)),
            Some(field) if *field != defaults[name] => return Err(format!("{name} is given twice")),
            Some(Value::Bool(switch)) if value == "true" => *switch = true,
            Some(field @ (Value::Null | Value::String(_))) => *field = json!(value),
            _ => return Err(format!("this job takes no {name}={value:?}")),
        }
    }
    for (name, default) in defaults.as_object().expect("a request is a struct") {
        if default.is_string() && !pairs.iter().any(|(given, _)| given == name) {
            return Err(format!("this job needs the parameter {name}"));
        }
    }
    Ok(fields)
}
