using Hhs.Model.Identity;

namespace Hhs.Actors.Objects;

/// <summary>Author and time of an item that a list or map shows.</summary>
/// <param name="Name">The name that the writer claims, without control characters; null for none.</param>
/// <param name="KeyId">The key that has signed: in a private object, the person's. Null where writes are not signed.</param>
/// <param name="Time">The time that the writer claims; null where it is not told, or yet to come.</param>
public sealed record Authorship(string? Name, KeyId? KeyId, DateTimeOffset? Time);

/// <summary>Author and time of a part of a text, which one person wrote within five minutes.</summary>
/// <param name="Length">Its UTF-16 units. It begins where the part before it ends.</param>
/// <param name="Name">The name that the writer claims, without control characters; null for none.</param>
/// <param name="KeyId">The key that has signed: in a private object, the person's. Null where writes are not signed.</param>
/// <param name="Time">The latest time that the writer claims for it; null where it is not told, or yet to come.</param>
public sealed record TextAuthorship(int Length, string? Name, KeyId? KeyId, DateTimeOffset? Time);
