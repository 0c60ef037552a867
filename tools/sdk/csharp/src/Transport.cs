using System.Globalization;
using System.Net.Security;

namespace Waggle;

/// <summary>The connections to the listed nodes, and the attempts of a call. Calls stay with one node until it fails.</summary>
internal sealed class Transport : IDisposable
{
    // Otherwise Uri would decode %2E%2E and remove it, together with the segment before it.
    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    private readonly string[] _endpoints;
    private readonly HttpMessageInvoker _http;
    private volatile int _current;

    public Transport(IEnumerable<string> endpoints, SslClientAuthenticationOptions? tls)
    {
        _endpoints = [.. endpoints.Select(Checked)];
        if (_endpoints.Length == 0)
        {
            throw new ArgumentException("Give at least one endpoint", nameof(endpoints));
        }
        _http = new(new SocketsHttpHandler
        {
            // A redirect, or a proxy named in the environment, would take the key to a host that the user did not list.
            AllowAutoRedirect = false,
            UseProxy = false,
            // Clients of different tenants share this handler.
            UseCookies = false,
            ConnectTimeout = ConnectTimeout,
            SslOptions = tls ?? new(),
        });
    }

    public void Dispose() => _http.Dispose();

    /// <summary>All attempts have the same body and request id, so the node applies a write once.</summary>
    public async Task<Response> SendAsync(Call call, ClientOptions options, CancellationToken cancellationToken)
    {
        var endpoint = _current;
        var outcomeUnknown = false;
        for (var retried = 0; ; retried++)
        {
            WaggleException error;
            bool mayHaveRun;
            try
            {
                var response = await AttemptAsync(_endpoints[endpoint], call, options, cancellationToken).ConfigureAwait(false);
                if (response.Status < 300 || (call.ReportsItems && response.Status == 422))
                {
                    return response;
                }
                (error, mayHaveRun) = (WaggleException.Of(response), response.Status is >= 500 and not 501);
            }
            catch (Exception cause) when (cause is HttpRequestException or IOException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var reason = cause is OperationCanceledException ? "timed out" : cause.GetBaseException().Message;
                (error, mayHaveRun) = (new TransportException($"No response from {_endpoints[endpoint]}: {reason}", cause), !NeverConnected(cause));
            }
            // A later refusal says nothing about an earlier attempt.
            outcomeUnknown |= mayHaveRun && call.RequestId is not null;
            (error.OutcomeUnknown, error.RequestId) = (outcomeUnknown, call.RequestId);

            // These codes share a status with transient errors, but waiting does not fix their cause.
            if (error is not (TransportException or UnavailableException or RateLimitException)
                || error.Code is "AUTH_RATE_LIMIT" or "BACKUP_DISABLED" or "HUB_DISABLED")
            {
                throw error;
            }
            if (error is not RateLimitException)
            {
                _current = endpoint = (endpoint + 1) % _endpoints.Length;
            }
            if (call.DeadlineIsFinal && error.Code == "DEADLINE_EXCEEDED")
            {
                throw error;
            }
            var asked = error.RetryAfter ?? TimeSpan.Zero;
            if ((mayHaveRun && !call.Idempotent) || retried >= options.Retries || asked > options.MaxRetryAfter)
            {
                throw error;
            }
            await Task.Delay(asked + Backoff(retried), cancellationToken).ConfigureAwait(false);
        }
    }

    private static string Checked(string endpoint) =>
        Uri.TryCreate(endpoint, UriKind.Absolute, out var uri) && uri is { Scheme: "http" or "https", UserInfo: "" } && !endpoint.AsSpan().ContainsAny("?# ")
            ? uri.AbsoluteUri.TrimEnd('/')
            : throw new ArgumentException("An endpoint must be an http or https URL without credentials, query or fragment", nameof(endpoint));

    private static TimeSpan Backoff(int retried) =>
        TimeSpan.FromSeconds(Math.Min(2, Math.ScaleB(0.1, retried)) * (1 + Random.Shared.NextDouble()) / 2);

    private static bool NeverConnected(Exception cause) =>
        cause is OperationCanceledException { InnerException: TimeoutException } or HttpRequestException
        {
            HttpRequestError: HttpRequestError.NameResolutionError or HttpRequestError.ConnectionError or HttpRequestError.SecureConnectionError,
        };

    private static Dictionary<string, string?> HeadersOf(Call call, ClientOptions options)
    {
        var headers = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase)
        {
            ["Content-Type"] = "application/json",
            ["X-Request-Timeout-Ms"] = Math.Ceiling(options.Timeout.TotalMilliseconds).ToString(CultureInfo.InvariantCulture),
            ["X-Waggle-Consistency"] = options.Consistency.ToString(),
            ["Authorization"] = options.ApiKey is null ? null : $"Bearer {options.ApiKey}",
            ["X-HiveHub-User-Id"] = options.Tenant?.ToString(),
            ["X-Waggle-Request-Id"] = call.RequestId,
            ["X-Waggle-Write-Concern"] = call.RequestId is null ? null : options.WriteConcern?.ToString(),
        };
        foreach (var (name, value) in call.Headers)
        {
            headers[name] = value;
        }
        return headers;
    }

    private async Task<Response> AttemptAsync(string endpoint, Call call, ClientOptions options, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(call.Method, new Uri(endpoint + call.Target, Verbatim));
        // The handler itself repeats a request without content when the connection closes, so a write always has some.
        if (call.Body is not null || call.RequestId is not null)
        {
            request.Content = new ByteArrayContent(call.Body ?? []);
        }
        foreach (var (name, value) in HeadersOf(call, options))
        {
            if (value is not null && !request.Headers.TryAddWithoutValidation(name, value))
            {
                request.Content?.Headers.TryAddWithoutValidation(name, value);
            }
        }
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(options.Timeout);
        using var answer = await _http.SendAsync(request, deadline.Token).ConfigureAwait(false);
        var body = await answer.Content.ReadAsByteArrayAsync(deadline.Token).ConfigureAwait(false);
        return new Response(answer, body, call.RequestId);
    }
}
