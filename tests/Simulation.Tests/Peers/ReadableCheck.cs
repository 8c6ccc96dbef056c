using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Protocols;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Check that others can read what one has admitted: in packed entries, as those of our kind send them, and in JSON messages.</summary>
internal static class ReadableCheck
{
    public static Violation? Of(Replica replica)
    {
        var buffer = new JsonBuffer();
        for (int i = 0; i < replica.Log.Count; i++)
        {
            var header = replica.Log.HeaderOf(i);
            byte[] json = JsonText.Write(replica.Object!.Scope.PayloadOf(i));
            buffer.Clear();
            EntriesWriter.WriteAnnouncement(Position.Of(header.Hash), [new(header, json) { IsRespelled = replica.Respelled.Contains(i) }], buffer);
            if (!EntriesMessage.TryOpen(buffer.Written.ToArray(), out var packed, out var why) || !packed.TryRead(out var entries, out _, out why)) return Unreadable(i, "packed", why);
            if (entries is not [var (entry, _)] || entry.Hash != header.Hash) return Unreadable(i, "packed", new(RejectCode.HashMismatch, "another entry"));
            buffer.Clear();
            SyncMessage.PayloadMsg.Write("0", 0, header.Hash, json, buffer);
            if (!SyncMessage.TryDecode(buffer.Written, out var message, out why)) return Unreadable(i, "in JSON", why);
            if (!Entry.TryMake(header, ((SyncMessage.PayloadMsg)message).Payload, replica.Rules.Spelling, out _, out why)) return Unreadable(i, "in JSON", why);
        }
        return null;

        Violation Unreadable(int entry, string how, Reject why) => new("readable", $"entry {entry} of {replica.Object!.TypeId} cannot be read {how}: {why}");
    }
}
