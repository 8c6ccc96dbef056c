namespace Hhs.Hosting;

/// <summary>The result of <see cref="HhsStorage.ScrubAsync"/>.</summary>
/// <param name="Remaining">Describes the deleted data that the call could not remove, and how to remove it. Null if there is none.</param>
public sealed record ScrubResult(string? Remaining)
{
    /// <summary>True if the store's files no longer contain deleted data.</summary>
    public bool IsComplete => Remaining is null;
}
