using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Finds out how this device was removed from a group.</summary>
internal static class OwnRemoval
{
    /// <summary>Returns the removal that has ended a device's stay, or null if the device is in, or never was.</summary>
    public static AccessEnd? Of(Roster roster, Reader? device)
    {
        if (device is not { IsIn: false }) return null;
        var removal = roster.Line[device.Out];
        var cause = removal.Kind == EntryKind.Strike ? AccessEnd.Causes.DeviceRemoved : AccessEnd.Causes.PersonRemoved;
        return new(cause, roster.FindReader(removal.Author)?.Person ?? removal.Author, OnlyHere: 0);
    }

    /// <summary>Reads the removal from a stored roster. That needs no secret and writes nothing, so a node may have the group open.</summary>
    /// <param name="journal">The store.</param>
    /// <param name="group">The group's id.</param>
    /// <param name="keys">The device's keys, with the newest last.</param>
    public static AccessEnd? Read(IJournal journal, ContentHash group, IEnumerable<KeyId> keys)
    {
        if (ReadRoster(journal, group) is not { } roster) return null;
        Reader[] stays = [.. keys.Select(roster.FindReader).OfType<Reader>().Where(reader => reader.Kind == ReaderKind.Device)];
        return stays.Any(stay => stay.IsIn) ? null : Of(roster, stays.LastOrDefault());
    }

    private static Roster? ReadRoster(IJournal journal, ContentHash group)
    {
        try
        {
            var payloads = new PayloadStore(group, journal, cachedBytesMax: 0);
            if (!payloads.TryRead(group, out _) || GroupCreate.TryRead(payloads.PayloadOf(group)) is not { } create) return null;
            if (RosterJudge.JudgeCreate(group, create).JudgedSeal is not { } founding) return null;
            var log = new RosterLog(new GroupStore(journal, group, isReadOnly: true), create, founding);
            log.Load();
            return log.Roster;
        }
        // A damaged group must not keep a command from listing the others. Opening the group reports the damage.
        catch (Exception damage) when (damage is JournalException or InvalidDataException)
        {
            return null;
        }
    }
}
