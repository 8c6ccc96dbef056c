using Hhs.Actors.Collections;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The part of a replay that depends on the kind of collection. Entries are named by their index in the log of <c>source</c>.</summary>
internal interface IReplayRules
{
    /// <summary>Whether replayed writes follow all other entries. Otherwise they keep their predecessors, so that conflicts survive.</summary>
    bool WritesAtHeads { get; }

    /// <summary>Returns the id of the key that signed an entry, or null for an unsigned entry.</summary>
    string? AuthorOf(ReplicatedObject source, int entry);

    /// <summary>Returns a predicate that is true for the entries that are ignored because their key was revoked.</summary>
    Func<int, bool> FindIgnored(ReplicatedObject source);

    /// <summary>Returns the entry that a key's first write must follow. It is called only if <see cref="WritesAtHeads"/> is false.</summary>
    int FindGrant(ReplicatedObject source, KeyId writer) => 0;

    /// <summary>Returns the saved writes of the given keys that a restored server has rolled back.</summary>
    IEnumerable<(int Entry, RejectedWrite Write)> FindRolledBack(ReplicatedObject source, IReadOnlyCollection<string> keys) => [];

    /// <summary>Returns a text that is the same for an entry and all its replays, and differs for any other write.</summary>
    string WriteIdOf(ReplicatedObject source, int entry) => WriteIds.WithoutRevision(WriteIds.Of(source, entry));

    /// <summary>Reads the changes that an entry makes.</summary>
    IReadOnlyList<WriteIntent> Read(ReplicatedObject source, int entry);

    /// <summary>Writes one or more intents of one entry. An intent that cannot be written goes to <see cref="ReplayWriter.Reject"/>.</summary>
    void Write(IReadOnlyList<WriteIntent> intents, ReplayWriter writer);

    /// <summary>Called with the intents of an entry whose replay is already in the log, because a copy or backup of this store has written it.</summary>
    void OnAdopted(IReadOnlyList<WriteIntent> intents, ReplayWriter writer)
    {
    }

    /// <summary>Called when the replay of an entry is taken back.</summary>
    void Forget(ReplicatedObject source, int entry, ReplayWriter writer)
    {
    }
}
