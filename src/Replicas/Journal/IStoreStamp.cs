namespace Hhs.Replicas;

/// <summary>A file beside a store, by which a sealer tells that store from its copies.</summary>
internal interface IStoreStamp
{
    /// <summary>True if any stamp lies beside the store.</summary>
    bool Exists { get; }

    /// <summary>True if a restore has left its mark beside the store.</summary>
    bool IsMarkedAsRestored { get; }

    /// <summary>Returns true if the file that a result of <see cref="TryCreate"/> describes is still there.</summary>
    bool Matches(string stamp);

    /// <summary>Makes a new stamp, and returns its description. Returns null if the folder takes no file.</summary>
    string? TryCreate();

    /// <summary>Deletes the earlier stamps, and the mark of a restore. Call it when the store has the new stamp.</summary>
    void DeleteAllExcept(string stamp);
}
