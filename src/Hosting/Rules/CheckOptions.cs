namespace Hhs.Hosting;

/// <summary>Options of one <see cref="HhsBuilder.Check(Delegate, CheckOptions)"/>.</summary>
public sealed class CheckOptions
{
    /// <summary>
    /// Accepts items with properties that your class lacks, so that a newer client can write to an older server.
    /// Your callback cannot see those properties. By default, such an item is refused.
    /// </summary>
    public bool AllowUnknownProperties { get; init; }
}
