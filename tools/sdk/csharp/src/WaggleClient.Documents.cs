using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;

namespace Waggle;

public sealed partial class WaggleClient
{
    private const int MaxDocumentBatchBytes = 1 << 20;
    private static readonly TimeSpan PollTime = TimeSpan.FromSeconds(10);

    /// <summary>Returns when the text is durable, which can be before it is embedded. Waits while the backlog is full.</summary>
    public async Task<DocumentPut> PutDocumentAsync(
        string collection, NewDocument document, string? requestId = null, CancellationToken cancellationToken = default)
    {
        var call = new Call(HttpMethod.Put, DocumentPath(collection, document.Id), Wire.Encode(document), Wire.RequestIdOrNew(requestId));
        return (await PutWhenThereIsRoomAsync(collection, call, cancellationToken).ConfigureAwait(false)).Json<DocumentPut>();
    }

    /// <summary>Like <see cref="PutDocumentAsync"/>, for any number. Ends with <see cref="BatchException"/> if some were rejected.</summary>
    public Task<BatchResult> PutDocumentsAsync(
        string collection, IEnumerable<NewDocument> documents, string? requestId = null, CancellationToken cancellationToken = default)
    {
        var path = $"{Wire.CollectionPath(collection)}/documents";
        var writer = new BatchWriter(this, path, "documents", new { }, Wire.RequestIdOrNew(requestId))
        {
            MaxBytes = MaxDocumentBatchBytes,
            Send = (call, token) => PutWhenThereIsRoomAsync(collection, call, token),
        };
        return writer.WriteAsync(documents, cancellationToken);
    }

    /// <summary>Like <see cref="PutDocumentAsync"/>, for a file that the node reads; see Warnings. The ending of the id chooses the format.</summary>
    public async Task<DocumentPut> PutFileAsync(
        string collection, string id, Stream content, PutFileOptions? options = null, string? requestId = null, CancellationToken cancellationToken = default)
    {
        options ??= new();
        var target = Wire.WithParams($"{Wire.CollectionPath(collection)}/files/{PathSegment(id)}", Wire.ParamsOf(options with { Metadata = null }));
        var body = await Wire.ContentAsync(content, cancellationToken).ConfigureAwait(false) ?? [];
        var mediaType = "application/octet-stream";
        if (options.Metadata is not null)
        {
            // The boundary is not random, because a repeated request id needs the same body.
            using var form = new MultipartFormDataContent(Convert.ToHexString(System.Security.Cryptography.SHA256.HashData(body)))
            {
                { new ByteArrayContent(Wire.Encode(options.Metadata)), "metadata" },
                { new ByteArrayContent(body), "file" },
            };
            body = await form.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
            mediaType = $"{form.Headers.ContentType}";
        }
        var call = new Call(HttpMethod.Put, target, body, Wire.RequestIdOrNew(requestId)) { Headers = [new("Content-Type", mediaType)] };
        return (await PutWhenThereIsRoomAsync(collection, call, cancellationToken).ConfigureAwait(false)).Json<DocumentPut>();
    }

    /// <summary>Merges the metadata into the document's, where null removes a member. Returns the document without its text.</summary>
    public Task<StoredDocument> PatchDocumentAsync(
        string collection, PointId id, JsonObject metadata, string? requestId = null, CancellationToken cancellationToken = default)
    {
        var call = new Call(HttpMethod.Patch, DocumentPath(collection, id), Wire.Encode(new { metadata }), Wire.RequestIdOrNew(requestId));
        return ReadAsync<StoredDocument>(call, cancellationToken);
    }

    /// <summary>Throws <see cref="NotFoundException"/> if there is none.</summary>
    public Task<StoredDocument> GetDocumentAsync(
        string collection, PointId id, DocumentOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new();
        var parameters = WaitParameters(options.Wait);
        parameters["with_text"] = options.WithText ? "true" : "false";
        return ReadAsync<StoredDocument>(Call.Get(Wire.WithParams(DocumentPath(collection, id), parameters)), cancellationToken);
    }

    /// <summary>Reads one page of documents, without their texts.</summary>
    public Task<DocumentPage> PageDocumentsAsync(string collection, DocumentPageOptions? options = null, CancellationToken cancellationToken = default)
    {
        var parameters = Wire.ParamsOf(options ?? new()).Where(parameter => parameter.Key != "descending");
        if (options is { Descending: true })
        {
            parameters = parameters.Append(new("direction", "desc"));
        }
        return ReadAsync<DocumentPage>(Call.Get(Wire.WithParams($"{Wire.CollectionPath(collection)}/documents", parameters)), cancellationToken);
    }

    /// <summary>Iterates over all matching documents without their texts, and reads a page at a time.</summary>
    public async IAsyncEnumerable<StoredDocument> ListDocumentsAsync(
        string collection, DocumentPageOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        options ??= new();
        do
        {
            var page = await PageDocumentsAsync(collection, options, cancellationToken).ConfigureAwait(false);
            foreach (var document in page.Documents)
            {
                yield return document;
            }
            options = options with { Cursor = page.NextCursor };
        }
        while (options.Cursor is not null);
    }

    /// <summary>Deletes a document, with a pending version. Throws <see cref="NotFoundException"/> if there is none.</summary>
    public Task DeleteDocumentAsync(string collection, PointId id, string? requestId = null, CancellationToken cancellationToken = default) =>
        SendAsync(new(HttpMethod.Delete, DocumentPath(collection, id), null, Wire.RequestIdOrNew(requestId)), cancellationToken);

    /// <summary>What waits for the model.</summary>
    public Task<Backlog> BacklogAsync(string collection, BacklogOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new();
        var parameters = WaitParameters(options.Wait);
        parameters["until_chunks"] = options.UntilChunks.ToString(CultureInfo.InvariantCulture);
        return ReadAsync<Backlog>(Call.Get(Wire.WithParams($"{Wire.CollectionPath(collection)}/backlog", parameters)), cancellationToken);
    }

    /// <summary>Returns when no document is pending; see Failed. Throws <see cref="UnavailableException"/> if the embedding stays stalled.</summary>
    public Task<Backlog> WaitUntilEmbeddedAsync(string collection, CancellationToken cancellationToken = default) =>
        WaitForBacklogAsync(collection, 0, cancellationToken);

    /// <summary>Embeds a collection again with another provider, while searches go on. Another call continues it.</summary>
    public async Task<Reembedding> ReembedAsync(string collection, string provider, CancellationToken cancellationToken = default)
    {
        var path = $"{Wire.CollectionPath(collection)}/reembed";
        var watch = new StallWatch(collection, Options.Retries);
        string? cursor = null;
        while (true)
        {
            var call = Call.Post(path, new { EmbeddingProvider = provider, cursor }, Wire.RequestIdOrNew(null));
            var step = await ReadAsync<ReembeddingStep>(call, cancellationToken).ConfigureAwait(false);
            if (step.State == "completed")
            {
                return new(step.Collection, step.Total);
            }
            watch.See(step.ChunksToEmbed, step.Stalled);
            cursor = step.Cursor;
        }
    }

    private async Task<Response> PutWhenThereIsRoomAsync(string collection, Call call, CancellationToken cancellationToken)
    {
        var (outcomeUnknown, hadRoom) = (false, false);
        try
        {
            while (true)
            {
                try
                {
                    return await SendAsync(call, cancellationToken).ConfigureAwait(false);
                }
                catch (RateLimitException refusal) when (refusal.Code == "QUEUE_FULL" && (refusal.RetryAfter ?? TimeSpan.Zero) <= Options.MaxRetryAfter)
                {
                    outcomeUnknown |= refusal.OutcomeUnknown;
                    var waiting = await BacklogAsync(collection, null, cancellationToken).ConfigureAwait(false);
                    var enough = waiting.ChunksMax * 3 / 4;
                    // The backlog may have just shrunk. If it has room twice, another queue is full.
                    if (hadRoom && waiting.Chunks <= enough)
                    {
                        throw;
                    }
                    hadRoom = waiting.Chunks <= enough;
                    if (!hadRoom)
                    {
                        await WaitForBacklogAsync(collection, enough, cancellationToken).ConfigureAwait(false);
                    }
                }
            }
        }
        catch (WaggleException error)
        {
            (error.OutcomeUnknown, error.RequestId) = (error.OutcomeUnknown || outcomeUnknown, call.RequestId);
            throw;
        }
    }

    private static string DocumentPath(string collection, PointId id) => $"{Wire.CollectionPath(collection)}/documents/{PathSegment(id.ToString())}";

    private static Dictionary<string, string> WaitParameters(TimeSpan wait)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(wait, TimeSpan.Zero);
        return new() { ["wait_ms"] = ((long)wait.TotalMilliseconds).ToString(CultureInfo.InvariantCulture) };
    }

    private async Task<Backlog> WaitForBacklogAsync(string collection, long untilChunks, CancellationToken cancellationToken)
    {
        var watch = new StallWatch(collection, Options.Retries);
        while (true)
        {
            var waiting = await BacklogAsync(collection, new(PollTime, untilChunks), cancellationToken).ConfigureAwait(false);
            if (waiting.Chunks <= untilChunks)
            {
                return waiting;
            }
            watch.See(waiting.Chunks, waiting.Stalled);
        }
    }

    private sealed record ReembeddingStep(string Collection, string State, long Total, long ChunksToEmbed, string? Cursor = null, string? Stalled = null);

    /// <summary>Ends a wait when more answers in a row than the retries are stalled and show no progress.</summary>
    private sealed class StallWatch(string collection, int retries)
    {
        private long _stalls;
        private long _chunks;

        public void See(long chunks, string? stalled)
        {
            _stalls = stalled is not null && chunks >= _chunks ? _stalls + 1 : 0;
            _chunks = chunks;
            if (_stalls > retries)
            {
                throw new UnavailableException($"The embedding of collection '{collection}' is stalled: {stalled}");
            }
        }
    }
}
