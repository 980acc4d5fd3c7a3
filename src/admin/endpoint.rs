//! The table of paths. Each row both answers its path and describes it.

use std::collections::BTreeMap;

use axum::handler::Handler;
use axum::http::StatusCode;
use axum::routing::{MethodRouter, delete, get, patch, post};
use rumormq_access::team::{AuditKind, Right};
use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde_json::{Map, Value, json};

use super::authorization::EndpointPolicy;
use super::shared::HandlerState;
use super::view::ErrorView;

type SchemaOf = fn(&mut SchemaGenerator) -> Schema;

fn schema_of<T: JsonSchema>(generator: &mut SchemaGenerator) -> Schema {
    generator.subschema_for::<T>()
}

/// The content of an answer.
#[derive(Clone, Copy)]
enum ResponseContent {
    Json(SchemaOf),
    /// Text of this media type.
    Text(&'static str),
}

/// A method of a path.
pub(super) struct ApiEndpoint {
    pub(super) path: &'static str,
    method: &'static str,
    pub(super) rule: EndpointPolicy,
    pub(super) handler: MethodRouter<HandlerState>,
    summary: &'static str,
    /// The name and the description of the parameter in the path.
    in_path: Option<(&'static str, &'static str)>,
    query: Option<SchemaOf>,
    body: Option<SchemaOf>,
    answers: Vec<(StatusCode, &'static str, ResponseContent)>,
}

impl ApiEndpoint {
    /// Describes a GET request. `name` is its name in client programs.
    pub(super) fn get<T: 'static>(
        path: &'static str,
        name: &'static str,
        summary: &'static str,
        handler: impl Handler<T, HandlerState>,
    ) -> ApiEndpoint {
        ApiEndpoint::new("get", path, name, summary, get(handler))
    }

    /// Describes a POST request.
    pub(super) fn post<T: 'static>(
        path: &'static str,
        name: &'static str,
        summary: &'static str,
        handler: impl Handler<T, HandlerState>,
    ) -> ApiEndpoint {
        ApiEndpoint::new("post", path, name, summary, post(handler))
    }

    /// Describes a DELETE request.
    pub(super) fn delete<T: 'static>(
        path: &'static str,
        name: &'static str,
        summary: &'static str,
        handler: impl Handler<T, HandlerState>,
    ) -> ApiEndpoint {
        ApiEndpoint::new("delete", path, name, summary, delete(handler))
    }

    /// Describes a PATCH request.
    pub(super) fn patch<T: 'static>(
        path: &'static str,
        name: &'static str,
        summary: &'static str,
        handler: impl Handler<T, HandlerState>,
    ) -> ApiEndpoint {
        ApiEndpoint::new("patch", path, name, summary, patch(handler))
    }

    /// Describes a request. A GET is one for reading, and any other is a change for admins, unless the table says otherwise.
    fn new(
        method: &'static str,
        path: &'static str,
        name: &'static str,
        summary: &'static str,
        handler: MethodRouter<HandlerState>,
    ) -> ApiEndpoint {
        let (in_path, query, body, answers) = (None, None, None, Vec::new());
        let (right, audit) =
            if method == "get" { (Right::Read, None) } else { (Right::Change, Some(AuditKind::Change)) };
        let rule = EndpointPolicy { action: name, path, right, audit };
        ApiEndpoint { path, method, rule, handler, summary, in_path, query, body, answers }
    }

    /// Sets the right that the caller needs.
    pub(super) fn needs(self, right: Right) -> ApiEndpoint {
        ApiEndpoint { rule: EndpointPolicy { right, ..self.rule }, ..self }
    }

    /// Sets the kind of its entries in the audit log.
    pub(super) fn audited_as(self, audit: Option<AuditKind>) -> ApiEndpoint {
        ApiEndpoint { rule: EndpointPolicy { audit, ..self.rule }, ..self }
    }

    /// Adds a parameter in the path.
    pub(super) fn with_path_parameter(self, name: &'static str, what: &'static str) -> ApiEndpoint {
        ApiEndpoint { in_path: Some((name, what)), ..self }
    }

    /// Adds a query. Its parameters are the fields of `T`.
    pub(super) fn query<T: JsonSchema>(self) -> ApiEndpoint {
        ApiEndpoint { query: Some(schema_of::<T>), ..self }
    }

    /// Adds a body of type `T`.
    pub(super) fn body<T: JsonSchema>(self) -> ApiEndpoint {
        ApiEndpoint { body: Some(schema_of::<T>), ..self }
    }

    /// Adds an answer of type `T`.
    pub(super) fn answers<T: JsonSchema>(mut self, status: StatusCode, what: &'static str) -> ApiEndpoint {
        self.answers.push((status, what, ResponseContent::Json(schema_of::<T>)));
        self
    }

    /// Adds an answer that is text of this media type.
    pub(super) fn with_text_response(mut self, media_type: &'static str, what: &'static str) -> ApiEndpoint {
        self.answers.push((StatusCode::OK, what, ResponseContent::Text(media_type)));
        self
    }

    /// Adds an error answer.
    pub(super) fn refuses(self, status: StatusCode, why: &'static str) -> ApiEndpoint {
        self.answers::<ErrorView>(status, why)
    }

    fn openapi_operation(&self, given: &mut SchemaGenerator, answered: &mut SchemaGenerator) -> Value {
        let mut parameters: Vec<Value> = Vec::new();
        if let Some((name, what)) = self.in_path {
            let schema = json!({"type": "string"});
            parameters.push(
                json!({"name": name, "in": "path", "required": true, "description": what, "schema": schema}),
            );
        }
        if let Some(query) = self.query {
            parameters.extend(query_parameters(&query(&mut inlining_schema_generator())));
        }
        let mut responses: Map<String, Value> = Map::new();
        for (status, what, content) in &self.answers {
            let content = match content {
                ResponseContent::Json(schema) => json!({"application/json": {"schema": schema(answered)}}),
                ResponseContent::Text(media_type) => json!({*media_type: {"schema": {"type": "string"}}}),
            };
            responses.insert(status.as_u16().to_string(), json!({"description": what, "content": content}));
        }
        let mut refusals = vec![
            (StatusCode::BAD_REQUEST, "The request is incomplete or invalid."),
            (
                StatusCode::UNAUTHORIZED,
                "The request needs an API token or the node's HTTP token, or has a wrong one.",
            ),
            (StatusCode::FORBIDDEN, "It is not one that this caller may make."),
        ];
        if self.body.is_some() {
            refusals.push((StatusCode::REQUEST_TIMEOUT, "Its body did not come in time."));
            refusals.push((StatusCode::PAYLOAD_TOO_LARGE, "Its body is larger than it may be."));
        }
        if self.method != "get" {
            refusals
                .push((StatusCode::UNSUPPORTED_MEDIA_TYPE, "The request does not declare its body as JSON."));
        }
        for (status, what) in refusals {
            let schema = answered.subschema_for::<ErrorView>();
            responses.entry(status.as_u16().to_string()).or_insert_with(
                || json!({"description": what, "content": {"application/json": {"schema": schema}}}),
            );
        }
        let mut operation = json!({
            "operationId": self.rule.action,
            "x-right": self.rule.right,
            "summary": self.summary,
            "parameters": parameters,
            "responses": responses,
        });
        if let Some(body) = self.body {
            let schema = body(given);
            operation["requestBody"] =
                json!({"required": true, "content": {"application/json": {"schema": schema}}});
        }
        // Guests, and callers with local rights, need no token.
        operation["security"] = json!([{}, {"token": []}]);
        operation
    }
}

/// Returns a schema generator that includes types where they are used.
fn inlining_schema_generator() -> SchemaGenerator {
    SchemaSettings::draft2020_12().with(|settings| settings.inline_subschemas = true).into_generator()
}

/// Returns a parameter for each field of the type.
fn query_parameters(schema: &Schema) -> Vec<Value> {
    let fields = schema.get("properties").and_then(Value::as_object);
    let required = schema.get("required").and_then(Value::as_array);
    let is_required = |name: &str| required.is_some_and(|names| names.iter().any(|it| it == name));
    let parameter = |(name, schema): (&String, &Value)| {
        let mut schema = schema.clone();
        let description = schema.as_object_mut().and_then(|schema| schema.remove("description"));
        drop_null(&mut schema);
        json!({
            "name": name, "in": "query", "required": is_required(name), "description": description, "schema": schema
        })
    };
    fields.into_iter().flatten().map(parameter).collect()
}

/// Removes `null` from a type, because a parameter is either present or absent.
fn drop_null(schema: &mut Value) {
    if let Some(types) = schema.get_mut("type")
        && let Some(list) = types.as_array()
    {
        let others: Vec<Value> = list.iter().filter(|it| *it != "null").cloned().collect();
        if let [only] = &others[..] {
            *types = only.clone();
        }
    }
    if let Some(one) = schema.get("anyOf").and_then(Value::as_array) {
        let others: Vec<Value> = one.iter().filter(|it| it["type"] != "null").cloned().collect();
        if let [only] = &others[..] {
            *schema = only.clone();
        }
    }
}

/// Returns the OpenAPI 3.1 document of the endpoints.
pub(super) fn document(endpoints: &[ApiEndpoint]) -> Value {
    let settings = || {
        SchemaSettings::draft2020_12()
            .with(|settings| settings.definitions_path = "/components/schemas".into())
    };
    let mut given = settings().into_generator();
    let mut answered = settings().for_serialize().into_generator();
    let mut paths: BTreeMap<&str, Map<String, Value>> = BTreeMap::new();
    for endpoint in endpoints {
        let operation = endpoint.openapi_operation(&mut given, &mut answered);
        paths.entry(endpoint.path).or_default().insert(endpoint.method.to_owned(), operation);
    }
    let mut schemas = answered.take_definitions(true);
    schemas.extend(given.take_definitions(true));
    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "RumorMQ",
            "summary": "What a node of a RumorMQ cluster knows and does.",
            "version": env!("CARGO_PKG_VERSION"),
            "license": {"name": "Apache-2.0", "identifier": "Apache-2.0"},
        },
        "paths": paths,
        "components": {
            "schemas": schemas,
            "securitySchemes": {"token": {"type": "http", "scheme": "bearer"}},
        },
    })
}
