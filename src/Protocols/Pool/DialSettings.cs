namespace Hhs.Protocols.Pool;

/// <summary>Bounds and paces of a <see cref="Dialler"/>. Those of <c>hhs.mesh</c> have the same names and meanings.</summary>
internal sealed record DialSettings(TimeSpan RedialMin, TimeSpan RedialMax, int DialsMax, int DialsPerSecondMax, int SessionsPerKeyMax)
{
    /// <summary>Dials at a time of addresses that are only wanted; a further one fails at once. Null where they wait for their turn.</summary>
    public int? WantedDialsMax { get; init; }

    /// <summary>Whether an address that has failed is left alone while its key is connected. Else it may lead to a second device.</summary>
    public bool SparesFailedAddresses { get; init; }

    /// <summary>The same for a page. There a dead address takes 15 seconds, and the browser holds up other connections for it.</summary>
    public DialSettings ForPage() => this with { DialsMax = 64, WantedDialsMax = 16, SparesFailedAddresses = true };
}
