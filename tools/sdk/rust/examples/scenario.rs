//! The Rust SDK's scenario program: see ../../README.md.

use std::time::Duration;
use std::{fs, io};

use waggle_client::serde_json::{self, from_value};
use waggle_client::{
    BacklogOptions, Client, CypherOptions, DocumentOptions, DocumentPageOptions, Error, FileOptions, Id, Limits,
    NewDocument, Options, PageOptions, Point, QueryOptions, Request, Result, Tls, Value, json, path_segment,
};

/// Converts JSON to the type that the place of the call asks for.
macro_rules! native {
    ($value:expr) => {
        from_value($value.clone()).expect("an argument has the wrong type")
    };
}

fn text(value: &Value) -> &str {
    value.as_str().expect("an argument is not a string")
}

fn describe(error: Error) -> Value {
    json!({
        "kind": format!("{:?}", error.kind()),
        "message": error.to_string(),
        "code": error.code(),
        "status": error.status(),
        "details": error.details(),
        "retry_after": error.retry_after().map(|wait| wait.as_secs_f64()),
        "correlation_id": error.correlation_id(),
        "outcome_unknown": error.outcome_unknown(),
        "request_id": error.request_id(),
        "failures": error.failures(),
        "partial": error.partial(),
        "position": error.position(),
        "results": error.results(),
    })
}

fn configure(options: &mut Options, step: &Value) -> Result<()> {
    for (name, value) in step["options"].as_object().into_iter().flatten() {
        match name.as_str() {
            "api_key" => options.api_key = native!(value),
            "tenant" => options.tenant = Some(value.as_str().unwrap_or_default().to_owned()),
            "consistency" => options.consistency = text(value).parse()?,
            "write_concern" => options.write_concern = Some(value.to_string().trim_matches('"').parse()?),
            "timeout" => options.timeout = Duration::from_secs_f64(native!(value)),
            "retries" => options.retries = native!(value),
            "max_retry_after" => options.max_retry_after = Duration::from_secs_f64(native!(value)),
            _ => panic!("unknown option {name}"),
        }
    }
    if let Some(size) = step["args"].get("batch_size") {
        options.batch_size = native!(size);
    }
    Ok(())
}

fn connect(step: &Value) -> Result<Client> {
    let mut options = Options::default();
    configure(&mut options, step)?;
    let endpoints: Vec<String> = native!(step["args"]["endpoints"]);
    let Some(files) = step["args"].get("tls") else { return Client::new(endpoints, options) };
    let read = |name: &str| fs::read(text(&files[name])).expect("a TLS file cannot be read");
    let mut tls = Tls::default().trust(&read("ca"))?;
    if files.get("certificate").is_some() {
        tls = tls.identity(&read("certificate"), &read("key"))?;
    }
    Client::with_tls(endpoints, options, tls)
}

fn request(args: &Value) -> Result<Request> {
    let mut path = args["path"].as_str().unwrap_or_default().to_owned();
    for segment in args["segments"].as_array().into_iter().flatten() {
        path = format!("{path}/{}", path_segment(text(segment))?);
    }
    let mut request = Request::new(text(&args["method"]), &path)?;
    if let Some(body) = args.get("body") {
        request = match body.as_str() {
            Some(text) => request.bytes(text.into()),
            None => request.json(body)?,
        };
    }
    for (name, value) in args["params"].as_object().into_iter().flatten() {
        request = request.param(name, text(value));
    }
    Ok(if args["idempotent"] == true { request.idempotent() } else { request })
}

fn run(connected: &Client, step: &Value) -> Result<Value> {
    let mut configured = Ok(());
    let client = connected.with_options(|options| configured = configure(options, step))?;
    configured?;
    let args = &step["args"];
    let name = args["collection"].as_str().or(args["name"].as_str()).unwrap_or_default();
    let tenant = args["tenant_id"].as_str().unwrap_or_default();
    let id = || -> Id { native!(args["id"]) };
    let wait = Duration::from_secs_f64(args["wait"].as_f64().unwrap_or_default());
    let write = args["request_id"].as_str().map_or_else(|| Ok(client.write()), |id| client.with_request_id(id))?;
    Ok(match text(&step["op"]) {
        "create_collection" => json!(write.create_collection(name, &native!(args))?),
        "get_collection" => json!(client.get_collection(name)?),
        "list_collections" => json!(client.list_collections()?),
        "delete_collection" => write.delete_collection(name).map(|()| Value::Null)?,
        "upsert_points" => {
            let points: Vec<Point> = native!(args["points"]);
            json!(write.upsert_points(name, points, &native!(args))?)
        }
        "query" => json!(client.query(name, &native!(args))?),
        "upsert" => {
            let points: Vec<Point> = native!(args["points"]);
            json!(write.upsert(name, points)?)
        }
        "delete" => {
            let ids: Vec<Id> = native!(args["ids"]);
            json!(write.delete(name, ids)?)
        }
        "delete_by_filter" => json!(write.delete_by_filter(name, &args["filter"])?),
        "get" => json!(client.get(name, id())?),
        "update" => json!(write.update(name, id(), &native!(args))?),
        "page" => json!(client.page(name, &native!(args))?),
        "scroll" => {
            let options = PageOptions { limit: native!(args["page_size"]), ..native!(args) };
            json!(client.scroll(name, options).collect::<Result<Vec<_>>>()?)
        }
        "search_batch" => {
            let queries: Vec<QueryOptions> = native!(args["queries"]);
            json!(client.search_batch(name, &queries)?)
        }
        "put_document" => json!(write.put_document(name, &native!(args["document"]))?),
        "put_documents" => {
            let documents: Vec<NewDocument> = native!(args["documents"]);
            json!(write.put_documents(name, documents)?)
        }
        "put_file" => {
            let file = fs::File::open(text(&args["file"])).expect("the file cannot be opened");
            let (metadata, source) = (native!(args["metadata"]), native!(args["source"]));
            let options = FileOptions { metadata, source, no_replace: args["replace"] == false };
            json!(write.put_file(name, text(&args["id"]), file, &options)?)
        }
        "patch_document" => json!(write.patch_document(name, text(&args["id"]), &args["metadata"])?),
        "get_document" => {
            let options = DocumentOptions { without_text: args["with_text"] == false, wait };
            json!(client.get_document(name, text(&args["id"]), &options)?)
        }
        "page_documents" => json!(client.page_documents(name, &native!(args))?),
        "list_documents" => {
            let options = DocumentPageOptions { limit: native!(args["page_size"]), ..native!(args) };
            json!(client.list_documents(name, options).collect::<Result<Vec<_>>>()?)
        }
        "delete_document" => write.delete_document(name, text(&args["id"])).map(|()| Value::Null)?,
        "backlog" => {
            let until_chunks = args["until_chunks"].as_u64().unwrap_or_default();
            json!(client.backlog(name, &BacklogOptions { wait, until_chunks })?)
        }
        "wait_until_embedded" => json!(client.wait_until_embedded(name)?),
        "reembed" => json!(client.reembed(name, text(&args["provider"]))?),
        "cypher" => {
            let timeout = args["timeout"].as_f64().map(Duration::from_secs_f64);
            let options = CypherOptions { timeout, read_only: args["read_only"] == true };
            json!(write.cypher(text(&args["query"]), &args["params"], &options)?)
        }
        "usage" => json!(client.usage()?),
        "quota" => json!(client.quota()?),
        "usage_by_day" => json!(client.usage_by_day(&native!(args))?),
        "cluster_usage_by_day" => json!(client.cluster_usage_by_day(&native!(args))?),
        "usage_reports" => json!(client.usage_reports(&native!(args))?),
        "cluster_usage_reports" => json!(client.cluster_usage_reports(&native!(args))?),
        "create_tenant" => json!(write.create_tenant(name, &native!(args))?),
        "get_tenant" => json!(client.get_tenant(tenant)?),
        "find_tenant" => json!(client.find_tenant(name)?),
        "list_tenants" => json!(client.list_tenants()?),
        "rename_tenant" => json!(write.rename_tenant(tenant, name)?),
        "set_tenant_limits" => {
            let limits: Option<Limits> = native!(args["limits"]);
            json!(write.set_tenant_limits(tenant, &limits.unwrap_or_default())?)
        }
        "suspend_tenant" => write.suspend_tenant(tenant).map(|()| Value::Null)?,
        "resume_tenant" => write.resume_tenant(tenant).map(|()| Value::Null)?,
        "delete_tenant" => json!(write.delete_tenant(tenant, &native!(args))?),
        "create_key" => json!(client.create_key(name, &native!(args))?),
        "list_keys" => json!(client.list_keys()?),
        "revoke_key" => client.revoke_key(text(&args["key_id"])).map(|()| Value::Null)?,
        "request" => {
            let response = write.request(request(args)?)?;
            json!({"status": response.status, "body": response.json::<Value>()?})
        }
        op => panic!("unknown op {op}"),
    })
}

fn main() -> io::Result<()> {
    let mut connected = None;
    for line in io::stdin().lines() {
        let step: Value = serde_json::from_str(&line?)?;
        let outcome = if step["options"]["retries"].as_i64().is_some_and(i64::is_negative) {
            Err(json!({"kind": "Argument", "message": "the type of retries has no negative value"}))
        } else if step["op"] == "connect" {
            connect(&step).map(|client| connected = Some(client)).map(|()| Value::Null).map_err(describe)
        } else {
            run(connected.as_ref().expect("the first step is not connect"), &step).map_err(describe)
        };
        println!("{}", outcome.map_or_else(|error| json!({"error": error}), |result| json!({"ok": result})));
    }
    Ok(())
}
