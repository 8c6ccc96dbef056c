namespace Hhs.Actors.Objects;

/// <summary>Identifies a local partial copy.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Holds">The selection that the copy holds, such as "last 100".</param>
public sealed record PartSummary(ContentHash Id, string Holds);

/// <summary>The status of a partial copy: the signed snapshot on which its data is based.</summary>
/// <param name="Holds">The selection that the copy holds, such as "last 100".</param>
/// <param name="ClaimedBy">The trusted key that signed the snapshot.</param>
/// <param name="TakenAt">The time at which this device accepted the snapshot.</param>
/// <param name="Unconfirmed">The number of local entries that no signed snapshot is known to include yet.</param>
public sealed record PartStatus(string Holds, KeyId ClaimedBy, DateTimeOffset TakenAt, int Unconfirmed)
{
    /// <summary>
    /// Whether a full copy is being downloaded to replace this partial copy. In that case, the partial copy only serves to make the object usable sooner.
    /// </summary>
    public bool IsWholeComing { get; init; }
}
