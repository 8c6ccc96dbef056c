using System.Text.Json.Serialization;

namespace Hhs.Actors.Objects;

/// <summary>The author and write time of an item in a list or map.</summary>
/// <param name="Name">The name that the writer claims, without control characters; null for none.</param>
/// <param name="KeyId">The signing key, which in a private object is the person's key; null if writes are not signed.</param>
/// <param name="Time">The time that the writer claims; null if no time was recorded or the time is in the future.</param>
public sealed record Authorship(string? Name, KeyId? KeyId, DateTimeOffset? Time)
{
    /// <inheritdoc cref="ChangeAuthor.UserId"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [field: NonSerialized]
    public string? UserId { get; init; }
}

/// <summary>The author and write time of a range of text that one person wrote within five minutes.</summary>
/// <param name="Length">The length of the range in UTF-16 code units. The range starts where the previous range ends.</param>
/// <param name="Name">The name that the writer claims, without control characters; null for none.</param>
/// <param name="KeyId">The signing key, which in a private object is the person's key; null if writes are not signed.</param>
/// <param name="Time">The latest time that the writer claims for the range; null if no time was recorded or the time is in the future.</param>
public sealed record TextAuthorship(int Length, string? Name, KeyId? KeyId, DateTimeOffset? Time)
{
    /// <inheritdoc cref="ChangeAuthor.UserId"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [field: NonSerialized]
    public string? UserId { get; init; }
}
