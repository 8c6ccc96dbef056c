using Hhs.Hosting.Tests.Login.Previews;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The received parts of a transaction wait for each other, within bounds.</summary>
public sealed class PartialTransactionTests
{
    private readonly List<ContentHash> _givenBack = [];
    private readonly PartialTransactions _held;
    private TimeSpan _now;
    private int _timers;

    public PartialTransactionTests() => _held = new(() => _now, effect =>
    {
        if (effect is ObjectEffect.Gossip(var judged, _)) _givenBack.AddRange(judged.Postponed);
        else _timers++;
    });

    [Fact]
    public void Parts_pass_together_when_the_last_arrives_and_other_entries_do_not_wait()
    {
        Entry[] one = Parts("one", 3), two = Parts("two", 2);
        var other = Entry.Make(RecordPayloads.Set(("other/", 1)), Position.Empty);
        Assert.Equal([other], Pass(one[0], two[0], other, one[1]));
        Assert.Equal(two, Pass(two[1]));
        // The sync can offer entries again after it has dropped them.
        Assert.Equal(one, Pass(one));
        _now += PartialTransactions.Timeout;
        _held.OnTimer();
        Assert.Empty(_givenBack);
    }

    [Fact]
    public void Another_successor_releases_an_incomplete_transaction()
    {
        var parts = Parts("one", 3);
        var other = Entry.Make(RecordPayloads.Set(("other/", 1)), Position.Of([parts[0].Hash]));
        Assert.Equal([parts[0], parts[1], other, parts[2]], Pass(parts[0], parts[1], other, parts[2]));
    }

    [Fact]
    public void Parts_go_back_to_the_sync_if_the_next_one_does_not_come_in_time()
    {
        var parts = Parts("one", 3);
        foreach (var part in parts[..2])
        {
            Pass(part);
            _now += PartialTransactions.Timeout - TimeSpan.FromTicks(1);
            _held.OnTimer();
        }
        Assert.Equal((0, 3), (_givenBack.Count, _timers));
        _now += TimeSpan.FromTicks(1);
        _held.OnTimer();
        Assert.Equal(parts[..2].Select(part => part.Hash), _givenBack);
    }

    [Fact]
    public void The_size_of_one_transaction_and_of_all_held_ones_is_bounded()
    {
        string value = new('x', 1 << 19);
        var parts = Parts("one", 9, value);
        Assert.Empty(Pass(parts[..7]));
        Assert.Equal(parts[..8], Pass(parts[7]));

        for (int i = 0; i < 63; i++) Pass(Parts($"{i}", 2, value)[0]);
        Assert.Empty(_givenBack);
        Pass(Parts("last", 2, value)[0]);
        Assert.Equal(64, _givenBack.Count);
    }

    [Theory]
    [InlineData("", 2), InlineData("signature", 1), InlineData("author", 1), InlineData("nonce", 1), InlineData("value", 1)]
    public void A_later_part_joins_the_check_only_if_the_replica_would_admit_it(string fault, int count)
    {
        var map = new PreviewedRecord();
        var first = map.Sign(Operation("a", 1, 2, ""));
        map.Admit(first);
        var operation = Operation("b", 2, 2, fault == "value" ? new('x', 70_000) : "").With("nonce", fault == "nonce" ? new string('x', 65) : "x");
        var payload = map.Record.Sign(operation, map.Heads, fault == "author" ? map.OtherWriter : map.Writer);
        var second = Entry.Make(fault == "signature" ? payload.With("nonce", "y") : payload, Position.Of([first.Hash]));

        var queue = new OfferQueue(map.Log);
        foreach (var entry in (Entry[])[first, second]) queue.Add(new(entry, map.Writer.KeyId, null, null, null));
        Assert.Equal(count, OfferedParts.From(queue.At(map.Writer.KeyId, 0)!, queue, map.Record).Count);
    }

    [Fact]
    public void A_first_part_that_lacks_its_permissions_is_fetched_again_with_its_successors()
    {
        var map = new PreviewedRecord();
        var (create, start) = (map.Entries[0], map.Log.VersionOf(0));
        Entry part = map.Sign(Operation("a", 1, 2, ""), start), other = map.Sign(RecordPayloads.Set(("b/", 1)), start);
        var payloads = new PayloadStore(create.Hash, new MemoryJournal(), 0);
        var judged = new LocalObject(Replica.Empty(create.Hash, payloads, TypeRegistry.BuiltIn), payloads).Judge([create, part, other]);
        Assert.Equal([part.Hash], judged.Postponed);
        Assert.Equal([other.Hash], judged.Deferred);
    }

    private IReadOnlyList<Entry> Pass(params Entry[] entries) => _held.Pass(entries, from: this);

    private static Entry[] Parts(string key, int count, string value = "")
    {
        var parts = new Entry[count];
        for (int i = 0; i < count; i++)
            parts[i] = Entry.Make(Operation($"{key}{i}", i + 1, count, value), i == 0 ? Position.Empty : Position.Of([parts[i - 1].Hash]));
        return parts;
    }

    private static Literal.Map Operation(string key, int number, int count, string value) =>
        ItemTransaction.Operation([($"{key}/", value), (TransactionPart.Mark, new TransactionPart(number, count).ToLiteral())], []);
}
