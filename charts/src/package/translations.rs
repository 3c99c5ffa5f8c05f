//! The texts of a package in other languages.
//!
//! A translation is found by its English text, and not by its field. One that has become outdated is therefore never
//! shown, and a client can translate a text wherever it appears, such as in the plan of an installation.

use std::collections::{BTreeMap, BTreeSet};

use super::{PackageReview, PackageSpec, rules};

const ENGLISH: &str = "en";

impl PackageSpec {
    /// The translations into one language, by their English text with single spaces between its words.
    #[must_use]
    pub fn translations_into(&self, language: &str) -> BTreeMap<String, String> {
        let pairs = self.translations.iter().filter_map(|entry| entry.get(ENGLISH).zip(entry.get(language)));
        pairs
            .filter(|(_, translation)| !translation.trim().is_empty())
            .map(|(english, translation)| (single_spaced(english), translation.clone()))
            .collect()
    }

    /// The English texts that can be translated, with single spaces between their words.
    pub(super) fn translatable_texts(&self) -> BTreeSet<String> {
        let mut texts = vec![&self.summary, &self.description];
        texts.extend(self.notes.iter().chain(&self.restore_notes));
        texts.extend(self.confirm_updates.iter().map(|confirmation| &confirmation.reason));
        texts.extend(self.first_sign_in.as_ref().and_then(|first| first.note.as_ref()));
        for question in &self.questions {
            texts.push(&question.title);
            texts.extend(&question.help);
            texts.extend(question.choices.iter().map(|choice| &choice.title));
        }
        let reasons = rules::reasons(&self.permissions);
        texts.extend(reasons.iter().map(|(_, reason)| reason));
        texts.into_iter().map(String::as_str).map(single_spaced).collect()
    }
}

/// Authors wrap long texts at different places.
fn single_spaced(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

pub(super) fn check(review: &mut PackageReview<'_>) {
    let spec = &review.package.spec;
    let (texts, mut seen) = (spec.translatable_texts(), BTreeSet::new());
    for (index, entry) in spec.translations.iter().enumerate() {
        let field = format!("spec.translations[{index}]");
        let Some(english) = entry.get(ENGLISH).map(String::as_str).map(single_spaced) else {
            review.reject(field, "needs the English text under `en`");
            continue;
        };
        review.reject_if(
            !texts.contains(&english),
            format!("{field}.{ENGLISH}"),
            "is no summary, description, note, question, choice or reason of this package; copy its present wording",
        );
        // Other languages need more room, and single words can be several times as long.
        let max_length = 2 * english.chars().count() + 20;
        review.reject_if(
            !seen.insert(english),
            &field,
            "repeats the English text of another entry; join them",
        );
        for (language, translation) in entry.iter().filter(|(language, _)| *language != ENGLISH) {
            let field = format!("{field}.{language}");
            let is_code = language.len() == 2 && language.bytes().all(|letter| letter.is_ascii_lowercase());
            review.reject_if(!is_code, &field, "must be the two-letter code of a language, such as de");
            rules::check_text(review, &field, translation, max_length);
        }
    }
}
