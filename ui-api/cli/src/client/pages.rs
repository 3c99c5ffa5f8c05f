//! Lists, read in pages, so that neither side holds a response of unlimited size.

use serde_json::Value;

use super::{Client, ClientError};
use crate::resource::encode;

/// Objects per page, as in kubectl.
const PAGE_SIZE: usize = 500;

impl Client {
    /// Reads all pages of a list or table.
    pub(crate) async fn list(&self, path: &str, accept: &str) -> Result<Value, ClientError> {
        let separator = if path.contains('?') { '&' } else { '?' };
        let first = format!("{path}{separator}limit={PAGE_SIZE}");
        let mut list = self.read(&first, accept).await?;
        while let Some(token) = continue_token(&list) {
            match self.read(&format!("{first}&continue={}", encode(&token)), accept).await {
                Ok(page) => append_page(&mut list, page),
                // The continue token expired, so the list is read again in one response.
                Err(ClientError::Api(api_error)) if api_error.code == 410 => {
                    return self.read(path, accept).await;
                }
                Err(error) => return Err(error),
            }
        }
        Ok(list)
    }
}

fn continue_token(list: &Value) -> Option<String> {
    list["metadata"]["continue"].as_str().filter(|token| !token.is_empty()).map(str::to_owned)
}

/// Appends a page. Its metadata, with the next continue token, replaces that of the list.
fn append_page(list: &mut Value, mut page: Value) {
    for field in ["items", "rows"] {
        if let (Some(items), Some(more)) = (list[field].as_array_mut(), page[field].as_array_mut()) {
            items.append(more);
        }
    }
    list["metadata"] = page["metadata"].take();
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{append_page, continue_token};

    #[test]
    fn appends_pages_to_one_list() {
        let mut list = json!({"metadata": {"resourceVersion": "7", "continue": "x"}, "items": [1, 2]});
        assert_eq!(continue_token(&list).as_deref(), Some("x"));
        append_page(&mut list, json!({"metadata": {"resourceVersion": "7"}, "items": [3]}));
        assert_eq!(list["items"], json!([1, 2, 3]));
        assert_eq!(continue_token(&list), None);
        let mut table = json!({"metadata": {"continue": "x"}, "rows": [1], "columnDefinitions": ["c"]});
        append_page(&mut table, json!({"metadata": {}, "rows": [2], "columnDefinitions": []}));
        assert_eq!((&table["rows"], &table["columnDefinitions"]), (&json!([1, 2]), &json!(["c"])));
    }
}
