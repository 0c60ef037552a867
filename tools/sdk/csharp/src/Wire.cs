using System.Globalization;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Waggle;

/// <summary>The optional parts of a call to <see cref="WaggleClient.RequestAsync"/>.</summary>
public sealed record RequestOptions
{
    /// <summary>Bytes, a string or a Stream are sent as they are, and anything else as JSON with snake_case properties.</summary>
    public object? Body { get; init; }
    public IReadOnlyDictionary<string, string>? Params { get; init; }
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>Allows a retry after an unknown outcome. GET and HEAD always allow it.</summary>
    public bool Idempotent { get; init; }
}

/// <summary>The result of <see cref="WaggleClient.RequestAsync"/>.</summary>
public sealed class Response
{
    private readonly string? _requestId;

    internal Response(HttpResponseMessage message, byte[] body, string? requestId) =>
        (Status, Headers, ContentHeaders, Body, _requestId) = ((int)message.StatusCode, message.Headers, message.Content.Headers, body, requestId);

    public int Status { get; }
    public HttpResponseHeaders Headers { get; }
    public HttpContentHeaders ContentHeaders { get; }
    public ReadOnlyMemory<byte> Body { get; }

    internal string Beginning => Encoding.UTF8.GetString(Body.Span[..Math.Min(Body.Length, 200)]);

    internal long? StalenessMs =>
        Headers.TryGetValues("x-waggle-staleness-ms", out var values) && long.TryParse(values.First(), CultureInfo.InvariantCulture, out var value)
            ? value
            : null;

    /// <summary>Reads the body as a <see cref="JsonNode"/>, or as a type whose properties it has in snake_case.</summary>
    public T Json<T>()
    {
        try
        {
            return JsonSerializer.Deserialize<T>(Body.Span, Wire.Json) ?? throw Unexpected();
        }
        catch (JsonException cause)
        {
            throw Unexpected(cause);
        }
    }

    internal ProtocolException Unexpected(Exception? cause = null) =>
        new($"The response is not what Waggle sends: {Beginning}", cause)
        {
            Status = Status,
            OutcomeUnknown = _requestId is not null,
            RequestId = _requestId,
        };
}

/// <summary>A call with a RequestId may write. One that is not Idempotent is repeated only if it had no effect.</summary>
internal sealed record Call(HttpMethod Method, string Target, byte[]? Body = null, string? RequestId = null)
{
    public bool Idempotent { get; init; } = true;
    public IEnumerable<KeyValuePair<string, string>> Headers { get; init; } = [];

    /// <summary>Work that ran out of time would do so again, so DEADLINE_EXCEEDED is not retried.</summary>
    public bool DeadlineIsFinal { get; init; }

    /// <summary>The response reports on each item, also with the status 422, which says that none has succeeded.</summary>
    public bool ReportsItems { get; init; }

    public static Call Get(string target) => new(HttpMethod.Get, target);

    public static Call Post(string target, object body, string? requestId = null) => new(HttpMethod.Post, target, Wire.Encode(body), requestId);
}

/// <summary>The encoding of bodies, paths and request ids.</summary>
internal static class Wire
{
    public static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        // A response nests a payload more deeply than the request that wrote it.
        MaxDepth = 128,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower) },
    };

    private static readonly UTF8Encoding StrictUtf8 = new(false, throwOnInvalidBytes: true);

    public static byte[] Encode(object? value)
    {
        try
        {
            return JsonSerializer.SerializeToUtf8Bytes(value, Json);
        }
        catch (Exception cause) when (cause is JsonException or NotSupportedException)
        {
            throw new ArgumentException(cause.Message, cause);
        }
    }

    /// <summary>A stream is read to its end, because a retry sends the bytes again.</summary>
    public static async Task<byte[]?> ContentAsync(object? body, CancellationToken cancellationToken)
    {
        if (body is Stream stream)
        {
            using var copy = new MemoryStream();
            await stream.CopyToAsync(copy, cancellationToken).ConfigureAwait(false);
            return copy.ToArray();
        }
        return body switch
        {
            null => null,
            byte[] bytes => bytes,
            ReadOnlyMemory<byte> bytes => bytes.ToArray(),
            Memory<byte> bytes => bytes.ToArray(),
            IEnumerable<byte> bytes => [.. bytes],
            // No route takes a JSON string, and one that takes a file would store its quotes.
            string text => StrictUtf8.GetBytes(text),
            HttpContent => throw new ArgumentException("An HttpContent cannot be sent; pass its bytes or its stream", nameof(body)),
            _ => Encode(body),
        };
    }

    /// <summary>The properties of an object as URL parameters, without those that are null.</summary>
    public static IEnumerable<KeyValuePair<string, string>> ParamsOf(object options) =>
        Merge(options).Select(member => KeyValuePair.Create(member.Key, member.Value is JsonObject value ? value.ToJsonString(Json) : $"{member.Value}"));

    /// <summary>The members of an object, followed by some more.</summary>
    public static JsonObject Merge(object members, params (string Name, object Value)[] more)
    {
        var merged = JsonSerializer.Deserialize<JsonObject>(Encode(members), Json)!;
        foreach (var (name, value) in more)
        {
            merged[name] = JsonSerializer.SerializeToNode(value, Json);
        }
        return merged;
    }

    /// <summary>Refuses half a surrogate pair. Encoders would replace it, and so give two names one spelling.</summary>
    public static string Exact(string name)
    {
        _ = StrictUtf8.GetByteCount(name);
        return name;
    }

    public static bool IsVisibleAscii(string text) => text.Length > 0 && !text.AsSpan().ContainsAnyExceptInRange('!', '~');

    public static string RequestIdOrNew(string? requestId)
    {
        // The node takes 128 characters; the rest is for the number of a batch.
        if (requestId is not null && (!IsVisibleAscii(requestId) || requestId.Length > 100))
        {
            throw new ArgumentException("A request id must be 1 to 100 visible ASCII characters", nameof(requestId));
        }
        return requestId ?? Guid.NewGuid().ToString("N");
    }

    // No collection has these names, and some are routes: DELETE /collections/cleanup deletes every empty collection.
    public static string CollectionPath(string name) =>
        name is "." or ".." or "aliases" or "cleanup" or "empty"
            ? throw new ArgumentException($"'{name}' cannot name a collection", nameof(name))
            : $"/collections/{WaggleClient.PathSegment(name)}";

    public static string WithParams(string path, IEnumerable<KeyValuePair<string, string>>? parameters)
    {
        var pairs = (parameters ?? []).Select(pair => $"{Uri.EscapeDataString(pair.Key)}={Uri.EscapeDataString(pair.Value)}");
        var query = string.Join('&', pairs);
        return query == "" ? path : $"{path}{(path.Contains('?') ? '&' : '?')}{query}";
    }
}
