//! Usage: vectorizer-scenario BASE_URL [API_KEY]. Drives an empty tenant through Vectorizer's Rust SDK.

use serde_json::{from_value, json};
use vectorizer_sdk::{ClientConfig, Result, SearchByFileRequest, SimilarityMetric, VectorizerClient};

/// One of the SDK's request types, with its optional fields unset.
macro_rules! request {
    ($($json:tt)+) => {
        from_value(json!($($json)+)).expect("a valid request")
    };
}

macro_rules! ids {
    ($found:expr) => {
        $found.results.iter().map(|hit| hit.id.as_str()).collect::<Vec<_>>()
    };
}

async fn collections(client: &VectorizerClient) -> Result<()> {
    assert_eq!(client.health_check().await?.status, "healthy");
    assert!(client.list_collections().await?.is_empty());
    assert_eq!(client.create_collection("notes", 384, None).await?.name, "notes");
    client.create_collection("points", 2, Some(SimilarityMetric::DotProduct)).await?;
    let listed = client.list_collections().await?;
    let shown: Vec<_> = listed.iter().map(|one| (one.name.as_str(), one.dimension, one.metric.as_deref())).collect();
    assert_eq!(shown, [("notes", 384, Some("Cosine")), ("points", 2, Some("DotProduct"))]);
    Ok(())
}

async fn texts(client: &VectorizerClient) -> Result<()> {
    let bees = request!([{"id": "bees", "text": "bees make honey", "metadata": {"file_path": "a.md"}}]);
    let inserted = client.insert_texts("notes", bees).await?;
    assert!(inserted.success);
    assert_eq!(inserted.results[0].vector_ids, ["bees"]);
    let bears = request!([{"id": "bears", "text": "bears steal honey from hives", "metadata": {"kind": "mammal"}}]);
    assert_eq!(client.batch_insert_texts("notes", bears).await?.successful, 1);
    assert_eq!(client.insert_text("notes", "ants", "ants dig tunnels", None).await?.id, "ants");
    assert_eq!(client.get_collection_info("notes").await?.vector_count, 3);
    let embedded = client.embed_text("honey", None).await?;
    assert_eq!((embedded.embedding.len(), embedded.provider.as_str()), (512, "bm25"));
    Ok(())
}

async fn searches(client: &VectorizerClient) -> Result<()> {
    let found = client.search_vectors("notes", "honey", None, None).await?;
    assert_eq!(ids!(found), ["bees", "bears"]);
    assert_eq!(found.results[0].content.as_deref(), Some("bees make honey"));
    let file = SearchByFileRequest { file_path: "a.md".into(), limit: None };
    assert_eq!(ids!(client.search_by_file("notes", file).await?), ["bees"]);
    let semantic = request!({"collection": "notes", "query": "bees honey", "similarity_threshold": 0.6});
    assert_eq!(ids!(client.semantic_search(semantic).await?), ["bees"]);
    let contextual = request!({"collection": "notes", "query": "honey", "context_filters": {"kind": "mammal"}});
    assert_eq!(ids!(client.contextual_search(contextual).await?), ["bears"]);
    assert_eq!(ids!(client.intelligent_search(request!({"query": "tunnels"})).await?), ["ants"]);
    let several = request!({"query": "honey", "collections": ["notes", "points"]});
    assert_eq!(ids!(client.multi_collection_search(several).await?), ["bees", "bears"]);
    let hybrid = request!({"collection": "notes", "query": "bees honey", "final_k": 2});
    assert_eq!(ids!(client.hybrid_search(hybrid).await?), ["bees", "bears"]);
    Ok(())
}

async fn vectors(client: &VectorizerClient) -> Result<()> {
    let raw = request!([{"id": "x", "embedding": [1, 0]}, {"id": "y", "embedding": [0, 1]}, {"embedding": [1]}]);
    let inserted = client.insert_vectors("points", raw).await?;
    assert_eq!((inserted.total, inserted.successful, inserted.failed), (3, 2, 1));
    assert_eq!(inserted.results[1].client_id, "y");
    let found = client.batch_search("points", request!([{"vector": [0, 2], "limit": 1}])).await?;
    assert_eq!(ids!(found[0]), ["y"]);
    client.update_vector("points", "x", request!({"id": "x", "metadata": {"n": 2}})).await?;
    let updates = request!([{"id": "x", "vector": [3, 0]}]);
    assert_eq!(client.batch_update_vectors("points", updates).await?.successful, 1);
    let stored = client.get_vector("points", "x").await?;
    assert_eq!((json!(stored.data), json!(stored.metadata)), (json!([3.0, 0.0]), json!({"n": 2})));
    let stats = client.get_stats().await?;
    assert_eq!((stats.collections, stats.total_vectors), (2, 5));
    client.delete_vector("points", "x").await?;
    let deleted = client.delete_vectors("points", &["x".into(), "y".into()]).await?;
    assert_eq!((deleted.deleted, deleted.failed), (1, 1));
    assert_eq!(client.list_vectors("points", None, None).await?.total, 0);
    client.delete_collection("points").await?;
    assert_eq!(client.list_collections().await?.len(), 1);
    Ok(())
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    let mut arguments = std::env::args().skip(1);
    let client = VectorizerClient::new(ClientConfig {
        base_url: arguments.next(),
        api_key: arguments.next(),
        timeout_secs: Some(120),
        ..ClientConfig::default()
    })?;
    collections(&client).await?;
    texts(&client).await?;
    searches(&client).await?;
    vectors(&client).await?;
    println!("passed");
    Ok(())
}
