using System.ComponentModel;

namespace Hhs.Actors.Node;

/// <summary>State of one private object after a change of the recovery phrase, as read back from the object.</summary>
/// <param name="Id">The object's id before the change.</param>
/// <param name="Name">The object's name on this device, or null if it has none. If the object has moved, this is the name of its copy.</param>
public sealed record NewWordsOutcome(ContentHash Id, string? Name)
{
    /// <summary>Whether the new phrase alone can decrypt the object, or its copy.</summary>
    public bool NewWordsOpen { get; init; }

    /// <summary>Whether the old phrase can still decrypt future changes.</summary>
    [DefaultValue(null)]   // Otherwise Akka's JSON serializer omits false, and the copy gets the initial value.
    public bool OldWordsOpen { get; init; } = true;

    /// <summary>The id of the copy that replaces the object, or null if the object was not replaced.</summary>
    public ContentHash? MovedTo { get; init; }

    /// <summary>The members of the old object who were not added to its copy.</summary>
    public IReadOnlyList<KeyId> LeftOut { get; init; } = [];

    /// <summary>Number of changes that reached the old object after it was copied. The copy lacks these changes.</summary>
    public int LateChanges { get; init; }

    /// <summary>A sentence that tells the user which step remains, or null if none does.</summary>
    public string? Problem { get; init; }
}
