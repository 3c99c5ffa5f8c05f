//! The scripts that decide who may use an app.

use super::Container;

/// Runs a script with the variables of the main service, and then `after`.
fn run(container: &Container, script: &str, after: &str) {
    let variables = container.model["services"][&container.main_service]["environment"].as_object().unwrap();
    let exports =
        variables.iter().map(|(name, value)| format!("export {name}='{}'\n", value.as_str().unwrap()));
    let script = container.model["configs"][script]["content"].as_str().unwrap();
    assert!(container.succeeds("sh", "-c", &format!("{}{script}{after}", String::from_iter(exports))));
}

#[test]
fn vaultwarden_closes_sign_ups_while_it_is_public() {
    let (public, open) = (("HEARTH_APP_PUBLIC", "true"), ("PUBLIC_SIGNUPS", "true"));
    for (variables, expected) in [
        (&[][..], "true"),
        (&[public], "false"),
        (&[public, open], "true"),
        (&[public, open, ("SIGNUPS_ALLOWED", "false")], "false"),
    ] {
        let container = Container::with_variables("vaultwarden", variables);
        run(&container, "sign-ups", "printenv SIGNUPS_ALLOWED > seen");
        assert_eq!(container.read("seen").trim(), expected, "{variables:?}");
    }
}

/// The variables that the image's start script gets, and the two lists that it finds.
fn start_minecraft(variables: &[(&str, &str)], has_whitelist: bool) -> (Vec<String>, [String; 2]) {
    let container = Container::with_variables("minecraft", variables);
    let lists = ["data/whitelist.json", "data/ops.json"];
    lists.iter().for_each(|path| container.write(path, "ben"));
    container.write("data/server.properties", &format!("white-list={has_whitelist}\n"));
    container.add_program("image/scripts/start", "env | grep -E '^[A-Z_]*(WHITELIST|OPS)' | sort > seen");
    run(&container, "with-lists", "");
    let seen = container.read("seen").lines().map(String::from).collect();
    (seen, lists.map(|path| container.read(path).trim().to_owned()))
}

#[test]
fn minecraft_drops_players_who_were_removed() {
    let synchronized = ["EXISTING_OPS_FILE=SYNCHRONIZE", "EXISTING_WHITELIST_FILE=SYNCHRONIZE"];
    let (seen, _) = start_minecraft(&[("WHITELIST", "anna"), ("OPS", "anna")], true);
    assert_eq!(seen, [&synchronized[..], &["OPS=anna", "WHITELIST=anna"]].concat());
    let (seen, lists) = start_minecraft(&[], true);
    assert_eq!(seen, [&["ENABLE_WHITELIST=true"], &synchronized[..]].concat(), "the server stays closed");
    assert_eq!(lists, ["[]", "[]"]);
    assert_eq!(start_minecraft(&[], false).0, synchronized);
}
