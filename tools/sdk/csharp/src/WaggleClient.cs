using System.Globalization;
using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Nodes;

namespace Waggle;

/// <summary>
/// A client of one node, or of several nodes of one cluster. Threads can share it. To repeat a write whose outcome is
/// unknown, pass <see cref="WaggleException.RequestId"/> as its <c>requestId</c>, with the same other arguments.
/// </summary>
public sealed partial class WaggleClient : IDisposable
{
    private const int MaxBatchQueries = 100;

    private readonly Transport _transport;
    private readonly bool _ownsTransport;

    /// <summary>A client of these http or https URLs. It does not connect yet.</summary>
    public WaggleClient(IEnumerable<string> endpoints, ClientOptions? options = null, SslClientAuthenticationOptions? tls = null) =>
        (Options, _transport, _ownsTransport) = ((options ?? new()).Checked(), new Transport(endpoints, tls), true);

    private WaggleClient(Transport transport, ClientOptions options) => (Options, _transport) = (options.Checked(), transport);

    public ClientOptions Options { get; }

    /// <summary>Percent-encodes a name or id for a path, including <c>/</c>, and the dots of <c>.</c> and <c>..</c>.</summary>
    public static string PathSegment(string value)
    {
        ArgumentException.ThrowIfNullOrEmpty(value);
        return value is "." or ".." ? value.Replace(".", "%2E") : Uri.EscapeDataString(Wire.Exact(value));
    }

    /// <summary>A client with another key or other options. It uses this one's connections, and need not be disposed.</summary>
    public WaggleClient WithOptions(Func<ClientOptions, ClientOptions> change) => new(_transport, change(Options));

    public void Dispose()
    {
        if (_ownsTransport)
        {
            _transport.Dispose();
        }
    }

    /// <summary>Throws <see cref="ConflictException"/> if the name is taken.</summary>
    public Task<CollectionInfo> CreateCollectionAsync(
        string name, CollectionConfig? config = null, string? requestId = null, CancellationToken cancellationToken = default)
    {
        var body = Wire.Merge(config ?? new(), ("name", Wire.Exact(name)));
        return ReadAsync<CollectionInfo>(Call.Post("/collections", body, Wire.RequestIdOrNew(requestId)), cancellationToken);
    }

    public Task<CollectionInfo> GetCollectionAsync(string name, CancellationToken cancellationToken = default) =>
        ReadAsync<CollectionInfo>(Call.Get(Wire.CollectionPath(name)), cancellationToken);

    public async Task<IReadOnlyList<CollectionInfo>> ListCollectionsAsync(CancellationToken cancellationToken = default)
    {
        var found = new List<CollectionInfo>();
        while (true)
        {
            var page = await ReadAsync<CollectionsReply>(Call.Get($"/collections?offset={found.Count}"), cancellationToken).ConfigureAwait(false);
            found.AddRange(page.Collections);
            if (page.Collections.Length == 0 || found.Count >= page.Total)
            {
                return found;
            }
        }
    }

    public Task DeleteCollectionAsync(string name, string? requestId = null, CancellationToken cancellationToken = default) =>
        SendAsync(new(HttpMethod.Delete, Wire.CollectionPath(name), null, Wire.RequestIdOrNew(requestId)), cancellationToken);

    /// <summary>Writes any number of vectors and texts, and creates a missing collection. Ends with <see cref="BatchException"/> if some failed.</summary>
    public Task<BatchResult> UpsertPointsAsync(
        string collection, IEnumerable<Point> points, Chunking? chunking = null, string? requestId = null, CancellationToken cancellationToken = default)
    {
        var path = $"{Wire.CollectionPath(collection)}/points";
        var members = Wire.Merge(chunking ?? new(), ("continue_on_error", true));
        return new BatchWriter(this, path, "points", members, Wire.RequestIdOrNew(requestId)).WriteAsync(points, cancellationToken);
    }

    /// <summary><see cref="UpsertPointsAsync"/> with the default chunking.</summary>
    public Task<BatchResult> UpsertAsync(
        string collection, IEnumerable<Point> points, string? requestId = null, CancellationToken cancellationToken = default) =>
        UpsertPointsAsync(collection, points, null, requestId, cancellationToken);

    /// <summary>Deletes points and texts. Ids that do not exist are no error, and are listed in Missing.</summary>
    public Task<BatchResult> DeleteAsync(
        string collection, IEnumerable<PointId> ids, string? requestId = null, CancellationToken cancellationToken = default) =>
        new BatchWriter(this, "/batch_delete", "ids", new { collection = Wire.Exact(collection) }, Wire.RequestIdOrNew(requestId))
            .WriteAsync(ids, cancellationToken);

    /// <summary>Returns the number of deleted points.</summary>
    public async Task<long> DeleteByFilterAsync(
        string collection, JsonObject filter, string? requestId = null, CancellationToken cancellationToken = default)
    {
        var path = $"{Wire.CollectionPath(collection)}/vectors/delete_by_filter";
        var call = Call.Post(path, new { filter, WithResults = false }, Wire.RequestIdOrNew(requestId));
        return (await ReadAsync<DeletedReply>(call, cancellationToken).ConfigureAwait(false)).Deleted;
    }

    /// <summary>Reads a point or a whole text. Throws <see cref="NotFoundException"/> if there is none.</summary>
    public async Task<StoredPoint> GetAsync(string collection, PointId id, CancellationToken cancellationToken = default)
    {
        var call = Call.Post("/vector", new { collection = Wire.Exact(collection), id });
        var response = await SendAsync(call, cancellationToken).ConfigureAwait(false);
        return response.Json<StoredPoint>() with { StalenessMs = response.StalenessMs };
    }

    /// <summary>Throws <see cref="ConflictException"/> if IfVersion does not match.</summary>
    public Task<StoredPoint> UpdateAsync(
        string collection, PointId id, Changes changes, string? requestId = null, CancellationToken cancellationToken = default)
    {
        var body = Wire.Merge(changes, ("collection", Wire.Exact(collection)), ("id", id));
        return ReadAsync<StoredPoint>(Call.Post("/update", body, Wire.RequestIdOrNew(requestId)), cancellationToken);
    }

    /// <summary>Reads one page of points, in the byte order of their ids.</summary>
    public async Task<Page> PageAsync(string collection, PageOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new();
        var parameters = new Dictionary<string, string>
        {
            // An empty cursor lets the node end a large first page early instead of refusing it.
            ["cursor"] = options.Cursor ?? "",
            ["limit"] = options.Limit.ToString(CultureInfo.InvariantCulture),
            ["include_vectors"] = options.IncludeVectors ? "true" : "false",
        };
        if (options.Filter is not null)
        {
            parameters["filter"] = Encoding.UTF8.GetString(Wire.Encode(options.Filter));
        }
        var call = Call.Get(Wire.WithParams($"{Wire.CollectionPath(collection)}/vectors", parameters));
        var response = await SendAsync(call, cancellationToken).ConfigureAwait(false);
        var (page, stalenessMs) = (response.Json<PageReply>(), response.StalenessMs);
        return new([.. page.Vectors.Select(point => point with { StalenessMs = stalenessMs })], page.NextCursor, stalenessMs);
    }

    /// <summary>Iterates over all matching points, and reads a page at a time.</summary>
    public async IAsyncEnumerable<StoredPoint> ScrollAsync(
        string collection, PageOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        options ??= new();
        do
        {
            var page = await PageAsync(collection, options, cancellationToken).ConfigureAwait(false);
            foreach (var point in page.Points)
            {
                yield return point;
            }
            options = options with { Cursor = page.NextCursor };
        }
        while (options.Cursor is not null);
    }

    /// <summary>Searches by words, by meaning or by both.</summary>
    public async Task<SearchResult> QueryAsync(string collection, QueryOptions options, CancellationToken cancellationToken = default)
    {
        var response = await SendAsync(Call.Post($"{Wire.CollectionPath(collection)}/query", options), cancellationToken).ConfigureAwait(false);
        var reply = response.Json<SearchReply>();
        return new(reply.Results, response.StalenessMs) { Mode = reply.Mode };
    }

    /// <summary>Like <see cref="QueryAsync"/>, for any number. Ends with <see cref="BatchException"/> if some failed.</summary>
    public async Task<IReadOnlyList<SearchResult>> SearchBatchAsync(
        string collection, IEnumerable<QueryOptions> queries, CancellationToken cancellationToken = default)
    {
        var results = new List<SearchResult?>();
        var failures = new List<ItemFailure>();
        foreach (var batch in queries.Chunk(MaxBatchQueries))
        {
            var call = Call.Post($"{Wire.CollectionPath(collection)}/query/batch", new { queries = batch }) with { ReportsItems = true };
            var response = await SendAsync(call, cancellationToken).ConfigureAwait(false);
            foreach (var row in Report.Of(response, batch.Length).Rows)
            {
                if (row.Status != "ok")
                {
                    failures.Add(new(results.Count, row.Code, row.Error));
                }
                results.Add(row.Status == "ok" ? new(row.Results ?? throw response.Unexpected(), response.StalenessMs) { Mode = row.Mode } : null);
            }
        }
        return failures.Count == 0 ? [.. results.OfType<SearchResult>()] : throw new BatchException(failures, results.Count) { Results = results };
    }

    /// <summary>
    /// Runs one statement on the tenant's graph, as one transaction. The parameters are the properties of an object, or a
    /// dictionary. An error in the statement has a <see cref="WaggleException.Position"/>.
    /// </summary>
    public async Task<CypherResult> CypherAsync(
        string query, object? parameters = null, CypherOptions? options = null, string? requestId = null, CancellationToken cancellationToken = default)
    {
        options ??= new();
        if (options.Timeout <= TimeSpan.Zero)
        {
            throw new ArgumentException("The timeout must be positive", nameof(options));
        }
        long? timeoutMs = options.Timeout is { } timeout ? (long)Math.Ceiling(timeout.TotalMilliseconds) : null;
        var body = new CypherRequest(Wire.Exact(query), parameters, timeoutMs, options.ReadOnly ? true : null);
        var call = Call.Post("/cypher", body, options.ReadOnly ? null : Wire.RequestIdOrNew(requestId));
        var reply = await ReadAsync<CypherReply>(call with { DeadlineIsFinal = true }, cancellationToken).ConfigureAwait(false);
        return new(reply.Columns, reply.Rows, reply.Stats);
    }

    /// <summary>The tenant's metered usage.</summary>
    public async Task<Usage> UsageAsync(CancellationToken cancellationToken = default) =>
        (await ReadAsync<UsageReply>(Call.Get("/hub/usage/statistics"), cancellationToken).ConfigureAwait(false)).Stats;

    /// <summary>The tenant's limits, and how much of each is used.</summary>
    public async Task<Quota> QuotaAsync(CancellationToken cancellationToken = default) =>
        (await ReadAsync<QuotaReply>(Call.Get("/hub/usage/quota"), cancellationToken).ConfigureAwait(false)).Quota;

    /// <summary>Calls any route. Encode the names and ids in the path with <see cref="PathSegment"/>.</summary>
    public async Task<Response> RequestAsync(
        HttpMethod method, string path, RequestOptions? options = null, string? requestId = null, CancellationToken cancellationToken = default)
    {
        options ??= new();
        if (!path.StartsWith('/') || !Wire.IsVisibleAscii(path) || path.Contains('#') || path.Split('?')[0].Split('/').Any(part => part is "." or ".."))
        {
            throw new ArgumentException("The path must start with '/', and its names and ids must be encoded with PathSegment", nameof(path));
        }
        KeyValuePair<string, string>[] headers = [.. options.Headers ?? Enumerable.Empty<KeyValuePair<string, string>>()];
        foreach (var (name, value) in headers)
        {
            if (name == "" || !name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_') || value.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            {
                throw new ArgumentException($"The header '{name}' has a character that cannot be sent", nameof(options));
            }
        }
        var reads = method == HttpMethod.Get || method == HttpMethod.Head;
        var body = await Wire.ContentAsync(options.Body, cancellationToken).ConfigureAwait(false);
        var call = new Call(method, Wire.WithParams(path, options.Params), body, reads ? null : Wire.RequestIdOrNew(requestId));
        return await SendAsync(call with { Idempotent = reads || options.Idempotent, Headers = headers }, cancellationToken).ConfigureAwait(false);
    }

    internal Task<Response> SendAsync(Call call, CancellationToken cancellationToken) => _transport.SendAsync(call, Options, cancellationToken);

    private async Task<T> ReadAsync<T>(Call call, CancellationToken cancellationToken) =>
        (await SendAsync(call, cancellationToken).ConfigureAwait(false)).Json<T>();

    private sealed record CollectionsReply(CollectionInfo[] Collections, int Total);
    private sealed record DeletedReply(long Deleted);
    private sealed record PageReply(StoredPoint[] Vectors, string? NextCursor = null);
    private sealed record SearchReply(Hit[] Results, QueryMode? Mode = null);
    private sealed record UsageReply(Usage Stats);
    private sealed record QuotaReply(Quota Quota);
}
