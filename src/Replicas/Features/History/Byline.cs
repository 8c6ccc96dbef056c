namespace Hhs.Replicas;

/// <summary>Options for the metadata in the entries of one write. If a write has these options, its response lists the new entries.</summary>
/// <param name="Name">The writer's name to record; null for the peer's name.</param>
/// <param name="Mark">A text to put in each entry, so that the writer can find the entries again. If it is null, each entry gets a random text.</param>
internal sealed record Byline(string? Name = null, string? Mark = null)
{
    /// <summary>
    /// An optional text at the start of each entry's nonce, by which the writer can find the entry again. See <see cref="Hhs.Model.Stamp.Prefix"/>.
    /// </summary>
    public string? Prefix { get; init; }

    /// <summary>The idempotency key of a write to a group's items, if it has one.</summary>
    public Submission? Submission { get; init; }
}
