//! Macros that declare JSON bodies. New types are non-exhaustive, so that later releases can add fields.

/// Declares request bodies, each with a constructor. The fields before `;` are the constructor's parameters, and the others
/// start with their default. Unknown JSON members are rejected, so that a misspelt one is never ignored.
macro_rules! open_requests {
    ($(
        $(#[$doc:meta])* $name:ident {
            $($(#[$required_doc:meta])* $required:ident: $required_type:ty,)* ;
            $($(#[$optional_doc:meta])* $optional:ident: $optional_type:ty,)*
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
                    Self { $($required,)* $($optional: Default::default(),)* }
                }
            }
        )*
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

/// Declares response bodies of the released API, which programs may construct.
macro_rules! bodies {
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

/// Declares request bodies of the released API, which programs may construct, so they cannot gain a field.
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

/// Declares a released response body, which cannot gain a field, and its open successor, which also has the fields after `;`. The node
/// sends the successor, so both have its schema under the released name. `=>` gives a list of successors in place of a released list.
macro_rules! extended_response {
    (
        $(#[$doc:meta])* $name:ident as $schema:literal => $(#[$own:meta])* $successor:ident {
            $($(#[$field_doc:meta])* $field:ident: $type:ty $(=> $list:ty)?,)* ;
            $($(#[$added_doc:meta])* $added:ident: $added_type:ty,)*
        }
    ) => {
        $(#[$doc])*
        ///
        #[doc = concat!("[`", stringify!($successor), "`] also has the fields that were added after release 0.4.")]
        #[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
        #[serde(rename_all = "camelCase")]
        pub struct $name {
            $($(#[$field_doc])* pub $field: $type,)*
        }

        $crate::wire::macros::open_responses! {
            $(#[$doc])*
            #[cfg_attr(feature = "openapi", schemars(rename = $schema))]
            $(#[$own])*
            $successor {
                $($(#[$field_doc])* $field: extended_response!(@type $type $(, $list)?),)*
                $($(#[$added_doc])* $added: $added_type,)*
            }
        }

        impl From<$successor> for $name {
            fn from(body: $successor) -> Self {
                Self { $($field: extended_response!(@convert body.$field $(, $list)?),)* }
            }
        }

        impl From<$name> for $successor {
            fn from(body: $name) -> Self {
                Self {
                    $($field: extended_response!(@convert body.$field $(, $list)?),)*
                    $($added: Default::default(),)*
                }
            }
        }

        #[cfg(feature = "openapi")]
        impl schemars::JsonSchema for $name {
            fn schema_name() -> std::borrow::Cow<'static, str> {
                <$successor as schemars::JsonSchema>::schema_name()
            }

            fn schema_id() -> std::borrow::Cow<'static, str> {
                <$successor as schemars::JsonSchema>::schema_id()
            }

            fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
                <$successor as schemars::JsonSchema>::json_schema(generator)
            }
        }
    };
    (@type $type:ty) => { $type };
    (@type $type:ty, $list:ty) => { $list };
    (@convert $value:expr) => { $value };
    (@convert $value:expr, $list:ty) => { $value.into_iter().map(Into::into).collect() };
}

pub(crate) use {bodies, closed_requests, extended_response, open_requests, open_responses};
