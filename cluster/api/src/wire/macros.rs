//! Macros that declare JSON bodies.
//!
//! A field that is written `name?: Type` may be absent from the JSON. It then has its type's default (`None`, `false`, 0 or an empty
//! list), and that default is left out when the body is serialized. Without the question mark, `None` is serialized as null.
//!
//! *Open* bodies are non-exhaustive, so that later releases can add fields. *Closed* ones are written as struct literals. Requests
//! reject unknown members, so that a misspelt one is never ignored.

/// Declares structs that all have the attributes in the leading brackets.
// `$never` matches nothing. A repetition can only be transcribed through a variable, and the question mark binds none.
macro_rules! bodies {
    ([$(#[$shared:meta])*]) => {};
    (
        [$(#[$shared:meta])*]
        $(#[$doc:meta])* $name:ident { $($(#[$field_doc:meta])* $field:ident $(? $(@$never:tt)?)?: $type:ty,)* }
        $($others:tt)*
    ) => {
        #[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
        #[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
        $(#[$doc])*
        #[serde(rename_all = "camelCase")]
        $(#[$shared])*
        pub struct $name {
            $(
                $(#[$field_doc])*
                $($($never)? #[serde(default, skip_serializing_if = "crate::wire::is_default")])?
                pub $field: $type,
            )*
        }

        $crate::wire::macros::bodies! { [$(#[$shared])*] $($others)* }
    };
}

/// Declares open requests, each with a constructor. The fields before `;` are the constructor's parameters, and the others start
/// with their default, which `= value` can state.
macro_rules! open_requests {
    ($(
        $(#[$doc:meta])* $name:ident {
            $($(#[$required_doc:meta])* $required:ident $(? $(@$a:tt)?)?: $required_type:ty,)* ;
            $($(#[$optional_doc:meta])* $optional:ident $(? $(@$b:tt)?)?: $optional_type:ty $(= $default:expr)?,)*
        }
    )*) => { $(
        $crate::wire::macros::bodies! {
            [#[serde(deny_unknown_fields)] #[non_exhaustive]]
            $(#[$doc])* $name {
                $($(#[$required_doc])* $required $(? $($a)?)?: $required_type,)*
                $($(#[$optional_doc])* $optional $(? $($b)?)?: $optional_type,)*
            }
        }

        impl $name {
            /// Creates the body with none of its optional fields set.
            #[must_use]
            #[allow(clippy::new_without_default, reason = "every body is created in the same way")]
            pub fn new($($required: $required_type),*) -> Self {
                Self { $($required,)* $($optional: $crate::wire::macros::or_default!($($default)?),)* }
            }
        }
    )* };
}

macro_rules! or_default {
    () => {
        Default::default()
    };
    ($value:expr) => {
        $value
    };
}

macro_rules! closed_requests {
    ($($bodies:tt)*) => { $crate::wire::macros::bodies! { [#[serde(deny_unknown_fields)]] $($bodies)* } };
}

macro_rules! open_responses {
    ($($bodies:tt)*) => { $crate::wire::macros::bodies! { [#[non_exhaustive]] $($bodies)* } };
}

macro_rules! closed_responses {
    ($($bodies:tt)*) => { $crate::wire::macros::bodies! { [] $($bodies)* } };
}

pub(crate) use {bodies, closed_requests, closed_responses, open_requests, open_responses, or_default};
