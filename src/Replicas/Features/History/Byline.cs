namespace Hhs.Actors.Objects;

/// <summary>A writer's wishes for the stamps of one write. The answer to a write with a byline lists its entries.</summary>
/// <param name="Name">In the place of the peer's own name; null for that.</param>
/// <param name="Mark">The mark of each entry, by which the writer finds it again; null for random ones.</param>
internal sealed record Byline(string? Name = null, string? Mark = null)
{
    /// <summary>See <see cref="Model.Types.Stamp.Prefix"/>.</summary>
    public string? Prefix { get; init; }
}
