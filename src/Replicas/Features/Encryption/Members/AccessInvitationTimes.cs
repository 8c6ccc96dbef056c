using System.Buffers.Binary;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>
/// The expiry times of invitations, stored on the device that created the invitations.
/// An object's log has no clock, so a device must close each invitation when its time is up.
/// </summary>
/// <remarks>
/// The times are also kept in a record that the user's devices share (the home object).
/// This local copy still applies if a stolen device tampers with that record.
/// </remarks>
/// <param name="journal">The device's store.</param>
internal sealed class AccessInvitationTimes(IJournal journal)
{
    /// <summary>All stored expiry times.</summary>
    public IEnumerable<(ContentHash Id, KeyId Link, DateTimeOffset End)> All => journal.Settings(StoreKeys.LinkEnd).Select(setting =>
    {
        string[] names = setting.Key[StoreKeys.LinkEnd.Length..].Split(' ');
        return (ContentHash.Parse(names[0]), KeyId.Parse(names[1]), ReadTime(setting.Value));
    });

    /// <summary>Stores the expiry time of an object's invitation.</summary>
    public void Save(ContentHash id, KeyId link, DateTimeOffset end)
    {
        var seconds = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(seconds, end.ToUnixTimeSeconds());
        journal.PutSetting(KeyOf(id, link), seconds);
    }

    /// <summary>Returns the expiry time of an invitation, or null if this device has stored none.</summary>
    public DateTimeOffset? Of(ContentHash id, KeyId link) => journal.TryGetSetting(KeyOf(id, link), out var seconds) ? ReadTime(seconds) : null;

    /// <summary>Deletes the expiry time of an invitation.</summary>
    public void Remove(ContentHash id, KeyId link)
    {
        if (Of(id, link) is not null) journal.PutSetting(KeyOf(id, link), null);
    }

    private static DateTimeOffset ReadTime(ReadOnlyMemory<byte> seconds) =>
        DateTimeOffset.FromUnixTimeSeconds(BinaryPrimitives.ReadInt64BigEndian(seconds.Span));

    private static string KeyOf(ContentHash id, KeyId link) => $"{StoreKeys.LinkEnd}{id} {link}";
}
