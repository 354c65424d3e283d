//! Validates bodies against the schemas of the contract.

use std::cell::RefCell;

use boon::{Compiler, Schemas};
use serde_json::Value;

use crate::document::document;

const NAME: &str = "file:///openapi.yaml";

pub struct Contract {
    pub document: Value,
    compiled: RefCell<(Compiler, Schemas)>,
}

impl Contract {
    pub fn read() -> Self {
        let (document, mut compiler) = (document(), Compiler::new());
        compiler.add_resource(NAME, document.clone()).expect("a document with schemas");
        Self { document, compiled: RefCell::new((compiler, Schemas::new())) }
    }

    /// Validates `body` against the schema at a JSON pointer.
    pub fn validate(&self, pointer: &str, body: &Value) -> Result<(), String> {
        let (compiler, schemas) = &mut *self.compiled.borrow_mut();
        let location = format!("{NAME}#{}", pointer.replace('{', "%7B").replace('}', "%7D"));
        let schema = compiler.compile(&location, schemas).unwrap_or_else(|error| panic!("{pointer}: {error:#}"));
        schemas.validate(body, schema).map_err(|error| format!("{body}: {error:#}"))
    }

    /// Validates the body of a successful response.
    pub fn validate_response(&self, method: &str, path: &str, body: &Value) -> Result<(), String> {
        let responses = format!("{}/responses", operation(method, path));
        let statuses = self.document.pointer(&responses).and_then(Value::as_object).expect(&responses);
        let status = statuses.keys().find(|status| status.starts_with('2')).expect("a successful response");
        self.validate(&format!("{responses}/{status}/content/application~1json/schema"), body)
    }

    /// Returns the names of the query parameters and headers of an operation.
    pub fn parameters(&self, method: &str, path: &str) -> Vec<&str> {
        let listed = self.document.pointer(&format!("{}/parameters", operation(method, path)));
        let name =
            |listed: &Value| self.document.pointer(listed["$ref"].as_str()?.strip_prefix('#')?)?["name"].as_str();
        listed.and_then(Value::as_array).into_iter().flatten().filter_map(name).collect()
    }
}

/// Returns the JSON pointer of an operation.
pub fn operation(method: &str, path: &str) -> String {
    format!("/paths/{}/{}", path.replace('/', "~1"), method.to_lowercase())
}
