using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Protocols.Tests.Wire;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>What a peer can have us do for nothing: a tenth of the time, and no more of its own news is lost by it than a moment.</summary>
public class WastedWorkTests
{
    [Fact, Trait("Category", "Long")]
    public void A_peer_that_repeatedly_requests_and_cancels_the_whole_history_is_throttled()
    {
        var host = new Host(PeerCopy.Linear(20_000)) { Drains = false };
        var peer = host.Join("a", takesEntries: true);
        Assert.InRange(Answered(500), 10, 50);
        host.Pass(TimeSpan.FromSeconds(1));
        Assert.InRange(Answered(500), 5, 25);
        host.Pass(TimeSpan.FromMinutes(1));
        Assert.Equal(1, Answered(1));
        Assert.Empty(host.Charges);

        int Answered(int times)
        {
            int answered = 0;
            for (int i = 0; i < times; i++)
            {
                host.Drain(peer);
                host.SentEntries(peer);
                host.Hear(peer, new SyncMessage.HeaderRequest($"{i:x16}", host.Replica.Id, host.Replica.Frontier, [],
                    MaxHeaders: 65_000, AutoPayload: true) { Packed = true });
                if (host.SentEntries(peer).Count > 0) answered++;
                host.Hear(peer, new SyncMessage.CancelRequest($"{i:x16}"));
            }
            return answered;
        }
    }

    [Fact]
    public void A_peer_that_repeats_known_entries_is_throttled_but_its_latest_entry_is_still_admitted()
    {
        var copy = MemoryReplica.Fresh();
        copy.Write(new string('x', 900_000));
        var host = new Host();
        var peer = host.Join("a", takesEntries: true);
        byte[] large = EntriesMessageTests.News(copy.Frontier, EntriesMessageTests.TextsOf(copy, 1));
        Assert.InRange(large.Length, 1, 5_000);
        for (int i = 0; i < 50; i++) host.Hear(peer, large);
        copy.Write("news");
        host.Hear(peer, EntriesMessageTests.News(copy.Frontier, EntriesMessageTests.TextsOf(copy, 2)));
        Assert.Equal(2, host.Replica.Count);
        host.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(copy.Count, host.Replica.Count);
        Assert.Empty(host.Charges);
    }

    [Fact]
    public void Reconnecting_does_not_reset_the_throttling_of_a_peer_that_sent_redundant_entries()
    {
        var copy = MemoryReplica.Fresh();
        copy.Write(new string('x', 900_000));
        var host = new Host();
        byte[] large = EntriesMessageTests.News(copy.Frontier, EntriesMessageTests.TextsOf(copy, 1));
        var key = KeyOf(1);
        for (int i = 0; i < 50; i++) host.Hear(Join("a", key), large);
        copy.Write("news");
        byte[] news = EntriesMessageTests.News(copy.Frontier, EntriesMessageTests.TextsOf(copy, 2));
        host.Leave(new("a"));
        host.Hear(Join("b", key), news);
        Assert.Equal(2, host.Replica.Count);   // put aside
        host.Hear(Join("c", KeyOf(2)), news);
        Assert.Equal(3, host.Replica.Count);

        PeerId Join(string connection, KeyId of)
        {
            host.Do(new SyncInput.PeerJoined(new(connection), PeerKind.Native, host.Now) { TakesEntries = true, KeyId = of });
            return new(connection);
        }

        static KeyId KeyOf(byte number) => new(ContentHash.Of([number]));
    }

    [Fact]
    public void Throttling_for_wasted_work_is_remembered_only_for_the_most_recently_departed_peers()
    {
        var owed = new SavedWorkBudgets(capacity: 2);
        KeyId[] keys = [.. Enumerable.Range(1, 3).Select(i => new KeyId(ContentHash.Of([(byte)i])))];
        foreach (var key in keys)
        {
            var work = new WastedWorkBudget();
            work.Spend(TimeSpan.FromSeconds(1), TimeSpan.Zero);
            owed.Save(key, work);
        }
        Assert.Equal([false, true, true], keys.Select(key => owed.Restore(key).IsOverdrawn(TimeSpan.FromSeconds(1))));
        Assert.False(owed.Restore(keys[2]).IsOverdrawn(TimeSpan.FromSeconds(1)));   // it has gone on with it
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Repeated_announcements_of_known_heads_are_throttled_but_the_latest_announcement_is_handled(bool isPacked)
    {
        var wide = MemoryReplica.Fresh();
        for (int i = 0; i < 4_000; i++) wide.Write($"{i}", Position.Of(wide.Id));
        var host = new Host(wide);
        var peer = host.Join("a", takesEntries: isPacked);
        for (int i = 0; i < 1_000; i++) Tell(wide.HeaderAt(1 + i).Hash);
        host.Sent(peer);
        Tell(ContentHash.Of("news"u8));
        Assert.Empty(host.Sent(peer));
        host.Pass(TimeSpan.FromSeconds(1));
        Assert.Single(host.Sent(peer).OfType<SyncMessage.HeaderRequest>());

        void Tell(ContentHash tip)
        {
            if (isPacked) host.Hear(peer, EntriesMessageTests.News([tip], []));
            else host.Hear(peer, new SyncMessage.NewFrontier(wide.Id, [tip]));
        }
    }

    [Fact]
    public void A_peer_that_forwards_invalid_entries_is_reported_once_without_a_penalty_and_keeps_syncing()
    {
        var copy = MemoryReplica.Fresh();
        for (int i = 0; i < 100; i++) copy.Write(Literal.Map.Of(("action", $"nonsense {i}")), Position.Of(copy.Id));
        copy.Write("good", Position.Of(copy.Id));
        var host = new Host();
        host.Judge = entry =>
        {
            if (((Literal.Map)entry.Payload).Text("action") != "add") return new SyncInput.EntryRefused(entry.Hash, new(RejectCode.InvalidOperation, "no such action"), host.Now);
            host.Admit(entry);
            return null;
        };
        var relay = host.Join("relay", takesEntries: true);
        host.Hear(relay, EntriesMessageTests.News(copy.Frontier, EntriesMessageTests.TextsOf(copy, 1)));
        Assert.Equal(2, host.Replica.Count);
        Assert.Equal(0, Assert.Single(host.Charges).Value);
        host.Sent(relay);
        copy.Write("more", Position.Of(host.Replica.Frontier[0]));
        host.Hear(relay, EntriesMessageTests.News(copy.Frontier, EntriesMessageTests.TextsOf(copy, copy.Count - 1)));
        Assert.Equal(3, host.Replica.Count);
        Assert.DoesNotContain(host.Sent(relay), m => m is SyncMessage.HeaderRequest);   // what was refused is known by name
    }
}
