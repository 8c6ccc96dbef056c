using Hhs.Model.Dag;
using Hhs.Model.Identity;

namespace Hhs.Actors.Objects;

/// <summary>One change in an object's history: the writes between two pauses of five minutes, those of an hour, a large removal, or an undo.</summary>
/// <param name="Version">The object with this change.</param>
/// <param name="Before">The object without it: the version of the change before.</param>
/// <param name="Began">The earliest time that its writers claim; null where no write tells its time.</param>
/// <param name="Ended">The latest such time.</param>
/// <param name="By">The writers, in the order in which they began.</param>
/// <param name="Entries">Number of the writes.</param>
/// <param name="Last">The last write's entry, by which commands name the change.</param>
public sealed record HistoryChange(
    Position Version, Position Before, DateTimeOffset? Began, DateTimeOffset? Ended, IReadOnlyList<ChangeAuthor> By, int Entries, ContentHash Last);

/// <summary>A writer in an object's history.</summary>
/// <param name="Name">The name that the writer claims, without control characters; null for none.</param>
/// <param name="KeyId">The key that has signed: in a private object, the person's. Null where writes are not signed.</param>
public sealed record ChangeAuthor(string? Name, KeyId? KeyId);
