using System.Buffers;
using System.Text.Json;

namespace Waggle;

/// <summary>What the node reports on one item of a batch.</summary>
internal sealed record Row(string Status, string? Id = null, string? ClientId = null, string Error = "", string? ErrorType = null, Hit[]? Results = null)
{
    public static Row[] AllOf(Response response, int count) =>
        response.Json<Reply>().Results is var rows && rows.Length == count ? rows : throw response.Unexpected();

    /// <summary>The node does not repeat the ids of vectors that all have one.</summary>
    public static Row[] OfUpsert(Response response, string?[] given)
    {
        var reply = response.Json<UpsertReply>();
        var ids = reply.Ids ?? given;
        return reply.Status == "acknowledged" && ids.Length == given.Length ? [.. ids.Select(id => new Row("ok", id))] : throw response.Unexpected();
    }

    public static Row[] OfDocuments(Response response, int count) =>
        response.Json<DocumentsReply>().Documents is var puts && puts.Length == count
            ? [.. puts.Select(put => new Row(put.Status == "rejected" ? put.Status : "ok", put.Id, Error: put.Error, ErrorType: put.Code))]
            : throw response.Unexpected();

    private sealed record Reply(Row[] Results);
    private sealed record DocumentsReply(Put[] Documents);
    private sealed record Put(string Id, string Status, string Error = "", string? Code = null);
    private sealed record UpsertReply(string Status, string?[]? Ids = null);
}

/// <summary>One batched write. It collects encoded items, and sends them when a batch is full.</summary>
internal sealed class BatchWriter(WaggleClient client, string path, string member, string collection, string requestId)
{
    private readonly List<string?> _ids = [];
    private readonly List<ItemFailure> _failures = [];
    private readonly List<string> _missing = [];
    private readonly List<Item> _batch = [];
    private readonly TextBudget _budget = new();
    private long _batchBytes;
    private int _sent;

    /// <summary>Set for the route of points, whose path names the collection.</summary>
    public Chunking? Chunking { get; init; }

    public int MaxBytes { get; init; } = 8 << 20;

    public async Task<BatchResult> WriteAsync<T>(IEnumerable<T> items, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var item in items)
            {
                await AddAsync(item, cancellationToken).ConfigureAwait(false);
            }
            await FlushAsync(cancellationToken).ConfigureAwait(false);
            var result = Result();
            return result.Failures.Count == 0 ? result : throw new BatchException(result.Failures, _ids.Count);
        }
        catch (WaggleException error)
        {
            (error.Partial, error.RequestId) = (Result(), requestId);
            throw;
        }
    }

    private BatchResult Result() => new(_ids, [.. _failures.OrderBy(failure => failure.Index)], _missing);

    private async ValueTask AddAsync(object? item, CancellationToken cancellationToken)
    {
        var index = _ids.Count;
        _ids.Add(null);
        byte[] json;
        try
        {
            json = Wire.Encode(item);
        }
        catch (ArgumentException error)
        {
            // An item that JSON cannot hold fails alone, as it would on the node.
            _failures.Add(new(index, "VALIDATION_ERROR", error.Message));
            return;
        }
        if (_batchBytes + json.Length > MaxBytes)
        {
            await FlushAsync(cancellationToken).ConfigureAwait(false);
        }
        var isText = member == "texts" || (member == "points" && item is Point { Text: not null, Vector: null });
        _batch.Add(new(index, json, (item as Point)?.Id, isText ? TextBudget.WorkOfText(json) : 0));
        _batchBytes += json.Length;
        if (_batch.Count == client.Options.BatchSize)
        {
            await FlushAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task FlushAsync(CancellationToken cancellationToken)
    {
        while (_batch.Count > 0)
        {
            var (part, response) = await SendPartAsync($"{requestId}.{_sent++}", cancellationToken).ConfigureAwait(false);
            Account(part, member switch
            {
                "points" => Row.OfUpsert(response, [.. part.Select(item => item.Id?.ToString())]),
                "documents" => Row.OfDocuments(response, part.Count),
                _ => Row.AllOf(response, part.Count),
            });
            _batch.RemoveRange(0, part.Count);
        }
        _batchBytes = 0;
    }

    /// <summary>Sends the first items, as many as the budget allows.</summary>
    private async Task<(List<Item>, Response)> SendPartAsync(string partId, CancellationToken cancellationToken)
    {
        var cuts = _budget.Cuts([.. _batch.Select(item => item.Work)]);
        for (var tried = 0; ; tried++)
        {
            var part = _batch.GetRange(0, cuts[tried].Count);
            var call = new Call(HttpMethod.Post, path, Body(part), partId) { ReportsItems = member != "points" };
            try
            {
                var sending = member == "documents" ? client.PutWhenThereIsRoomAsync(collection, call, cancellationToken) : client.SendAsync(call, cancellationToken);
                var response = await sending.ConfigureAwait(false);
                _budget.Record(cuts[tried], response.DeadlineShare);
                return (part, response);
            }
            catch (ConflictException) when (tried + 1 < cuts.Length)
            {
                // An earlier call with this request id may have cut the batch elsewhere.
            }
        }
    }

    private void Account(List<Item> part, Row[] rows)
    {
        foreach (var (row, index) in rows.Zip(part.Select(item => item.Index)))
        {
            var code = row.ErrorType?.ToUpperInvariant();
            if (row.Status == "ok")
            {
                _ids[index] = row.Id ?? row.ClientId;
            }
            else if (code == "VECTOR_NOT_FOUND" && member == "ids" && row.Id is not null)
            {
                _missing.Add(row.Id);
            }
            else
            {
                _failures.Add(new(index, code, row.Error));
            }
        }
    }

    private byte[] Body(List<Item> part)
    {
        var opening = member == "documents" ? new { } : (object?)Chunking ?? new { collection = Wire.Exact(collection) };
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            writer.WriteStartObject();
            foreach (var (name, value) in Wire.Merge(opening))
            {
                writer.WritePropertyName(name);
                value!.WriteTo(writer);
            }
            writer.WriteStartArray(member);
            part.ForEach(item => writer.WriteRawValue(item.Json, skipInputValidation: true));
            writer.WriteEndArray();
            writer.WriteEndObject();
        }
        return buffer.WrittenSpan.ToArray();
    }

    private readonly record struct Item(int Index, byte[] Json, PointId? Id, int Work);
}
