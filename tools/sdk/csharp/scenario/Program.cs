// The C# SDK's scenario program: see ../../README.md.
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Waggle;

var json = new JsonSerializerOptions
{
    PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
    Converters = { new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower) },
};
WaggleClient? connected = null;
while (Console.ReadLine() is { } line)
{
    object reply;
    try
    {
        reply = new { Ok = await TakeAsync(JsonNode.Parse(line)!) };
    }
    catch (WaggleException error)
    {
        reply = new { Error = Describe(error) };
    }
    catch (ArgumentException error)
    {
        reply = new { Error = new { Kind = "Argument", error.Message } };
    }
    catch (OperationCanceledException)
    {
        reply = new { Error = new { Kind = "Cancelled" } };
    }
    Console.WriteLine(JsonSerializer.Serialize(reply, json));
}

T Native<T>(JsonNode? value) => value.Deserialize<T>(json)!;

static object Describe(WaggleException error) => new
{
    Kind = error.GetType().Name[..^"Exception".Length],
    error.Message,
    error.Code,
    error.Status,
    error.Details,
    RetryAfter = error.RetryAfter?.TotalSeconds,
    error.CorrelationId,
    error.OutcomeUnknown,
    error.RequestId,
    error.Partial,
    error.Position,
    (error as BatchException)?.Failures,
    (error as BatchException)?.Results,
};

// Gives a parameter the type that a user would pass.
static object? Parameter(JsonNode? value) => value?.GetValueKind() switch
{
    null => null,
    JsonValueKind.Object => value.AsObject().ToDictionary(member => member.Key, member => Parameter(member.Value)),
    JsonValueKind.Array => value.AsArray().Select(Parameter).ToList(),
    JsonValueKind.String => (string?)value,
    JsonValueKind.Number when value.ToJsonString().AsSpan().ContainsAny(".eE") => (double)value,
    JsonValueKind.Number => value.AsValue().TryGetValue(out long integer) ? integer : (object)(ulong)value,
    _ => (bool)value,
};

static CypherOptions StatementOptions(JsonNode arguments) => new()
{
    Timeout = (double?)arguments["timeout"] is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
    ReadOnly = (bool?)arguments["read_only"] ?? false,
};

static ClientOptions Configure(ClientOptions options, JsonNode step)
{
    foreach (var (name, value) in step["options"]!.AsObject())
    {
        options = name switch
        {
            "api_key" => options with { ApiKey = (string?)value },
            "tenant" => options with { Tenant = (string?)value is { Length: 36 } tenant ? Guid.Parse(tenant) : null },
            "consistency" => options with { Consistency = Consistency.Parse($"{value}") },
            "write_concern" => options with { WriteConcern = WriteConcern.Parse($"{value}") },
            "timeout" => options with { Timeout = TimeSpan.FromSeconds((double)value!) },
            "retries" => options with { Retries = (int)value! },
            "max_retry_after" => options with { MaxRetryAfter = TimeSpan.FromSeconds((double)value!) },
            _ => throw new InvalidDataException($"Unknown option {name}"),
        };
    }
    return options with { BatchSize = (int?)step["args"]!["batch_size"] ?? options.BatchSize };
}

static SslClientAuthenticationOptions Tls(JsonNode files)
{
    var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
    policy.CustomTrustStore.ImportFromPemFile((string)files["ca"]!);
    var tls = new SslClientAuthenticationOptions { CertificateChainPolicy = policy };
    if ((string?)files["certificate"] is { } certificate)
    {
        tls.ClientCertificates = [X509Certificate2.CreateFromPemFile(certificate, (string?)files["key"])];
    }
    return tls;
}

async Task<object?> TakeAsync(JsonNode step)
{
    var (op, arguments) = ((string?)step["op"], step["args"]!);
    if (op == "connect")
    {
        connected?.Dispose();
        var tls = arguments["tls"] is { } files ? Tls(files) : null;
        connected = new WaggleClient(Native<string[]>(arguments["endpoints"]), Configure(new(), step), tls);
        return null;
    }
    using var cancellation = new CancellationTokenSource();
    if ((double?)step["cancel_after"] is { } seconds)
    {
        cancellation.CancelAfter(TimeSpan.FromSeconds(seconds));
    }
    // Disposing a derived client must leave the connections to its parent.
    using var client = connected!.WithOptions(options => Configure(options, step));
    return await RunAsync(client, op, arguments, cancellation.Token);
}

async Task<object?> RunAsync(WaggleClient client, string? op, JsonNode arguments, CancellationToken token)
{
    var name = (string?)(arguments["collection"] ?? arguments["name"]) ?? "";
    var requestId = (string?)arguments["request_id"];
    var tenant = (Guid?)arguments["tenant_id"] ?? default;
    var withoutResult = op switch
    {
        "delete_collection" => client.DeleteCollectionAsync(name, requestId, token),
        "delete_document" => client.DeleteDocumentAsync(name, Native<PointId>(arguments["id"]), requestId, token),
        "suspend_tenant" => client.SuspendTenantAsync(tenant, requestId, token),
        "resume_tenant" => client.ResumeTenantAsync(tenant, requestId, token),
        "revoke_key" => client.RevokeKeyAsync((string)arguments["key_id"]!, token),
        _ => null,
    };
    if (withoutResult is not null)
    {
        await withoutResult;
        return null;
    }
    if (op == "request")
    {
        var path = (string?)arguments["path"]
            ?? string.Concat(Native<string[]>(arguments["segments"]).Select(segment => $"/{WaggleClient.PathSegment(segment)}"));
        var options = Native<RequestOptions>(arguments) with { Body = Parameter(arguments["body"]) };
        var response = await client.RequestAsync(new((string)arguments["method"]!), path, options, requestId, token);
        return new { response.Status, Body = response.Json<JsonNode>() };
    }
    if (op == "put_file")
    {
        await using var file = File.OpenRead((string)arguments["file"]!);
        return await client.PutFileAsync(name, (string)arguments["id"]!, file, Native<PutFileOptions>(arguments), requestId, token);
    }
    var wait = TimeSpan.FromSeconds((double?)arguments["wait"] ?? 0);
    return op switch
    {
        "create_collection" => await client.CreateCollectionAsync(name, Native<CollectionConfig>(arguments), requestId, token),
        "get_collection" => await client.GetCollectionAsync(name, token),
        "list_collections" => await client.ListCollectionsAsync(token),
        "upsert_points" => await client.UpsertPointsAsync(name, Native<Point[]>(arguments["points"]), Native<Chunking>(arguments), requestId, token),
        "query" => await client.QueryAsync(name, Native<QueryOptions>(arguments), token),
        "upsert" => await client.UpsertAsync(name, Native<Point[]>(arguments["points"]), requestId, token),
        "delete" => await client.DeleteAsync(name, Native<PointId[]>(arguments["ids"]), requestId, token),
        "delete_by_filter" => await client.DeleteByFilterAsync(name, arguments["filter"]!.AsObject(), requestId, token),
        "get" => await client.GetAsync(name, Native<PointId>(arguments["id"]), token),
        "update" => await client.UpdateAsync(name, Native<PointId>(arguments["id"]), Native<Changes>(arguments), requestId, token),
        "page" => await client.PageAsync(name, Native<PageOptions>(arguments), token),
        "scroll" => await client.ScrollAsync(name, Native<PageOptions>(arguments) with { Limit = (int?)arguments["page_size"] ?? 100 }, token).ToListAsync(token),
        "search_batch" => await client.SearchBatchAsync(name, Native<QueryOptions[]>(arguments["queries"]), token),
        "put_document" => await client.PutDocumentAsync(name, Native<NewDocument>(arguments["document"]), requestId, token),
        "put_documents" => await client.PutDocumentsAsync(name, Native<NewDocument[]>(arguments["documents"]), requestId, token),
        "patch_document" => await client.PatchDocumentAsync(name, Native<PointId>(arguments["id"]), arguments["metadata"]!.AsObject(), requestId, token),
        "get_document" => await client.GetDocumentAsync(name, Native<PointId>(arguments["id"]), new() { WithText = (bool?)arguments["with_text"] ?? true, Wait = wait }, token),
        "page_documents" => await client.PageDocumentsAsync(name, Native<DocumentPageOptions>(arguments), token),
        "list_documents" => await client.ListDocumentsAsync(name, Native<DocumentPageOptions>(arguments) with { Limit = (int?)arguments["page_size"] ?? 100 }, token).ToListAsync(token),
        "backlog" => await client.BacklogAsync(name, new(wait, (long?)arguments["until_chunks"] ?? 0), token),
        "wait_until_embedded" => await client.WaitUntilEmbeddedAsync(name, token),
        "reembed" => await client.ReembedAsync(name, (string)arguments["provider"]!, token),
        "cypher" => await client.CypherAsync((string)arguments["query"]!, Parameter(arguments["params"]), StatementOptions(arguments), requestId, token),
        "usage" => await client.UsageAsync(token),
        "quota" => await client.QuotaAsync(token),
        "usage_by_day" => await client.UsageByDayAsync(Native<Period>(arguments), token),
        "cluster_usage_by_day" => await client.ClusterUsageByDayAsync(Native<Period>(arguments), token),
        "usage_reports" => await client.UsageReportsAsync(Native<Period>(arguments), token),
        "cluster_usage_reports" => await client.ClusterUsageReportsAsync(Native<Period>(arguments), token),
        "create_tenant" => await client.CreateTenantAsync(name, Native<TenantOptions>(arguments), requestId, token),
        "get_tenant" => await client.GetTenantAsync(tenant, token),
        "find_tenant" => await client.FindTenantAsync(name, token),
        "list_tenants" => await client.ListTenantsAsync(token),
        "rename_tenant" => await client.RenameTenantAsync(tenant, name, requestId, token),
        "set_tenant_limits" => await client.SetTenantLimitsAsync(tenant, Native<Dictionary<LimitName, ulong?>>(arguments["limits"]), requestId, token),
        "delete_tenant" => await client.DeleteTenantAsync(tenant, (bool?)arguments["keep_backups"] ?? false, requestId, token),
        "create_key" => await client.CreateKeyAsync(name, Native<KeyOptions>(arguments), token),
        "list_keys" => await client.ListKeysAsync(token),
        _ => throw new InvalidDataException($"Unknown op {op}"),
    };
}
