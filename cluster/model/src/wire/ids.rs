//! Lists the store, item, event and payment ids in a command, for the checks that depend on their text: the model version gate,
//! the normalization check of binary requests, and memory estimates.

use crate::types::values::id_rules::{Rule, is_ascii_id};
use crate::{Command, Source, Target};

impl Command {
    /// Whether the command has an id that is longer than 64 bytes, or has a character other than ASCII letters, digits and
    /// `- _ . : ~ @ + = ,`. Older releases cannot decode such an id, so a cluster refuses the command until it has been raised to
    /// [`crate::UNICODE_IDS_VERSION`].
    #[must_use]
    pub fn has_unicode_id(&self) -> bool {
        let mut found = false;
        self.for_each_id(|id| found |= !is_ascii_id(id));
        found
    }

    /// An id of the command that is not in Unicode Normalization Form C, if there is one. Only binary decoding can produce such an
    /// id, because it does not normalize.
    #[must_use]
    pub fn unnormalized_id(&self) -> Option<String> {
        let mut found = None;
        self.for_each_id(|id| {
            if !id.is_ascii() && Rule::UnicodeId.normalize(id) != id {
                found = Some(id.to_owned());
            }
        });
        found
    }

    /// Calls `visit` with every store, item, event and payment id.
    #[inline]
    pub(crate) fn for_each_id(&self, mut visit: impl FnMut(&str)) {
        let properties = self.ask(
            #[inline(always)]
            |command| {
                command.visit_ids(&mut visit);
                command.properties()
            },
        );
        match properties.target {
            Target::Row(store, item) => [store.as_str(), item.as_str()].into_iter().for_each(&mut visit),
            Target::NewTransfer { item, from, to, .. } => {
                [item.as_str(), from.as_str(), to.as_str()].into_iter().for_each(&mut visit);
            }
            Target::Store(store) => visit(store.as_str()),
            _ => {}
        }
        for line in properties.lines.unwrap_or_default() {
            visit(line.store.as_str());
            visit(line.item.as_str());
        }
        for line in self.sourced_lines() {
            visit(match &line.source {
                Source::Store(store) => store.as_str(),
                Source::Group { group, .. } => group.as_str(),
            });
            visit(line.item.as_str());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{StoreId, codec};

    /// Builds a command with exactly this text as its item, as binary decoding does.
    fn create(item: &str) -> Command {
        let item = codec::decode(&codec::encode(item)).unwrap();
        Command::CreateSku { store: StoreId::new("S1").unwrap(), item, opening: 0 }
    }

    #[test]
    fn only_ids_that_older_releases_cannot_decode_count_as_unicode_ids() {
        for id in ["A", "a-b_c.d:e~f@g+h=i,j", &"x".repeat(64)] {
            assert!(!create(id).has_unicode_id(), "{id}");
        }
        for id in ["a b", "a/b", "3%", "ö", &"x".repeat(65)] {
            assert!(create(id).has_unicode_id(), "{id}");
        }
    }

    #[test]
    fn an_unnormalized_id_is_detected() {
        assert_eq!(create("K\u{f6}ln").unnormalized_id(), None);
        assert_eq!(create("Ko\u{308}ln").unnormalized_id().as_deref(), Some("Ko\u{308}ln"));
    }
}
