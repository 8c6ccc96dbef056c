using Hhs.Actors.Journal;
using Hhs.Model.Identity;
using Hhs.Protocols.PeerExchange;

namespace Hhs.Actors.PeerExchange;

/// <summary>Members whom this node has met or was told of, kept in its store as settings <c>acquaintance/KEYID</c>.</summary>
internal sealed class StoredAcquaintances(IJournal journal)
{
    /// <summary>All that can be read.</summary>
    public IReadOnlyList<Acquaintance> All()
    {
        var members = new List<Acquaintance>();
        foreach (var (_, bytes) in journal.Settings(StoreKeys.Acquaintance)) if (Acquaintance.TryRead(bytes.Span, out var member, out _)) members.Add(member);
        return members;
    }

    /// <summary>Keeps what is known of a member now; null for nothing any more.</summary>
    public void Put(KeyId key, byte[]? known)
    {
        if (known is not null || journal.TryGetSetting(StoreKeys.Acquaintance + key, out _)) journal.PutSetting(StoreKeys.Acquaintance + key, known);
    }

    /// <summary>Forgets who took part in an object.</summary>
    public void Forget(ContentHash id)
    {
        foreach (var member in All()) if (member.Forget(id)) Put(member.Key, member.Objects.Any() ? member.Write() : null);
    }

    /// <summary>Forgets all.</summary>
    public void Clear()
    {
        foreach (var (name, _) in journal.Settings(StoreKeys.Acquaintance)) journal.PutSetting(name, null);
    }
}
