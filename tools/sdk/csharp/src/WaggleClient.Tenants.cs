using System.Globalization;

namespace Waggle;

// Tenants, their keys and their usage history. The methods on a tenant need an operator who acts for nobody.
public sealed partial class WaggleClient
{
    /// <summary>Throws <see cref="ConflictException"/> if the name or the id is taken.</summary>
    public Task<Tenant> CreateTenantAsync(
        string name, TenantOptions? options = null, string? requestId = null, CancellationToken cancellationToken = default)
    {
        var body = Wire.Merge(options ?? new(), ("name", Wire.Exact(name)));
        return ReadAsync<Tenant>(Call.Post("/cluster/tenants", body, Wire.RequestIdOrNew(requestId)), cancellationToken);
    }

    public Task<Tenant> GetTenantAsync(Guid tenantId, CancellationToken cancellationToken = default) =>
        ReadAsync<Tenant>(Call.Get($"/cluster/tenants/{tenantId}"), cancellationToken);

    /// <summary>The tenant with exactly this name, or null.</summary>
    public async Task<TenantSummary?> FindTenantAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var target = Wire.WithParams("/cluster/tenants", [new("name", Wire.Exact(name))]);
        return await AllPagesAsync<TenantSummary>(target, cancellationToken).ConfigureAwait(false) is [var found, ..] ? found : null;
    }

    public Task<IReadOnlyList<TenantSummary>> ListTenantsAsync(CancellationToken cancellationToken = default) =>
        AllPagesAsync<TenantSummary>("/cluster/tenants", cancellationToken);

    /// <summary>Throws <see cref="ConflictException"/> if the name is taken.</summary>
    public Task<Tenant> RenameTenantAsync(Guid tenantId, string name, string? requestId = null, CancellationToken cancellationToken = default)
    {
        var body = Wire.Encode(new { name = Wire.Exact(name) });
        return ReadAsync<Tenant>(new(HttpMethod.Patch, $"/cluster/tenants/{tenantId}", body, Wire.RequestIdOrNew(requestId)), cancellationToken);
    }

    /// <summary>Raises or lowers the given limits, and keeps the others. Null returns one to the plan or the default.</summary>
    public Task<Quota> SetTenantLimitsAsync(
        Guid tenantId, IReadOnlyDictionary<LimitName, ulong?> limits, string? requestId = null, CancellationToken cancellationToken = default)
    {
        var call = new Call(HttpMethod.Put, $"/hub/tenant/{tenantId}/quota", Wire.Encode(new { limits }), Wire.RequestIdOrNew(requestId));
        return ReadAsync<Quota>(call, cancellationToken);
    }

    /// <summary>Refuses the tenant's requests until it is resumed. Its data stays.</summary>
    public Task SuspendTenantAsync(Guid tenantId, string? requestId = null, CancellationToken cancellationToken = default) =>
        SendAsync(new(HttpMethod.Post, $"/hub/tenant/{tenantId}/suspend", null, Wire.RequestIdOrNew(requestId)), cancellationToken);

    public Task ResumeTenantAsync(Guid tenantId, string? requestId = null, CancellationToken cancellationToken = default) =>
        SendAsync(new(HttpMethod.Post, $"/hub/tenant/{tenantId}/resume", null, Wire.RequestIdOrNew(requestId)), cancellationToken);

    /// <summary>Erases the tenant's data, backups and exports. This cannot be undone.</summary>
    public Task<Erasure> DeleteTenantAsync(
        Guid tenantId, bool keepBackups = false, string? requestId = null, CancellationToken cancellationToken = default)
    {
        var call = Call.Post("/hub/tenant/cleanup", new { tenantId, confirm = true, deleteBackups = !keepBackups }, Wire.RequestIdOrNew(requestId));
        return ReadAsync<Erasure>(call, cancellationToken);
    }

    /// <summary>
    /// Issues a key of the client's tenant. Each request makes a key, so none is repeated after an unknown outcome: look
    /// for the name in <see cref="ListKeysAsync"/> then.
    /// </summary>
    public Task<IssuedKey> CreateKeyAsync(string name, KeyOptions? options = null, CancellationToken cancellationToken = default)
    {
        var call = Call.Post("/auth/keys", Wire.Merge(options ?? new(), ("name", Wire.Exact(name))), Wire.RequestIdOrNew(null));
        return ReadAsync<IssuedKey>(call with { Idempotent = false }, cancellationToken);
    }

    /// <summary>The keys of the client's tenant, or all for an operator who acts for nobody.</summary>
    public Task<IReadOnlyList<KeyInfo>> ListKeysAsync(CancellationToken cancellationToken = default) =>
        AllPagesAsync<KeyInfo>("/auth/keys", cancellationToken);

    /// <summary>Also revokes the keys that this one created. Throws <see cref="NotFoundException"/> if there is none.</summary>
    public async Task RevokeKeyAsync(string keyId, CancellationToken cancellationToken = default)
    {
        try
        {
            await SendAsync(new(HttpMethod.Delete, $"/auth/keys/{PathSegment(keyId)}", null, Wire.RequestIdOrNew(null)), cancellationToken).ConfigureAwait(false);
        }
        catch (NotFoundException error) when (error is { OutcomeUnknown: true, Code: "KEY_NOT_FOUND" })
        {
            // An attempt whose response was lost has revoked it.
        }
    }

    /// <summary>The tenant's usage.</summary>
    public Task<UsageHistory> UsageByDayAsync(Period? period = null, CancellationToken cancellationToken = default) =>
        ReadAsync<UsageHistory>(Call.Get(InPeriod("/hub/usage/days", period)), cancellationToken);

    /// <summary><see cref="UsageByDayAsync"/> of every tenant, for an operator.</summary>
    public async Task<ClusterUsage> ClusterUsageByDayAsync(Period? period = null, CancellationToken cancellationToken = default)
    {
        var (tenants, unreadable) = (new List<UsageHistory>(), new List<UnreadableUsage>());
        foreach (var row in await AllPagesAsync<UsageRow>(InPeriod("/cluster/usage/days", period), cancellationToken).ConfigureAwait(false))
        {
            if (row is { Earlier: { } earlier, Days: { } days, Total: { } total })
            {
                tenants.Add(new(row.TenantId, earlier, days, total));
            }
            else
            {
                unreadable.Add(new(row.TenantId, row.Error));
            }
        }
        return new(tenants, unreadable);
    }

    /// <summary>The tenant's reports to HiveHub, newest first.</summary>
    public Task<IReadOnlyList<UsageReport>> UsageReportsAsync(Period? period = null, CancellationToken cancellationToken = default) =>
        AllPagesAsync<UsageReport>(InPeriod("/hub/usage/reports", period), cancellationToken);

    /// <summary><see cref="UsageReportsAsync"/> of every tenant, for an operator.</summary>
    public async Task<ClusterReports> ClusterUsageReportsAsync(Period? period = null, CancellationToken cancellationToken = default)
    {
        var (reports, unavailable) = await ReadPagesAsync<UsageReport>(InPeriod("/cluster/usage/reports", period), cancellationToken).ConfigureAwait(false);
        return new(reports, unavailable);
    }

    private static string InPeriod(string path, Period? period)
    {
        static string WithDay(string target, string name, DateOnly? day) =>
            day is { } given ? Wire.WithParams(target, [new(name, given.ToString("O", CultureInfo.InvariantCulture))]) : target;
        return WithDay(WithDay(path, "from", period?.FirstDay), "to", period?.LastDay);
    }

    private async Task<IReadOnlyList<T>> AllPagesAsync<T>(string target, CancellationToken cancellationToken) =>
        (await ReadPagesAsync<T>(target, cancellationToken).ConfigureAwait(false)).Items;

    /// <summary>The items of every page, and the tenants that the node had to leave out. Even an empty page can have a successor.</summary>
    private async Task<(List<T> Items, List<Guid> Unavailable)> ReadPagesAsync<T>(string target, CancellationToken cancellationToken)
    {
        var (all, unavailable) = (new List<T>(), new List<Guid>());
        for (var next = target; ;)
        {
            var response = await SendAsync(Call.Get(next), cancellationToken).ConfigureAwait(false);
            var page = response.Json<ListReply<T>>();
            all.AddRange(page.Tenants ?? page.Keys ?? page.Reports ?? throw response.Unexpected());
            unavailable.AddRange(page.Unavailable ?? []);
            if (page.NextCursor is null)
            {
                return (all, unavailable);
            }
            next = Wire.WithParams(target, [new("cursor", page.NextCursor)]);
        }
    }

    private sealed record ListReply<T>(T[]? Tenants = null, T[]? Keys = null, T[]? Reports = null, Guid[]? Unavailable = null, string? NextCursor = null);
    private sealed record UsageRow(Guid TenantId, UsageCounters? Earlier = null, UsageDay[]? Days = null, UsageCounters? Total = null, string Error = "");
}
