using System.Text;
using Hhs.Actors.Audiences;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Stops the start of a server whose collections belong to another identity. Neither the app nor a device could write to them.</summary>
internal static class StoreOwner
{
    /// <exception cref="HhsException">Another key has created all the collections.</exception>
    public static void Require(IJournal journal, KeyId identity)
    {
        var settings = new SettingsBuffer(journal);
        byte[] checkedKey = Encoding.UTF8.GetBytes($"{identity}");
        if (settings.Holds(ServerKeys.StoreOwner, checkedKey)) return;
        if (FindOtherOwner(journal, identity) is { } owner)
        {
            throw HhsException.Invalid($"the store belongs to the identity {owner}, but this server has the identity {identity}: "
                + "put the store's identity.json in place of this server's. To make a staging server, do that, and set hhs.staging");
        }
        try
        {
            settings.Put(ServerKeys.StoreOwner, checkedKey);
        }
        catch (JournalException)
        {
            // A full store must still serve reads. The next start searches the collections again.
        }
    }

    // The allow list of a served collection has only its creator. One collection of our own is enough, because earlier releases went on with a new key.
    private static KeyId? FindOtherOwner(IJournal journal, KeyId identity)
    {
        KeyId? other = null;
        foreach (var (id, _) in journal.SettingsById(ServerKeys.Collection))
        {
            if (!journal.TryGetSetting(StoreKeys.Audience + id, out var text) || Audience.Read(text.Span) is not Audience.Keys({ Count: 1 } keys)) continue;
            if (keys.Contains(identity)) return null;
            other = keys.Single();
        }
        return other;
    }
}
