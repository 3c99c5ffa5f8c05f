//! Generates the remote calls through which Hearth's unprivileged server uses a backend of its privileged agent.
//!
//! For the agent, it generates a request enum with one variant per method, and an `execute` that calls the real
//! backend. For the server, it implements the trait for `Remote`, whose methods send those requests.

use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::{GenericArgument, Ident, PathArguments, Type};

use crate::method::Method;

/// An argument in a request, which owns its values.
struct Field {
    owned_type: TokenStream,
    /// The expression that converts the method's argument to the request's field.
    to_owned: TokenStream,
    /// The expression that converts the field back to the argument.
    to_argument: TokenStream,
}

pub(crate) fn generate(backend: &Ident, methods: &[Method]) -> TokenStream {
    let requests = format_ident!("{backend}Request");
    let (mut variants, mut is_write_arms, mut execute_arms, mut client_methods) =
        (vec![], vec![], vec![], vec![]);
    for method in methods {
        let Method { signature, options, arguments } = method;
        let Some(variant) = &options.remote else {
            client_methods.push(fallback_method(method));
            continue;
        };
        let (name, names, is_write) = (&signature.ident, method.argument_names(), options.is_write);
        let is_encoded = |name: &str| options.base64.as_ref().is_some_and(|encoded| encoded == name);
        let fields: Vec<_> =
            arguments.iter().map(|(name, ty)| field(name, ty, is_encoded(&name.to_string()))).collect();
        // Builds the variant with these field types, patterns or values. A single borrowed struct becomes a tuple
        // variant.
        let variant_with = |values: Vec<TokenStream>| match arguments.as_slice() {
            [] => quote!(#variant),
            [(_, Type::Reference(only))] if is_struct(&only.elem) => quote!(#variant(#(#values)*)),
            _ => {
                let fields = names.iter().zip(&values).map(|(name, value)| {
                    if value.to_string() == name.to_string() { quote!(#name) } else { quote!(#name: #value) }
                });
                quote!(#variant { #(#fields),* })
            }
        };
        let bindings = variant_with(names.iter().map(|name| quote!(#name)).collect());
        let request = variant_with(fields.iter().map(|field| field.to_owned.clone()).collect());
        let borrowed = fields.iter().map(|field| &field.to_argument);
        let (encode, decode) = match is_encoded("reply") {
            true => (quote!(crate::remote::Base64), quote!(.map(|reply: crate::remote::Base64<_>| reply.0))),
            false => (quote!(), quote!()),
        };
        variants.push(variant_with(fields.iter().map(|field| field.owned_type.clone()).collect()));
        is_write_arms.push(quote!(Self::#variant { .. } => #is_write));
        execute_arms.push(quote! {
            Self::#bindings => crate::codec::encode(&#encode(backend.#name(#(#borrowed),*).await?))
        });
        client_methods.push(quote!(#signature { self.send(#requests::#request).await #decode }));
    }
    let description = format!("The calls of [`{backend}`] that the agent offers to the server.");
    quote! {
        #[doc = #description]
        #[derive(serde::Serialize, serde::Deserialize)]
        #[serde(deny_unknown_fields)]
        pub enum #requests { #(#variants),* }

        #[allow(warnings, clippy::all, reason = "a trait may offer no call, and a call may return nothing")]
        impl #requests {
            pub(crate) fn is_write(&self) -> bool {
                match *self { #(#is_write_arms),* }
            }

            pub(crate) async fn execute(self, backend: &dyn #backend) -> Result<Vec<u8>, crate::BackendError> {
                match self { #(#execute_arms),* }
            }
        }

        #[async_trait::async_trait]
        #[allow(unused_variables, reason = "a call that is not offered ignores its arguments")]
        impl #backend for crate::remote::Remote { #(#client_methods)* }
    }
}

/// Generates the server's side of a method that isn't marked `remote`. It calls the manual implementation in
/// `remote::by_hand`, or else returns an error.
fn fallback_method(method: &Method) -> TokenStream {
    let (signature, name, arguments) = (&method.signature, &method.signature.ident, method.argument_names());
    let by_hand = quote!(crate::remote::by_hand::#name(self, #(#arguments),*));
    match method.async_op() {
        None => quote!(#signature { #by_hand }),
        Some(_) if method.options.is_by_hand => quote!(#signature { #by_hand.await }),
        Some(op) => quote!(#signature { Err(crate::remote::not_offered(crate::Op::#op)) }),
    }
}

fn field(name: &Ident, declared: &Type, is_encoded: bool) -> Field {
    let owned = |borrowed: &Type| quote!(<#borrowed as ToOwned>::Owned);
    let (owned_type, to_owned, to_argument) = match (declared, optional_reference(declared)) {
        (Type::Reference(reference), _) if is_encoded => {
            let owned = owned(&reference.elem);
            (
                quote!(crate::remote::Base64<#owned>),
                quote!(crate::remote::Base64(#name.to_owned())),
                quote!(&#name.0),
            )
        }
        (Type::Reference(reference), _) => (owned(&reference.elem), quote!(#name.to_owned()), quote!(&#name)),
        (_, Some(borrowed)) => {
            let owned = owned(borrowed);
            (quote!(Option<#owned>), quote!(#name.map(ToOwned::to_owned)), quote!(#name.as_deref()))
        }
        _ => (quote!(#declared), quote!(#name), quote!(#name)),
    };
    Field { owned_type, to_owned, to_argument }
}

/// A struct that is the only argument is the whole request, since its fields have names already.
fn is_struct(argument: &Type) -> bool {
    matches!(argument, Type::Path(path) if !path.path.is_ident("str"))
}

/// The `T` of `Option<&T>`.
fn optional_reference(declared: &Type) -> Option<&Type> {
    let Type::Path(path) = declared else { return None };
    let last = path.path.segments.last().filter(|last| last.ident == "Option")?;
    let PathArguments::AngleBracketed(generics) = &last.arguments else { return None };
    let GenericArgument::Type(Type::Reference(reference)) = generics.args.first()? else { return None };
    Some(&reference.elem)
}
