//! [`macro@backend`], which derives all forwarding code from the declaration of a backend trait.
//!
//! `method` parses the attributes. `operations`, `layered` and `remote` each generate one part. The generated code names
//! items of `hearth-backends` by `crate::`, so the macro works only there.
#![forbid(unsafe_code)]

use proc_macro::TokenStream;
use quote::quote;
use syn::{Ident, ItemTrait, TraitItem, parse_macro_input};

mod layered;
mod method;
mod operations;
mod remote;

use method::Method;

/// Declares a backend trait. The argument is the part of the machine that executes its calls.
///
/// ```ignore
/// #[backend(Disk)]
/// pub trait Lamps: Send + Sync {
///     #[read(InspectLamp, target = name, remote = Lamp)]
///     async fn inspect(&self, name: &str) -> Result<Option<Lamp>, BackendError>;
///
///     #[write(SwitchLamp, target = name)]
///     async fn switch(&self, name: &str, is_on: bool) -> Result<(), BackendError>;
/// }
/// ```
///
/// Every async method is marked `read` or `write`, with the name of its `Op` and these options:
///
/// | Option | Meaning |
/// |---|---|
/// | `OtherOp if condition` | The call counts as another `Op` for some arguments. |
/// | `target = expression` | What the call is about, in traces and injected faults. It must not contain a secret. |
/// | `needs_declaration` | A read that the agent allows only for a declared object. Every write is treated so. |
/// | `stream` | A read whose result is a stream, so it is no `Observation`. |
/// | `remote = Name` | The agent executes it for the server, as the request `Name`. Without it, the server is refused. |
/// | `base64(argument)`, `base64(reply)` | This part of a remote call holds the contents of files. |
/// | `by_hand` | The server's side is the function of this name in `remote::by_hand`, as for methods that are not async. |
#[proc_macro_attribute]
pub fn backend(part: TokenStream, declaration: TokenStream) -> TokenStream {
    let part = parse_macro_input!(part as Ident);
    let mut declaration = parse_macro_input!(declaration as ItemTrait);
    let (mut methods, mut errors) = (Vec::new(), Vec::new());
    for item in &mut declaration.items {
        let TraitItem::Fn(function) = item else { continue };
        match Method::take_from(function) {
            Ok(method) => methods.push(method),
            Err(error) => errors.push(error.into_compile_error()),
        }
    }
    let name = &declaration.ident;
    // The trait is emitted also after an error, so that its users report none of their own.
    let generated = match errors.is_empty() {
        true => vec![
            operations::generate(name, &part, &methods),
            layered::generate(name, &methods),
            remote::generate(name, &methods),
        ],
        false => errors,
    };
    quote! { #[async_trait::async_trait] #declaration #(#generated)* }.into()
}
