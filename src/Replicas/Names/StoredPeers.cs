using Hhs.Actors.Journal;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>The peers that this node has connected to or learned of by peer exchange, stored as settings <c>acquaintance/KEYID</c>.</summary>
internal sealed class StoredPeers(IJournal journal)
{
    /// <summary>Returns all stored peers. Unreadable settings are skipped.</summary>
    public IReadOnlyList<KnownMember> All()
    {
        var members = new List<KnownMember>();
        foreach (var (_, bytes) in journal.Settings(StoreKeys.Acquaintance)) if (KnownMember.TryRead(bytes.Span, out var member, out _)) members.Add(member);
        return members;
    }

    /// <summary>Stores the encoded information about a peer. Null removes the peer.</summary>
    public void Put(KeyId key, byte[]? known)
    {
        if (known is not null || journal.TryGetSetting(StoreKeys.Acquaintance + key, out _)) journal.PutSetting(StoreKeys.Acquaintance + key, known);
    }

    /// <summary>Removes an object from all stored peers, and removes the peers that then have no object left.</summary>
    public void RemoveObject(ContentHash id)
    {
        foreach (var member in All()) if (member.Forget(id)) Put(member.Key, member.Objects.Any() ? member.Write() : null);
    }

    /// <summary>Removes all stored peers.</summary>
    public void Clear()
    {
        foreach (var (name, _) in journal.Settings(StoreKeys.Acquaintance)) journal.PutSetting(name, null);
    }
}
