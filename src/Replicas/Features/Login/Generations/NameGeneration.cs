namespace Hhs.Replicas;

/// <summary>The state of a collection's name on an app's server. Each deletion, and each forgetting of the history, starts a new generation.</summary>
/// <remarks>A generation is numbered by the Unix time in milliseconds, so a restored server never reuses one. Source: docs/protocol/generations.md.</remarks>
internal sealed record NameGeneration
{
    /// <summary>The current generation, from which the id of the collection's object follows. The first generation is 0.</summary>
    public long Number { get; init; }

    /// <summary>The generation that the latest deletion started, or 0. The id of the permissions follows from it.</summary>
    public long Origin { get; init; }

    /// <summary>True from a deletion until the server's own code uses the name again.</summary>
    public bool IsDeleted { get; init; }

    /// <summary>The unfinished work, or null.</summary>
    public PendingStep? Pending { get; init; }

    /// <summary>The feed's cursor at the end of the previous generation, or empty. A worker with this cursor has missed no change.</summary>
    public string PreviousEnd { get; init; } = "";

    /// <summary>The feed's cursor after the copied items, at which such a worker continues. It is empty after a deletion.</summary>
    public string CopyEnd { get; init; } = "";

    /// <summary>Decides what becomes of a device's copy, given the copy's generation, or null if the device has no copy.</summary>
    public CopyFate FateOf(long? copy)
    {
        // A device can have the generation of a deleted name only if a restored server has lost the name's later use.
        if (copy > Number || (IsDeleted && copy == Number)) return CopyFate.Ahead;
        if (IsDeleted || copy < Origin) return CopyFate.Gone;
        return copy < Number ? CopyFate.Moved : CopyFate.Current;
    }
}

/// <summary>The unfinished part of a deletion or forgetting, which any instance can finish.</summary>
/// <param name="Name">The collection's name. It is empty in a repeated deletion of which the server has only the name's hash.</param>
/// <param name="CopyTo">The generation that must still be filled, by a copy or as a returning one; 0 if only the cleanup is left.</param>
/// <param name="Obsolete">The objects to drop. The collection's former object comes first, and permissions after the objects that use them.</param>
internal sealed record PendingStep(string Name, long CopyTo, IReadOnlyList<ContentHash> Obsolete);

/// <summary>The relation of a device's copy to the server's collection.</summary>
internal enum CopyFate
{
    /// <summary>The device can sync.</summary>
    Current,

    /// <summary>The history was forgotten. The device repeats its unsaved writes in the new object.</summary>
    Moved,

    /// <summary>The collection was deleted. The device erases its copy.</summary>
    Gone,

    /// <summary>The server was restored from a backup that lacks the copy's generation. The device brings it back.</summary>
    Ahead,
}

/// <summary>The objects behind a name on an app's server.</summary>
/// <param name="Generation">The name's state, without a pending step.</param>
/// <param name="Id">The collection's object, or null if the collection does not exist.</param>
/// <param name="Permissions">The object with the write permissions. It equals the id for a space, and is null for a collection without permissions.</param>
internal sealed record ServedCollection(NameGeneration Generation, ContentHash? Id, ContentHash? Permissions);
