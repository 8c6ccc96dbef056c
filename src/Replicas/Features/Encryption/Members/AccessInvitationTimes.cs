using System.Buffers.Binary;
using Hhs.Actors.Journal;
using Hhs.Model.Identity;

namespace Hhs.Actors.Node;

/// <summary>Times at which links end, in the store of the device that has opened them. The log has no clock.</summary>
/// <remarks>Home has them, too. These hold also where a stolen device has changed home.</remarks>
/// <param name="journal">The store of the device.</param>
internal sealed class AccessInvitationTimes(IJournal journal)
{
    /// <summary>All that are kept.</summary>
    public IEnumerable<(ContentHash Id, KeyId Link, DateTimeOffset End)> All => journal.Settings(StoreKeys.LinkEnd).Select(kept =>
    {
        string[] names = kept.Key[StoreKeys.LinkEnd.Length..].Split(' ');
        return (ContentHash.Parse(names[0]), KeyId.Parse(names[1]), TimeIn(kept.Value));
    });

    /// <summary>Has a link of an object end at a time.</summary>
    public void Keep(ContentHash id, KeyId link, DateTimeOffset end)
    {
        var seconds = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(seconds, end.ToUnixTimeSeconds());
        journal.PutSetting(KeyOf(id, link), seconds);
    }

    /// <summary>When a link ends; null where this device has kept no end.</summary>
    public DateTimeOffset? Of(ContentHash id, KeyId link) => journal.TryGetSetting(KeyOf(id, link), out var seconds) ? TimeIn(seconds) : null;

    /// <summary>Forgets the end of a link.</summary>
    public void Forget(ContentHash id, KeyId link)
    {
        if (Of(id, link) is not null) journal.PutSetting(KeyOf(id, link), null);
    }

    private static DateTimeOffset TimeIn(ReadOnlyMemory<byte> seconds) => DateTimeOffset.FromUnixTimeSeconds(BinaryPrimitives.ReadInt64BigEndian(seconds.Span));

    private static string KeyOf(ContentHash id, KeyId link) => $"{StoreKeys.LinkEnd}{id} {link}";
}
