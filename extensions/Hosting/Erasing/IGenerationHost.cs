using Hhs.Actors.Journal;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>The server that runs <see cref="GenerationSteps"/>: a node, or the simulator's peer. Every call can be repeated.</summary>
internal interface IGenerationHost
{
    IJournal Journal { get; }

    SecretKey Identity { get; }

    /// <summary>The clock that numbers generations.</summary>
    TimeProvider Time { get; }

    /// <summary>The runtime of the server's objects.</summary>
    IObjectHost Objects { get; }

    /// <summary>Runs work on a thread that may use the store, and may block.</summary>
    Task WithStoreAsync(Action work);

    /// <summary>Returns the create payloads of the permissions and of the data. A space has one payload for both.</summary>
    /// <remarks>The permissions must depend only on the name and the origin, and the data also on the generation.</remarks>
    IReadOnlyList<Literal.Map> PayloadsOf(string name, long origin, long generation);

    /// <summary>Creates the objects of <see cref="PayloadsOf"/> that do not exist yet, hidden from all peers.</summary>
    Task CreateAsync(string name, IReadOnlyList<Literal.Map> payloads);

    /// <summary>Prepares the files of a frozen object for its copy, or for its deletion if there is no copy.</summary>
    Task PrepareFilesAsync(ContentHash frozen, ContentHash? copy);

    /// <summary>Moves the users' rights from the obsolete objects to the copy, or deletes the rights if there is no copy.</summary>
    Task MoveRightsAsync(string name, IReadOnlyList<ContentHash> obsolete, ContentHash? copy);

    /// <summary>Deletes a frozen object with its files, and with the server's records about it. The object may be missing.</summary>
    Task DropAsync(ContentHash id);

    /// <summary>Lists saved writes for the operator, because a returning generation or deletion has no place for them. It may use the store.</summary>
    void ReportLateWrites(string name, IReadOnlyList<ListedWrite> writes);

    /// <summary>Tells the operator of refused writes that a returning generation may include all the same. It may use the store.</summary>
    void ReportRefusedWrites(string name, ContentHash former, KeyId author, IReadOnlyList<ContentHash> entries);

    /// <summary>Reports that a name has moved, was deleted or is in use again, so that devices can be told. It must not block.</summary>
    void OnChanged(string name, IReadOnlyList<ContentHash> obsolete);
}
