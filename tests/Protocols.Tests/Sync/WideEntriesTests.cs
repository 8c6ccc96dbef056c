using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>Stores of earlier releases can have entries with more predecessors than a write may have now.</summary>
public sealed class WideEntriesTests
{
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
    public void An_entry_with_more_predecessors_than_a_write_may_have_is_announced_and_sent()
    {
        var replica = MemoryReplica.Fresh();
        for (int i = 0; i <= Limits.PrevEntryHashesMax; i++) replica.Write($"{i}", Position.Of(replica.Id));
        var wide = replica.Write("wide");
        var host = new Host(replica);
        var peer = host.Join("peer", takesEntries: true);
        Assert.Equal(Position.Of(wide.Hash), Read(host.SentEntries(peer)).Frontier);

        host.Hear(peer, new SyncMessage.PayloadRequest("0123456789abcdef", replica.Id, [wide.Hash]) { Packed = true });
        Assert.Equal(wide.Hash, Assert.Single(Read(host.SentEntries(peer)).Entries).Hash);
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
