//! Lets `hearth_meta::text!` capture variables by their placeholders, as `format!` does. Only a procedural macro can
//! read the names in a string literal.
#![forbid(unsafe_code)]

use proc_macro::{Delimiter, Group, Ident, Punct, Spacing, TokenStream, TokenTree};

/// Turns `[MACRO!] TEMPLATE [NAMES] (ARGUMENTS)` into `MACRO!(ARGUMENTS, name = name)`, with one further argument for
/// each placeholder of the template that is not among the names.
///
/// # Panics
/// If the input has another form.
#[proc_macro]
pub fn capture(input: TokenStream) -> TokenStream {
    let mut groups = input.into_iter().map(|tree| match tree {
        TokenTree::Group(group) => group.stream(),
        other => other.into(),
    });
    let [mut call, template, names, mut arguments] =
        std::array::from_fn(|_| groups.next().expect("`text!` passes four groups"));
    let template = template.into_iter().next().expect("the template is a literal");
    let mut known: Vec<String> = names.into_iter().map(|name| name.to_string()).collect();
    for name in placeholders(&template.to_string()) {
        if !known.contains(&name) {
            // With the span of the template, the name is looked up where the template was written.
            let variable = TokenTree::from(Ident::new(&name, template.span()));
            let sign = |sign| TokenTree::from(Punct::new(sign, Spacing::Alone));
            arguments.extend([sign(','), variable.clone(), sign('='), variable]);
            known.push(name);
        }
    }
    call.extend([TokenTree::from(Group::new(Delimiter::Parenthesis, arguments))]);
    call
}

fn placeholders(template: &str) -> Vec<String> {
    let name = |rest: &str| rest.chars().take_while(|it| it.is_ascii_alphanumeric() || *it == '_').collect();
    template.replace("{{", "").split('{').skip(1).map(name).collect()
}
