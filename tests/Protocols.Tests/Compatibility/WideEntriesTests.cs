using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Wire;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>Earlier releases wrote entries with more predecessors than any of them reads.</summary>
public sealed class WideEntriesTests
{
    private static PeerId Join(Host host, string name, bool takesWide)
    {
        var peer = new PeerId(name);
        host.Do(new SyncInput.PeerJoined(peer, PeerKind.Native, host.Now) { TakesEntries = true, TakesWide = takesWide });
        return peer;
    }

    private static (List<Entry> Entries, Position Frontier) Read(IEnumerable<EntriesMessage> sent)
    {
        var (all, frontier) = (new List<Entry>(), Position.Empty);
        foreach (var message in sent)
        {
            Assert.True(message.TryRead(out var entries, out var told, out var why), why.ToString());
            all.AddRange(entries.Select(one => one.Entry));
            if (message.RequestId is null) frontier = told;
        }
        return (all, frontier);
    }

    [Fact]
    public void An_older_node_is_not_sent_entries_with_too_many_predecessors_or_their_descendants()
    {
        var replica = MemoryReplica.Fresh();
        for (int i = 0; i <= Limits.PrevEntryHashesMax; i++) replica.Write($"{i}", Position.Of(replica.Id));
        var narrow = replica.Frontier;
        var wide = replica.Write("wide");
        var above = replica.Write("above");
        var host = new Host(replica);
        PeerId old = Join(host, "old", takesWide: false), recent = Join(host, "recent", takesWide: true);
        Assert.Equal(narrow, Read(host.SentEntries(old)).Frontier);
        Assert.Equal(Position.Of(above.Hash), Read(host.SentEntries(recent)).Frontier);
        Assert.Equal((0, true), (host.ChargeOf(old), host.Charges.ContainsKey(old)));   // people are told, and it is not to blame

        host.Hear(old, new SyncMessage.HeaderRequest("0123456789abcdef", replica.Id, [.. narrow, above.Hash], [replica.Id],
            MaxHeaders: 10_000, AutoPayload: true) { Packed = true });
        Assert.Equal(narrow, Position.Of([.. Read(host.SentEntries(old)).Entries.Select(entry => entry.Hash)]));
        host.Hear(old, new SyncMessage.PayloadRequest("0123456789abcdee", replica.Id, [wide.Hash, above.Hash]) { Packed = true });
        Assert.Empty(Read(host.SentEntries(old)).Entries);

        host.Hear(old, new SyncMessage.NewFrontier(replica.Id, narrow));
        host.Hear(recent, new SyncMessage.NewFrontier(replica.Id, Position.Of(above.Hash)));
        host.Write("on top");
        host.Pass(TimeSpan.FromMinutes(1));
        Assert.Empty(Read(host.SentEntries(old)).Entries);
        Assert.Contains(replica.Frontier[0], Read(host.SentEntries(recent)).Frontier);

        var beside = replica.Write("beside", Position.Of(narrow[0]));
        host.Do(new SyncInput.EntriesAdmitted([beside.Hash], host.Now));
        host.Pass(TimeSpan.FromMinutes(1));
        Assert.Contains(beside.Hash, Read(host.SentEntries(old)).Frontier);
    }

    [Fact]
    public void An_entry_with_the_maximum_number_of_predecessors_round_trips_in_packed_and_JSON_messages()
    {
        var names = Position.Of([.. Enumerable.Range(0, Limits.PrevEntryHashesReadMax).Select(i => ContentHash.Of(BitConverter.GetBytes(i)))]);
        var entry = Entry.Make(Literal.Map.Of(("action", "add")), names);
        var buffer = new JsonBuffer();
        EntriesWriter.WriteAnnouncement(Position.Of(entry.Hash), [new(entry.Header, JsonText.Write(entry.Payload))], buffer);
        Assert.True(EntriesMessage.TryOpen(buffer.Written.ToArray(), out var packed, out var why), why.ToString());
        Assert.Equal(entry.Hash, Assert.Single(Read([packed]).Entries).Hash);

        buffer.Clear();
        new SyncMessage.HeaderBatch("a", 0, [new(entry.Hash, entry.Header)]).Write(buffer);
        Assert.True(SyncMessage.TryDecode(buffer.Written, out var batch, out why), why.ToString());
        Assert.Equal(entry.Hash, Assert.Single(Assert.IsType<SyncMessage.HeaderBatch>(batch).Headers).Header.Hash);
    }
}
