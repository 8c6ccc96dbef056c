namespace Hhs.Protocols.Pool;

/// <summary>Limits and back-off times of a <see cref="Dialler"/>. The settings in <c>hhs.mesh</c> have the same names and meanings.</summary>
internal sealed record DialSettings(TimeSpan RedialMin, TimeSpan RedialMax, int DialsMax, int DialsPerSecondMax, int SessionsPerKeyMax)
{
    /// <summary>
    /// The maximum number of concurrent one-time dials, such as those for discovery. Further dials fail at once. Null means that they are queued.
    /// </summary>
    public int? OneTimeDialsMax { get; init; }

    /// <summary>
    /// Whether to skip redialling a failed address while its key is connected. If false, the redial can find a second device with that key.
    /// </summary>
    public bool SkipsFailedAddresses { get; init; }

    /// <summary>Returns these settings adjusted for a web page. In a browser, a dead address takes 15 seconds to fail and delays other connections.</summary>
    public DialSettings ForPage() => this with { DialsMax = 64, OneTimeDialsMax = 16, SkipsFailedAddresses = true };
}
