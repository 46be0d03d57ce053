//! Macros that declare JSON bodies. New types are non-exhaustive, so that later releases can add fields.

/// Declares request bodies, each with a constructor. The fields before `;` are the constructor's parameters, and the others
/// start with their default, which `= value` can state. Unknown JSON members are rejected, so that a misspelt one is never ignored.
macro_rules! open_requests {
    ($(
        $(#[$doc:meta])* $name:ident {
            $($(#[$required_doc:meta])* $required:ident: $required_type:ty,)* ;
            $($(#[$optional_doc:meta])* $optional:ident: $optional_type:ty $(= $default:expr)?,)*
        }
    )*) => {
        $(
            #[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
            #[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
            $(#[$doc])*
            #[serde(rename_all = "camelCase", deny_unknown_fields)]
            #[non_exhaustive]
            pub struct $name {
                $($(#[$required_doc])* pub $required: $required_type,)*
                $($(#[$optional_doc])* pub $optional: $optional_type,)*
            }

            impl $name {
                /// Creates the body with none of its optional fields set.
                #[must_use]
                #[allow(clippy::new_without_default, reason = "every body is created in the same way")]
                pub fn new($($required: $required_type),*) -> Self {
                    Self { $($required,)* $($optional: $crate::wire::macros::or_default!($($default)?),)* }
                }
            }
        )*
    };
}

macro_rules! or_default {
    () => {
        Default::default()
    };
    ($value:expr) => {
        $value
    };
}

/// Declares response bodies.
macro_rules! open_responses {
    ($($(#[$doc:meta])* $name:ident { $($(#[$field_doc:meta])* $field:ident: $type:ty,)* })*) => {
        $(
            #[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
            #[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
            $(#[$doc])*
            #[serde(rename_all = "camelCase")]
            #[non_exhaustive]
            pub struct $name {
                $($(#[$field_doc])* pub $field: $type,)*
            }
        )*
    };
}

/// Declares response bodies that the node writes as struct literals.
macro_rules! closed_responses {
    ($($(#[$doc:meta])* $name:ident { $($(#[$field_doc:meta])* $field:ident: $type:ty,)* })*) => {
        $(
            $(#[$doc])*
            #[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
            #[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
            #[serde(rename_all = "camelCase")]
            pub struct $name {
                $($(#[$field_doc])* pub $field: $type,)*
            }
        )*
    };
}

/// Declares request bodies that are written as struct literals.
macro_rules! closed_requests {
    ($($(#[$doc:meta])* $name:ident { $($(#[$field_doc:meta])* $field:ident: $type:ty,)* })*) => {
        $(
            $(#[$doc])*
            #[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
            #[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
            #[serde(rename_all = "camelCase", deny_unknown_fields)]
            pub struct $name {
                $($(#[$field_doc])* pub $field: $type,)*
            }
        )*
    };
}

pub(crate) use {closed_requests, closed_responses, open_requests, open_responses, or_default};
