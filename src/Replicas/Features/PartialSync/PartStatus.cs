using Hhs.Model.Identity;

namespace Hhs.Actors.Objects;

/// <summary>An object of which a part is held.</summary>
/// <param name="Id">The object.</param>
/// <param name="Holds">What is here: "last 100".</param>
public sealed record PartSummary(ContentHash Id, string Holds);

/// <summary>Basis of answers about an object of which not all is here.</summary>
/// <param name="Holds">What is here: "last 100".</param>
/// <param name="ClaimedBy">Whose word is taken for the state that it was taken from.</param>
/// <param name="TakenAt">When that was.</param>
/// <param name="Unconfirmed">Entries written here that no such state is known to have yet.</param>
public sealed record PartStatus(string Holds, KeyId ClaimedBy, DateTimeOffset TakenAt, int Unconfirmed)
{
    /// <summary>Whether the whole object is on its way: it was opened by its state.</summary>
    public bool IsWholeComing { get; init; }
}
