using Hhs.Actors.Audiences;
using Hhs.Actors.Journal;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Peer.Objects;

/// <summary>Audiences of a tab's objects: to all others it is as if the object were not here.</summary>
/// <remarks>Kept as a node keeps it: as settings <c>audience/ID</c>, none for what is offered to everyone.</remarks>
internal sealed class LoopAudiences(IJournal journal)
{
    /// <summary>The objects that were joined by an invitation, and not deleted since.</summary>
    public IReadOnlyList<ContentHash> Joined =>
        [.. journal.Settings(StoreKeys.JoinedBy).Select(kept => ContentHash.Parse(kept.Key.AsSpan(StoreKeys.JoinedBy.Length)))];

    public bool Admits(KeyId peer, ContentHash id) => !journal.TryGetSetting(StoreKeys.Audience + id, out var text) || Audience.Read(text.Span) switch
    {
        Audience.Everyone => true,
        Audience.Keys(var keys) => keys.Contains(peer),
        _ => false,   // better an object that is not offered than one that is offered to all
    };

    /// <summary>Offers an object to these peers, and to those by whose invitation it was joined; null: to everyone.</summary>
    public void Set(ContentHash id, IReadOnlyCollection<KeyId>? to)
    {
        if (to is null) journal.PutSetting(StoreKeys.Audience + id, null);
        else journal.PutSetting(StoreKeys.Audience + id, WithInviters(id, to).Write());
    }

    /// <summary>An object was joined by an invitation that named these peers.</summary>
    public void KeepInviters(ContentHash id, IEnumerable<KeyId> peers) => journal.PutSetting(StoreKeys.JoinedBy + id, WithInviters(id, peers).Write());

    private Audience.Keys WithInviters(ContentHash id, IEnumerable<KeyId> peers) => new([.. peers.Concat(InvitersTo(id)).Distinct()]);

    private IEnumerable<KeyId> InvitersTo(ContentHash id) =>
        journal.TryGetSetting(StoreKeys.JoinedBy + id, out var text) && Audience.Read(text.Span) is Audience.Keys(var keys) ? keys : [];
}
