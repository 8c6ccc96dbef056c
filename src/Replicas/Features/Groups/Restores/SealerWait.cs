namespace Hhs.Replicas;

/// <summary>A time in which a sealer seals nothing, because its store may lack seals that it has made.</summary>
/// <param name="Id">A number that grows with each wait of the store.</param>
/// <param name="IsLong">True after a restore, and false after a crash.</param>
/// <param name="StartedAt">The date of the node's start, or of the operator's command, at which the wait began.</param>
/// <param name="EndsAt">The end, in the time that <see cref="SealerWaits"/> counts.</param>
internal sealed record SealerWait(long Id, bool IsLong, DateTimeOffset StartedAt, TimeSpan EndsAt);
