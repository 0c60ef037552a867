//! Makes every call that Waggle makes, through HiveHub's own SDK, and asserts what mock-hub answers.
//! Arguments: the URL, the service key, and a new user who may have 1 collection, 50 vectors and 7 nodes.

use hivehub_internal_sdk::models::{
    AccessKeyPermission, CreateCollectionRequest, GenerateAccessKeyRequest, NexusUpdateUsageRequest, QuotaCheckRequest,
    ServiceType, UpdateUsageRequest,
};
use hivehub_internal_sdk::{HiveHubCloudClient, HiveHubCloudError};

type Outcome = Result<(), Box<dyn std::error::Error>>;

async fn collections(hub: &HiveHubCloudClient, user: &str) -> Outcome {
    let (api, user) = (hub.vectorizer(), user.parse()?);
    let named = |name: &str| CreateCollectionRequest { collection_name: name.into(), project_id: user, dimension: 3 };
    let id = api.create_collection(&user, &named("docs")).await?.collection_id;
    assert!(!api.create_collection(&user, &named("docs")).await?.created);
    assert!(matches!(api.create_collection(&user, &named("more")).await, Err(HiveHubCloudError::QuotaExceeded(_))));
    assert!(matches!(api.get_user_collections(&id).await, Err(HiveHubCloudError::NotFound(_))));
    for vector_count in [30, 20] {
        let updated = api.update_usage(&id, &UpdateUsageRequest { vector_count, storage_bytes: 900 }).await?;
        assert_eq!(updated.quota.current_vectors, vector_count);
    }
    let listed = api.get_user_collections(&user).await?;
    assert_eq!((listed.collection_limit, listed.collections[0].vector_count), (1, 20));
    let validation = api.validate_collection(&id, &user).await?;
    assert_eq!((validation.valid, validation.quota.max_vectors), (true, 50));
    let growth =
        QuotaCheckRequest { project_id: user.to_string(), operation: "insert".into(), estimated_size: Some(31) };
    let verdict = api.check_quota(&growth).await?;
    assert_eq!((verdict.allowed, verdict.remaining), (false, Some(30)));
    Ok(())
}

async fn graph(hub: &HiveHubCloudClient, user: &str) -> Outcome {
    let (api, user) = (hub.nexus(), user.parse()?);
    let usage =
        NexusUpdateUsageRequest { nodes_created: 4, relationships_created: 2, storage_bytes: 500, credits_used: 0 };
    api.update_usage(&user, &usage).await?;
    let quota = api.get_user_database(&user).await?.quota;
    assert_eq!((quota.max_nodes, quota.current_nodes, quota.current_relationships), (7, 4, 2));
    Ok(())
}

async fn access_keys(hub: &HiveHubCloudClient) -> Outcome {
    let api = hub.access_keys();
    let wanted = GenerateAccessKeyRequest {
        service: ServiceType::Vectorizer,
        name: "ci".into(),
        permissions: vec![AccessKeyPermission::Read, AccessKeyPermission::Write, AccessKeyPermission::Delete],
        expires_at: Some("2099-01-01T00:00:00Z".parse()?),
    };
    let id = api.generate(&wanted).await?.access_key_id;
    assert_eq!(api.list(Some(ServiceType::Vectorizer)).await?.keys[0].expires_at, wanted.expires_at);
    assert!(api.revoke(&id).await?.success);
    assert!(!api.get(&id).await?.active);
    assert!(matches!(api.revoke(&id).await, Err(HiveHubCloudError::BadRequest(_))));
    Ok(())
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Outcome {
    let arguments: Vec<String> = std::env::args().collect();
    let [_, url, key, user] = arguments.as_slice() else { return Err("usage: URL SERVICE_KEY USER".into()) };
    let hub = HiveHubCloudClient::new(key.clone(), url.clone())?;
    collections(&hub, user).await?;
    graph(&hub, user).await?;
    access_keys(&hub).await?;
    let stranger = HiveHubCloudClient::new("another key".into(), url.clone())?;
    let refused = stranger.vectorizer().get_user_collections(&user.parse()?).await;
    assert!(matches!(refused, Err(HiveHubCloudError::Authentication(_))));
    Ok(())
}
