//! The resource documents of `yunling apply` as REST collections.
//!
//! All collections share one set of handlers and are listed in a table. poem-openapi's trait is
//! implemented by hand, because its macro would need the operations repeated for each collection.

pub(crate) mod apply;
mod collection;
mod describe;
mod examples;
mod operations;
mod response;

use std::collections::HashMap;

use poem::endpoint::{BoxEndpoint, make};
use poem::http::Method;
use poem::{EndpointExt as _, Request, RequestBody, Response, Result};
use poem_openapi::OpenApi;
use poem_openapi::registry::{MetaApi, Registry};

use self::collection::{COLLECTIONS, Collection, Operation};
pub(in crate::api) use self::describe::put_schemas;
#[cfg(test)]
pub(in crate::api) use self::examples::account_examples;
pub(in crate::api) use self::examples::examples;

pub(super) struct ResourcesApi;

impl OpenApi for ResourcesApi {
    fn meta() -> Vec<MetaApi> {
        vec![MetaApi { paths: COLLECTIONS.iter().flat_map(describe::paths).collect() }]
    }

    fn register(registry: &mut Registry) {
        describe::register(registry);
    }

    fn add_routes(self, routes: &mut HashMap<String, HashMap<Method, BoxEndpoint<'static>>>) {
        for collection in &COLLECTIONS {
            for operation in collection.operations() {
                let endpoint = make(move |request: Request| async move {
                    let (request, mut body) = request.split();
                    dispatch(collection, operation, &request, &mut body).await
                });
                routes
                    .entry(collection.route(operation))
                    .or_default()
                    .insert(operation.method(), endpoint.boxed());
            }
        }
    }
}

async fn dispatch(
    collection: &'static Collection,
    operation: Operation,
    request: &Request,
    body: &mut RequestBody,
) -> Result<Response> {
    match operation {
        Operation::List => operations::list(collection, request, body).await,
        Operation::Create => operations::create(collection, request, body).await,
        Operation::Get => operations::get(collection, request, body).await,
        Operation::Put => operations::put(collection, request, body).await,
        Operation::Delete => operations::delete(collection, request, body).await,
        Operation::Detach => operations::detach(collection, request, body).await,
    }
}
