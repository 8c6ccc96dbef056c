using Hhs.Actors.Audiences;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Stores the allow list of each object. To a peer that is not on the list, the object appears not to exist.</summary>
/// <remarks>
/// Each list is stored in the setting <c>audience/ID</c>, in the same format as on a server node. Any peer may sync an object that has no such setting.
/// </remarks>
internal sealed class ObjectAllowLists(IJournal journal)
{
    /// <summary>The objects that were joined by an invitation, and have not been deleted since.</summary>
    public IReadOnlyList<ContentHash> Joined =>
        [.. journal.Settings(StoreKeys.JoinedBy).Select(setting => ContentHash.Parse(setting.Key.AsSpan(StoreKeys.JoinedBy.Length)))];

    public bool Admits(KeyId peer, ContentHash id) => !journal.TryGetSetting(StoreKeys.Audience + id, out var text) || Audience.Read(text.Span) switch
    {
        Audience.Everyone => true,
        Audience.Keys(var keys) => keys.Contains(peer),
        _ => false,   // An unreadable list admits no peer, which is safer than admitting all peers.
    };

    /// <summary>Sets the allow list of an object to the given peers and the peers that invited this device. Null allows all peers.</summary>
    public void Set(ContentHash id, IReadOnlyCollection<KeyId>? allowed)
    {
        if (allowed is null) journal.PutSetting(StoreKeys.Audience + id, null);
        else journal.PutSetting(StoreKeys.Audience + id, WithInviters(id, allowed).Write());
    }

    /// <summary>Returns the setting that <see cref="Set"/> writes.</summary>
    public (string Name, byte[]? Value) SettingFor(ContentHash id, IReadOnlyCollection<KeyId> allowed) =>
        (StoreKeys.Audience + id, WithInviters(id, allowed).Write());

    /// <summary>Records which peers invited this device to an object, so that they are included whenever the object's allow list is set.</summary>
    public void SaveInviters(ContentHash id, IEnumerable<KeyId> peers) => journal.PutSetting(StoreKeys.JoinedBy + id, WithInviters(id, peers).Write());

    private Audience.Keys WithInviters(ContentHash id, IEnumerable<KeyId> peers) => new([.. peers.Concat(InvitersTo(id)).Distinct()]);

    private IEnumerable<KeyId> InvitersTo(ContentHash id) =>
        journal.TryGetSetting(StoreKeys.JoinedBy + id, out var text) && Audience.Read(text.Span) is Audience.Keys(var keys) ? keys : [];
}
