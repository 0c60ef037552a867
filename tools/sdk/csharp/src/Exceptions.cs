using System.Text.Json;
using System.Text.Json.Nodes;

namespace Waggle;

/// <summary>A failed call. An argument that the client refuses throws <see cref="ArgumentException"/> instead.</summary>
public abstract class WaggleException(string message, Exception? cause = null) : Exception(message, cause)
{
    /// <summary>The node's stable error code, if it gave one.</summary>
    public string? Code { get; private set; }

    public int? Status { get; internal set; }

    public JsonObject Details { get; private set; } = [];

    /// <summary>How long the node asked to wait.</summary>
    public TimeSpan? RetryAfter { get; private set; }

    /// <summary>Identifies the last attempt in the node's log.</summary>
    public string? CorrelationId { get; private set; }

    /// <summary>Whether the write may have been applied. If so, repeat the call with <see cref="RequestId"/>.</summary>
    public bool OutcomeUnknown { get; internal set; }

    public string? RequestId { get; internal set; }

    /// <summary>What a batched write had done when it ended.</summary>
    public BatchResult? Partial { get; internal set; }

    /// <summary>Where a Cypher statement failed.</summary>
    public Position? Position { get; private set; }

    internal static WaggleException Of(Response response)
    {
        var (status, body) = (response.Status, BodyOf(response));
        var message = body.Message ?? $"HTTP {status}: {response.Beginning}";
        WaggleException error = status switch
        {
            < 400 => new ProtocolException($"HTTP {status}: redirects are not followed; list the node itself as an endpoint"),
            _ when body.Code == "QUOTA_EXCEEDED" => new QuotaExceededException(message),
            401 => new AuthenticationException(message),
            403 => new PermissionDeniedException(message),
            404 => new NotFoundException(message),
            409 or 412 => new ConflictException(message),
            429 => new RateLimitException(message),
            408 or 502 or 503 or 504 => new UnavailableException(message),
            < 500 => new InvalidRequestException(message),
            _ => new ServerException(message),
        };
        (error.Code, error.Status, error.CorrelationId) = (body.Code, status, body.RequestId);
        error.Details = body.Details as JsonObject ?? [];
        error.Position = PositionOf(error.Details);
        var asked = response.Headers.RetryAfter;
        var wait = asked?.Delta ?? asked?.Date - DateTimeOffset.UtcNow;
        error.RetryAfter = wait < TimeSpan.Zero ? TimeSpan.Zero : wait;
        return error;
    }

    private static Position? PositionOf(JsonObject details)
    {
        try
        {
            return details["position"].Deserialize<Position>(Wire.Json);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static Body BodyOf(Response response)
    {
        try
        {
            return response.Json<Body>();
        }
        catch (ProtocolException)
        {
            return new Body(); // A proxy's error page.
        }
    }

    private sealed record Body(string? Code = null, string? Message = null, JsonNode? Details = null, string? RequestId = null);
}

/// <summary>No endpoint responded.</summary>
public sealed class TransportException(string message, Exception? cause = null) : WaggleException(message, cause);

/// <summary>The response is a redirect, or is not what Waggle sends.</summary>
public sealed class ProtocolException(string message, Exception? cause = null) : WaggleException(message, cause);

/// <summary>A 4xx status that has no class of its own.</summary>
public sealed class InvalidRequestException(string message) : WaggleException(message);

/// <summary>401: the key is missing, unknown, revoked or expired.</summary>
public sealed class AuthenticationException(string message) : WaggleException(message);

/// <summary>403: the key may not do this, or the tenant is suspended.</summary>
public sealed class PermissionDeniedException(string message) : WaggleException(message);

/// <summary>404: the code says what is missing.</summary>
public sealed class NotFoundException(string message) : WaggleException(message);

/// <summary>409 or 412: a name is taken, a request id was reused, IfVersion does not match, or a constraint fails.</summary>
public sealed class ConflictException(string message) : WaggleException(message);

/// <summary>429 that ends by itself.</summary>
public sealed class RateLimitException(string message) : WaggleException(message);

/// <summary>429 that lasts until the tenant frees space or gets a higher quota.</summary>
public sealed class QuotaExceededException(string message) : WaggleException(message);

/// <summary>408, 502, 503 or 504.</summary>
public sealed class UnavailableException(string message) : WaggleException(message);

/// <summary>Any other 5xx status, including a full disk.</summary>
public sealed class ServerException(string message) : WaggleException(message);

/// <summary>Some items failed, and all others succeeded.</summary>
public sealed class BatchException(IReadOnlyList<ItemFailure> failures, int count)
    : WaggleException($"{failures.Count} of {count} items failed; item {failures[0].Index}: {failures[0].Message}")
{
    public IReadOnlyList<ItemFailure> Failures { get; } = failures;

    /// <summary>The answers of a batch search, with null for each failed query.</summary>
    public IReadOnlyList<SearchResult?> Results { get; internal init; } = [];
}
