namespace Hhs.Protocols;

/// <summary>Limits and back-off times of a <see cref="Dialler"/>. The settings in <c>hhs.mesh</c> have the same names and meanings.</summary>
internal sealed record DialSettings(TimeSpan RedialMin, TimeSpan RedialMax, int DialsMax, int DialsPerSecondMax, int SessionsPerKeyMax)
{
    /// <summary>
    /// The maximum number of concurrent dials to addresses that are tried only once, such as those that discovery finds.
    /// Further dials fail at once. If null, further dials are queued instead.
    /// </summary>
    public int? OneTimeDialsMax { get; init; }

    /// <summary>
    /// The least time before an unreachable address is dialled again while a peer with the same key is connected by another route.
    /// The redial can find a second device that shares the key.
    /// </summary>
    public TimeSpan SpareAddressDelay { get; init; }

    /// <summary>
    /// Returns these settings adjusted for running in a web page.
    /// They allow more concurrent dials and avoid needless ones, because in a browser a dead address takes 15 seconds to fail and delays other connections.
    /// </summary>
    public DialSettings ForPage() => this with { DialsMax = 64, OneTimeDialsMax = 16, SpareAddressDelay = TimeSpan.FromMinutes(1) };
}
