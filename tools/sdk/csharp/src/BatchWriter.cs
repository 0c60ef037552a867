using System.Buffers;
using System.Text.Json;

namespace Waggle;

/// <summary>What the node reports on one item of a batch.</summary>
internal sealed record Row(
    string Status, string? Id = null, string? Code = null, string Error = "", string? ErrorType = null, Hit[]? Results = null, QueryMode? Mode = null);

/// <summary>A row for each item, and the collection that the request created.</summary>
internal sealed record Report(Row[]? Results = null, Row[]? Documents = null, CreatedCollectionInfo? CreatedCollection = null)
{
    public static (Row[] Rows, CreatedCollectionInfo? Created) Of(Response response, int count) =>
        response.Json<Report>() is var report && (report.Results ?? report.Documents) is { } rows && rows.Length == count
            ? (rows, report.CreatedCollection)
            : throw response.Unexpected();
}

/// <summary>One batched write. It collects encoded items, and sends a full batch as <c>member</c>, beside <c>members</c>.</summary>
internal sealed class BatchWriter(WaggleClient client, string path, string member, object members, string requestId)
{
    // The node embeds a text within the request's deadline, so a request has at most 256 KiB of them.
    private const long TextWeight = 32;

    private readonly List<string?> _ids = [];
    private readonly List<ItemFailure> _failures = [];
    private readonly List<string> _missing = [];
    private readonly List<Item> _batch = [];
    private CreatedCollectionInfo? _created;
    private long _batchBytes;
    private int _sent;

    public Func<Call, CancellationToken, Task<Response>> Send { get; init; } = client.SendAsync;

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

    private BatchResult Result() => new(_ids, [.. _failures.OrderBy(failure => failure.Index)], _missing) { CreatedCollection = _created };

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
        var weight = json.Length * (item is Point { Text: not null, Vector: null } ? TextWeight : 1);
        if (_batchBytes + weight > MaxBytes)
        {
            await FlushAsync(cancellationToken).ConfigureAwait(false);
        }
        _batch.Add(new(index, json));
        _batchBytes += weight;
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
        var call = new Call(HttpMethod.Post, path, Body(), $"{requestId}.{_sent++}") { ReportsItems = true };
        var (rows, created) = Report.Of(await Send(call, cancellationToken).ConfigureAwait(false), _batch.Count);
        _created ??= created;
        Account(rows);
        _batch.Clear();
        _batchBytes = 0;
    }

    private void Account(Row[] rows)
    {
        foreach (var (row, index) in rows.Zip(_batch.Select(item => item.Index)))
        {
            var code = row.Code ?? row.ErrorType?.ToUpperInvariant();
            if (row.Status is not ("error" or "rejected"))
            {
                _ids[index] = row.Id;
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

    private byte[] Body()
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            writer.WriteStartObject();
            foreach (var (name, value) in Wire.Merge(members))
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

    private readonly record struct Item(int Index, byte[] Json);
}
