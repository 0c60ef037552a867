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

    private sealed record Reply(Row[] Results);
    private sealed record UpsertReply(string Status, string?[]? Ids = null);
}

/// <summary>One batched write. It collects encoded items, and sends them when a batch is full.</summary>
internal sealed class BatchWriter(WaggleClient client, string path, string member, string collection, string requestId)
{
    private const int MaxBatchBytes = 8 << 20;

    private readonly List<string?> _ids = [];
    private readonly List<ItemFailure> _failures = [];
    private readonly List<string> _missing = [];
    private readonly List<(int Index, byte[] Json, PointId? Id)> _batch = [];
    private long _batchBytes;
    private int _sent;

    /// <summary>Set for the route of points, whose path names the collection.</summary>
    public Chunking? Chunking { get; init; }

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
        if (_batchBytes + json.Length > MaxBatchBytes)
        {
            await FlushAsync(cancellationToken).ConfigureAwait(false);
        }
        _batch.Add((index, json, (item as Point)?.Id));
        _batchBytes += json.Length;
        if (_batch.Count == client.Options.BatchSize)
        {
            await FlushAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task FlushAsync(CancellationToken cancellationToken)
    {
        if (_batch.Count == 0)
        {
            return;
        }
        var call = new Call(HttpMethod.Post, path, Body(), $"{requestId}.{_sent++}");
        var response = await client.SendAsync(call, cancellationToken).ConfigureAwait(false);
        var rows = Chunking is null ? Row.AllOf(response, _batch.Count) : Row.OfUpsert(response, [.. _batch.Select(item => item.Id?.ToString())]);
        foreach (var (row, (index, _, _)) in rows.Zip(_batch))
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
        _batch.Clear();
        _batchBytes = 0;
    }

    private byte[] Body()
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            writer.WriteStartObject();
            foreach (var (name, value) in Wire.Merge((object?)Chunking ?? new { collection = Wire.Exact(collection) }))
            {
                writer.WritePropertyName(name);
                value!.WriteTo(writer);
            }
            writer.WriteStartArray(member);
            _batch.ForEach(item => writer.WriteRawValue(item.Json, skipInputValidation: true));
            writer.WriteEndArray();
            writer.WriteEndObject();
        }
        return buffer.WrittenSpan.ToArray();
    }
}
