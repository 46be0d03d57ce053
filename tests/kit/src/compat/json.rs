//! Compares a recorded JSON value with the current one. Objects may gain fields; nothing else may change.

use serde_json::Value;

/// Lists the places where `current` does not contain `recorded`. Each line starts with `path`.
#[must_use]
pub fn differences(path: &str, recorded: &Value, current: &Value) -> Vec<String> {
    match (recorded, current) {
        (Value::Object(recorded), Value::Object(current)) => recorded
            .iter()
            .flat_map(|(name, recorded)| match current.get(name) {
                Some(current) => differences(&format!("{path}.{name}"), recorded, current),
                None => vec![format!("{path}.{name}: missing, was {recorded}")],
            })
            .collect(),
        (Value::Array(recorded), Value::Array(current)) if recorded.len() != current.len() => {
            vec![format!("{path}: has {} elements, had {}", current.len(), recorded.len())]
        }
        (Value::Array(recorded), Value::Array(current)) => (recorded.iter().zip(current).enumerate())
            .flat_map(|(index, (recorded, current))| {
                differences(&format!("{path}[{index}]"), recorded, current)
            })
            .collect(),
        _ if recorded == current => Vec::new(),
        _ => vec![format!("{path}: is {current}, was {recorded}")],
    }
}

/// Asserts that `current` contains `recorded`.
///
/// # Panics
/// When it does not, with every difference.
#[track_caller]
pub fn assert_contains(what: &str, recorded: &Value, current: &Value) {
    let found = differences("", recorded, current);
    assert!(found.is_empty(), "{what} differs from the record:\n{}", found.join("\n"));
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::differences;

    #[test]
    fn only_new_fields_are_accepted() {
        let recorded = json!({"rows": [{"onHand": 4, "owner": null}]});
        let compare = |current| differences("", &recorded, &current);
        assert_eq!(compare(json!({"rows": [{"onHand": 4, "owner": null, "blocked": 0}]})), [""; 0]);
        assert_eq!(
            compare(json!({"rows": [{"onHand": 7, "owner": null}]})),
            [".rows[0].onHand: is 7, was 4"]
        );
        assert_eq!(compare(json!({"rows": [{"onHand": 4}]})), [".rows[0].owner: missing, was null"]);
        assert_eq!(compare(json!({"rows": []})), [".rows: has 0 elements, had 1"]);
    }
}
