using Hhs.Model.Identity;

namespace Hhs.Actors.Node;

/// <summary>State of one private object after a change of the recovery phrase, as it was read from the object.</summary>
/// <param name="Id">The object, as it was before.</param>
/// <param name="Name">Its name on this device; of one that has moved, the name of its copy. Null if it has none.</param>
public sealed record NewWordsOutcome(ContentHash Id, string? Name)
{
    /// <summary>Whether the new phrase alone opens the object, or its copy.</summary>
    public bool NewWordsOpen { get; init; }

    /// <summary>Whether the old phrase still reads what is written from now on.</summary>
    public bool OldWordsOpen { get; init; } = true;

    /// <summary>The copy that the object goes on as; null if it has not moved.</summary>
    public ContentHash? MovedTo { get; init; }

    /// <summary>Members of the old object who were not let into its copy.</summary>
    public IReadOnlyList<KeyId> LeftOut { get; init; } = [];

    /// <summary>Number of changes that came to the old object after it was copied. They are not in the copy.</summary>
    public int LateChanges { get; init; }

    /// <summary>A sentence that says what is left to do; null if nothing is.</summary>
    public string? Problem { get; init; }
}
