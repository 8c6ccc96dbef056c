namespace Hhs.Hosting;

/// <summary>Options of one <see cref="HhsBuilder.Check(Delegate, CheckOptions)"/>.</summary>
public sealed class CheckOptions
{
    /// <summary>
    /// Accepts items with properties that your class lacks, so that a newer client can write to an older server.
    /// Your callback cannot see those properties. By default, such an item is refused.
    /// </summary>
    public bool AllowUnknownProperties { get; init; }

    /// <summary>
    /// Calls the check of a map once for each item of each write, in the device's order, so that it can apply the write to your own database.
    /// Each change then has <c>WriteId</c>, <c>Written</c> and <c>IsEdit</c>, also in the feed. A failure or a crash can still repeat a call.
    /// Source: docs/protocol/check-items.md#one-call-for-each-write.
    /// </summary>
    public bool OncePerWrite { get; init; }
}
