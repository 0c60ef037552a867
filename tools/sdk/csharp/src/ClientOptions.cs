using System.Globalization;

namespace Waggle;

/// <summary>Which node may serve a read. The default is <see cref="Strong"/>.</summary>
public readonly record struct Consistency
{
    private readonly string? _text;

    private Consistency(string text) => _text = text;

    /// <summary>The leader.</summary>
    public static Consistency Strong => default;

    /// <summary>The contacted replica.</summary>
    public static Consistency Eventual => new("eventual");

    /// <summary>The contacted replica, if its data is at most this old.</summary>
    public static Consistency Bounded(TimeSpan staleness)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(staleness, TimeSpan.Zero);
        return new(string.Create(CultureInfo.InvariantCulture, $"bounded:{(long)staleness.TotalMilliseconds}"));
    }

    /// <summary>Takes <c>strong</c>, <c>eventual</c> or <c>bounded:500</c>.</summary>
    public static Consistency Parse(string text) => text.Split(':') switch
    {
        ["strong"] => Strong,
        ["eventual"] => Eventual,
        ["bounded", var bound] when uint.TryParse(bound, CultureInfo.InvariantCulture, out var milliseconds) =>
            Bounded(TimeSpan.FromMilliseconds(milliseconds)),
        _ => throw new ArgumentException("The consistency must be strong, eventual or bounded:<milliseconds>", nameof(text)),
    };

    public override string ToString() => _text ?? "strong";
}

/// <summary>How many replicas must have a write before it is acknowledged.</summary>
public readonly record struct WriteConcern
{
    private readonly string? _text;

    private WriteConcern(string text) => _text = text;

    public static WriteConcern Majority => default;

    public static WriteConcern All => new("all");

    public static WriteConcern Replicas(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        return new(count.ToString(CultureInfo.InvariantCulture));
    }

    /// <summary>Takes <c>majority</c>, <c>all</c> or a number.</summary>
    public static WriteConcern Parse(string text) => text switch
    {
        "majority" => Majority,
        "all" => All,
        _ when int.TryParse(text, CultureInfo.InvariantCulture, out var count) => Replicas(count),
        _ => throw new ArgumentException("The write concern must be majority, all or a number of replicas", nameof(text)),
    };

    public override string ToString() => _text ?? "majority";
}

public sealed record ClientOptions
{
    /// <summary>A key or token. It selects the tenant.</summary>
    public string? ApiKey { get; init; }

    /// <summary>
    /// The tenant that an operator's key acts for. It cannot be set to null: a tenant that the caller failed to find must
    /// not leave it with the operator's rights.
    /// </summary>
    public Guid? Tenant { get; init => field = value ?? throw new ArgumentNullException(nameof(value), "Tenant must be a tenant's UUID"); }

    public Consistency Consistency { get; init; }

    /// <summary>Null leaves it to the node, which waits for a majority.</summary>
    public WriteConcern? WriteConcern { get; init; }

    /// <summary>For one attempt. A cancellation token limits the whole call.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(35);

    /// <summary>Attempts after the first.</summary>
    public int Retries { get; init; } = 10;

    /// <summary>A longer Retry-After is thrown instead of waited for.</summary>
    public TimeSpan MaxRetryAfter { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The most items in one request of a batched write.</summary>
    public int BatchSize { get; init; } = 500;

    /// <summary>Leaves out the values, because a record would print the key.</summary>
    public override string ToString() => nameof(ClientOptions);

    internal ClientOptions Checked()
    {
        if (ApiKey is not null && !Wire.IsVisibleAscii(ApiKey))
        {
            throw new ArgumentException("ApiKey must consist of visible ASCII characters");
        }
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(Timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Timeout, TimeSpan.FromDays(1));
        ArgumentOutOfRangeException.ThrowIfNegative(Retries);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxRetryAfter, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(BatchSize);
        return this;
    }
}
