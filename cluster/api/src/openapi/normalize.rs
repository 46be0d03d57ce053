//! Rewrites derived schemas into equivalent forms that client generators translate correctly.

use schemars::Schema;
use serde_json::{Map, Value, json};

/// Rewrites one schema, without its subschemas. The set of valid values does not change.
pub(super) fn normalize(schema: &mut Schema) {
    let Some(schema) = schema.as_object_mut() else { return };
    for keyword in ["oneOf", "anyOf"] {
        merge_constants(schema, keyword);
    }
    separate_null(schema);
    move_defaults_to_descriptions(schema);
}

/// Turns a choice of string constants into an `enum`. openapi-python-client would try only the first constant.
fn merge_constants(schema: &mut Map<String, Value>, keyword: &str) {
    let Some(choices) = schema.get(keyword).and_then(Value::as_array) else { return };
    let mut names = Vec::new();
    let mut descriptions = Vec::new();
    for choice in choices {
        // Variants without a doc comment are derived as one `enum` among the constants.
        let values = match (&choice["const"], &choice["enum"]) {
            (name @ Value::String(_), _) => std::slice::from_ref(name),
            (_, Value::Array(values)) if values.iter().all(Value::is_string) => values.as_slice(),
            _ => return,
        };
        for name in values.iter().filter_map(Value::as_str) {
            names.push(name.to_owned());
            descriptions.push(choice["description"].as_str().unwrap_or_default().replace('\n', " "));
        }
    }
    let list: Vec<String> =
        names.iter().zip(&descriptions).map(|(name, about)| format!("- `{name}`: {about}")).collect();
    let about = schema.get("description").and_then(Value::as_str).unwrap_or_default();
    let about = format!("{about}\n\n{}", list.join("\n"));
    schema.remove(keyword);
    schema.insert("type".to_owned(), json!("string"));
    schema.insert("enum".to_owned(), json!(names));
    schema.insert("description".to_owned(), json!(about.trim()));
    schema.insert("x-enum-descriptions".to_owned(), json!(descriptions));
}

/// Takes `null` out of a string `enum`. openapi-python-client would generate three copies of the enum.
fn separate_null(schema: &mut Map<String, Value>) {
    let Some(values) = schema.get("enum").and_then(Value::as_array) else { return };
    let (names, others): (Vec<&Value>, Vec<&Value>) = values.iter().partition(|value| value.is_string());
    if !matches!(others[..], [Value::Null]) {
        return;
    }
    let choices = json!([{"type": "string", "enum": names}, {"type": "null"}]);
    schema.remove("enum");
    schema.remove("type");
    schema.insert("anyOf".to_owned(), choices);
}

/// openapi-typescript makes a property with a `default` required, so the description states the default instead.
fn move_defaults_to_descriptions(schema: &mut Map<String, Value>) {
    let required = schema.get("required").and_then(Value::as_array).cloned().unwrap_or_default();
    let Some(properties) = schema.get_mut("properties").and_then(Value::as_object_mut) else { return };
    for (name, property) in properties {
        let Some(default) = property.as_object_mut().and_then(|property| property.remove("default")) else {
            continue;
        };
        let about = property["description"].as_str().unwrap_or_default();
        if !required.contains(&json!(name)) && !about.to_lowercase().contains("default") {
            property["description"] = json!(format!("{about} Defaults to `{default}`.").trim());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn normalized(schema: Value) -> Value {
        let mut schema = Schema::try_from(schema).unwrap();
        normalize(&mut schema);
        schema.to_value()
    }

    #[test]
    fn constants_become_an_enum_that_keeps_their_descriptions() {
        let choices =
            json!([{"const": "a", "description": "The\nfirst."}, {"type": "string", "enum": ["b"]}]);
        let expected = json!({
            "type": "string", "enum": ["a", "b"], "x-enum-descriptions": ["The first.", ""],
            "description": "A letter.\n\n- `a`: The first.\n- `b`:",
        });
        assert_eq!(normalized(json!({"description": "A letter.", "oneOf": choices})), expected);
        assert_eq!(normalized(json!({"description": "A letter.", "anyOf": choices})), expected);
    }

    #[test]
    fn other_choices_are_left_alone() {
        let schema = json!({"oneOf": [{"const": "a"}, {"type": "object"}]});
        assert_eq!(normalized(schema.clone()), schema);
    }

    #[test]
    fn a_nullable_enum_becomes_a_choice_between_the_enum_and_null() {
        let schema = normalized(json!({"type": ["string", "null"], "enum": ["a", null]}));
        assert_eq!(schema, json!({"anyOf": [{"type": "string", "enum": ["a"]}, {"type": "null"}]}));
    }

    #[test]
    fn the_default_of_an_optional_property_is_stated_once_in_its_description() {
        let schema = normalized(json!({"required": ["next"], "properties": {
            "partial": {"description": "Take less.", "default": false},
            "kind": {"description": "`A` (the default) or `B`.", "default": "A"},
            "next": {"default": null},
        }}));
        let expected = json!({
            "partial": {"description": "Take less. Defaults to `false`."},
            "kind": {"description": "`A` (the default) or `B`."},
            "next": {},
        });
        assert_eq!(schema["properties"], expected);
    }
}
