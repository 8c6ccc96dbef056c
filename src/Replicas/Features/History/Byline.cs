namespace Hhs.Actors.Objects;

/// <summary>
/// Options for the metadata that one write puts in its entries: the writer's name, and an identifying text (the mark).
/// If a write has these options, its response lists the new entries.
/// </summary>
/// <param name="Name">The writer name to use instead of the peer's name; null for the peer's name.</param>
/// <param name="Mark">The text to put in each entry, so that the writer can find the entries again; null for random texts.</param>
internal sealed record Byline(string? Name = null, string? Mark = null)
{
    /// <summary>
    /// An optional text at the start of each entry's nonce, by which the writer can find the entry again. See <see cref="Model.Types.Stamp.Prefix"/>.
    /// </summary>
    public string? Prefix { get; init; }
}
