//! Rules for `package.yaml` alone: texts that fit on the screen, valid names, and a default for every question.

use hearth_meta::database::check_requests;
use hearth_meta::name::check_slug;
use hearth_meta::oidc::{CLIENT_SECRET, check_redirects};
use hearth_meta::quantity::parse_bytes;

use super::{
    GRANTABLE_CAPABILITIES, PROVIDED_VARIABLES, PackageReview, Question, QuestionType, RequestedPermissions,
};

pub(super) fn check(review: &mut PackageReview<'_>) {
    let package = review.package;
    review.reject_if(package.api_version != "hearth.dev/v1", "apiVersion", "must be hearth.dev/v1");
    review.reject_if(package.kind != "Package", "kind", "must be Package");
    if let Err(message) = check_slug(&package.metadata.name) {
        review.reject("metadata.name", message);
    }
    if let Err(message) = parse_bytes(&package.spec.memory) {
        review.reject("spec.memory", message);
    }
    check_texts(review);
    check_confirmations(review);
    check_links(review);
    check_questions(review);
    check_first_sign_in(review);
    check_oidc(review);
    for problem in check_requests(&package.spec.databases, |_| true) {
        review.reject(problem.field, problem.message);
    }
    check_permissions(review);
}

/// Rejects empty and long texts. Only the description may have several lines.
pub(super) fn check_text(review: &mut PackageReview<'_>, field: &str, text: &str, max_length: usize) {
    let length = text.trim().chars().count();
    review.reject_if(length == 0, field, "must not be empty");
    review.reject_if(
        length > max_length,
        field,
        format!("has {length} characters; use at most {max_length}"),
    );
}

fn check_texts(review: &mut PackageReview<'_>) {
    let spec = &review.package.spec;
    check_text(review, "spec.title", &spec.title, 30);
    check_text(review, "spec.summary", &spec.summary, 70);
    check_text(review, "spec.description", &spec.description, 500);
    check_text(review, "spec.version", &spec.version, 40);
    check_text(review, "spec.icon", &spec.icon, 40);
    for (index, question) in spec.questions.iter().enumerate() {
        let field = format!("spec.questions[{index}]");
        check_text(review, &format!("{field}.title"), &question.title, 60);
        if let Some(help) = &question.help {
            check_text(review, &format!("{field}.help"), help, 160);
        }
    }
    for (index, note) in spec.notes.iter().enumerate() {
        check_text(review, &format!("spec.notes[{index}]"), note, 200);
    }
    for (index, note) in spec.restore_notes.iter().enumerate() {
        check_text(review, &format!("spec.restoreNotes[{index}]"), note, 400);
    }
    if let Some(note) = spec.first_sign_in.as_ref().and_then(|first| first.note.as_ref()) {
        check_text(review, "spec.firstSignIn.note", note, 160);
    }
}

fn check_confirmations(review: &mut PackageReview<'_>) {
    const MAX_CONFIRMATIONS: usize = 8;
    let confirmations = &review.package.spec.confirm_updates;
    review.reject_if(
        confirmations.len() > MAX_CONFIRMATIONS,
        "spec.confirmUpdates",
        format!("must have at most {MAX_CONFIRMATIONS} entries"),
    );
    for (index, confirmation) in confirmations.iter().enumerate() {
        let field = format!("spec.confirmUpdates[{index}]");
        check_text(review, &format!("{field}.reason"), &confirmation.reason, 400);
        review.reject_if(
            !confirmation.older_than.trim_start_matches('v').starts_with(|c: char| c.is_ascii_digit()),
            format!("{field}.olderThan"),
            "must be a version of this package, such as 1.4.0-2",
        );
    }
}

fn check_links(review: &mut PackageReview<'_>) {
    let links = &review.package.spec.links;
    let source = links.source.as_deref().map(|link| ("source", link));
    let all = [("homepage", links.homepage.as_str()), ("documentation", links.documentation.as_str())];
    for (name, link) in all.into_iter().chain(source) {
        let is_https = link.strip_prefix("https://").is_some_and(|rest| !rest.is_empty());
        review.reject_if(!is_https, format!("spec.links.{name}"), "must begin with https://");
    }
}

fn check_questions(review: &mut PackageReview<'_>) {
    let spec = &review.package.spec;
    let questions = spec.questions.iter().map(|question| question.name.as_str());
    let secrets = spec.secrets.iter().map(|secret| secret.name.as_str());
    review.check_unique("spec.questions", questions.clone());
    review.check_unique("spec.secrets", secrets.clone());
    for (list, names) in [("questions", questions.collect::<Vec<_>>()), ("secrets", secrets.collect())] {
        for (index, name) in names.into_iter().enumerate() {
            let is_provided = PROVIDED_VARIABLES.iter().any(|(provided, _)| *provided == name);
            let field = format!("spec.{list}[{index}].name");
            review.reject_if(is_provided, &field, format!("Hearth sets {name} itself; use another name"));
            let is_in_both = list == "secrets" && spec.questions.iter().any(|question| question.name == name);
            review.reject_if(is_in_both, &field, format!("{name} is also a question"));
        }
    }
    for (index, question) in spec.questions.iter().enumerate() {
        if let Some(message) = problem_of_default(question) {
            review.reject(format!("spec.questions[{index}].default"), message);
        }
        let has_choices = !question.choices.is_empty();
        review.reject_if(
            has_choices != (question.r#type == QuestionType::Choice),
            format!("spec.questions[{index}].choices"),
            "is required for the type Choice, and only allowed there",
        );
    }
}

fn problem_of_default(question: &Question) -> Option<&'static str> {
    let default = question.default.as_str();
    match question.r#type {
        QuestionType::Text | QuestionType::Password => None,
        QuestionType::Number => default.parse::<i64>().is_err().then_some("must be a whole number in quotes"),
        QuestionType::Boolean => {
            (!matches!(default, "true" | "false")).then_some("must be \"true\" or \"false\"")
        }
        QuestionType::Choice => {
            let is_known = question.choices.iter().any(|choice| choice.value == default);
            (!is_known).then_some("must be the value of a choice")
        }
    }
}

fn check_first_sign_in(review: &mut PackageReview<'_>) {
    let spec = &review.package.spec;
    if let Some(first) = spec.first_sign_in.as_ref().filter(|first| first.visitor_becomes_admin) {
        let field = "spec.firstSignIn.visitorBecomesAdmin";
        review.reject_if(
            first.password.is_some(),
            field,
            "the package sets a password; remove one of the two",
        );
        review.reject_if(spec.main_port.is_none(), field, "needs spec.mainPort, the port of the app's pages");
    }
    let Some(password) = spec.first_sign_in.as_ref().and_then(|first| first.password.as_ref()) else {
        return;
    };
    let is_secret = spec.secrets.iter().any(|secret| secret.name == *password);
    review.reject_if(!is_secret, "spec.firstSignIn.password", format!("there is no secret `{password}`"));
}

fn check_oidc(review: &mut PackageReview<'_>) {
    let spec = &review.package.spec;
    let Some(oidc) = &spec.oidc else { return };
    for problem in check_redirects("spec.oidc.redirects", &oidc.redirects) {
        review.reject(problem.field, problem.message);
    }
    let has_secret = spec.secrets.iter().any(|secret| secret.name == CLIENT_SECRET);
    let message =
        format!("needs {CLIENT_SECRET} in spec.secrets, or `public: true` for an app without a secret");
    review.reject_if(!oidc.public && !has_secret, "spec.oidc", message);
}

fn check_permissions(review: &mut PackageReview<'_>) {
    let requested = &review.package.spec.permissions;
    review.check_unique("spec.permissions.ports", requested.ports.iter().map(|port| port.name.as_str()));
    for (field, reason) in reasons(requested) {
        check_text(review, &format!("{field}.reason"), &reason, 80);
    }
    let message = "needs `internet: true`; remove one of them";
    review.reject_if(requested.lan.is_some() && !requested.internet, "spec.permissions.lan", message);
    for (index, folder) in requested.folders.iter().enumerate() {
        let field = format!("spec.permissions.folders[{index}].path");
        review.reject_if(!folder.path.starts_with('/'), field, "must be an absolute path");
    }
    for (index, device) in requested.devices.iter().enumerate() {
        let field = format!("spec.permissions.devices[{index}].path");
        let is_valid = ["/dev/", hearth_meta::DeviceClass::NVIDIA_PREFIX]
            .iter()
            .any(|start| device.path.starts_with(start));
        review.reject_if(!is_valid, field, "must be a path under /dev, or the CDI name of an NVIDIA GPU");
    }
    for (index, capability) in requested.capabilities.iter().enumerate() {
        let is_grantable = GRANTABLE_CAPABILITIES.contains(&capability.name.as_str());
        let message = format!("is not one of {}", GRANTABLE_CAPABILITIES.join(", "));
        review.reject_if(!is_grantable, format!("spec.permissions.capabilities[{index}].name"), message);
    }
}

/// The field and reason of every request.
pub(super) fn reasons(requested: &RequestedPermissions) -> Vec<(String, String)> {
    let lists: [(&str, Vec<&String>); 5] = [
        ("ports", requested.ports.iter().map(|port| &port.reason).collect()),
        ("folders", requested.folders.iter().map(|folder| &folder.reason).collect()),
        ("devices", requested.devices.iter().map(|device| &device.reason).collect()),
        ("capabilities", requested.capabilities.iter().map(|capability| &capability.reason).collect()),
        ("apps", requested.apps.iter().map(|app| &app.reason).collect()),
    ];
    let entries = lists.into_iter().flat_map(|(list, reasons)| {
        reasons
            .into_iter()
            .enumerate()
            .map(move |(index, reason)| (format!("spec.permissions.{list}[{index}]"), reason.clone()))
    });
    let host_network = requested.host_network.iter();
    entries
        .chain(host_network.map(|host| ("spec.permissions.hostNetwork".to_owned(), host.reason.clone())))
        .chain(requested.lan.iter().map(|lan| ("spec.permissions.lan".to_owned(), lan.reason.clone())))
        .chain(requested.mail.iter().map(|mail| ("spec.permissions.mail".to_owned(), mail.reason.clone())))
        .collect()
}
