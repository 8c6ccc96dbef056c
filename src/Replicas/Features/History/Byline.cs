namespace Hhs.Actors.Objects;

/// <summary>Options for the stamps (writer name and mark) of one write. The response to a write with a byline lists the new entries.</summary>
/// <param name="Name">The writer name to use instead of the peer's name; null for the peer's name.</param>
/// <param name="Mark">The mark to put in each entry, so that the writer can find the entries again; null for random marks.</param>
internal sealed record Byline(string? Name = null, string? Mark = null)
{
    /// <summary>See <see cref="Model.Types.Stamp.Prefix"/>.</summary>
    public string? Prefix { get; init; }
}
