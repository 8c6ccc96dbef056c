using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types;
using Hhs.Model.Tests.Types.Space;
using Hhs.Model.Types;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Members;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;

namespace Hhs.Model.Tests.States;

/// <summary>Spaces that got the same entries in other orders have one state, made from an earlier one or anew.</summary>
public sealed class RandomSpaceStateTests
{
    [Theory]
    [InlineData(0, 30)]
    [InlineData(30, 30)]
    [Trait("Category", "Long")]
    public void A_snapshot_of_a_transaction_space_does_not_depend_on_the_order_in_which_entries_arrived(int first, int histories)
    {
        for (int seed = first; seed < first + histories; seed++)
        {
            var history = new SpaceHistories(seed, SpaceShape.Of(seed, 40));
            Compare(seed, [.. history.Admitted]);
        }
    }

    [Theory, Trait("Category", "Long")]
    [InlineData(0, 15)]
    [InlineData(15, 15)]
    public void A_snapshot_of_a_transaction_space_with_logs_lists_texts_and_nested_sets_does_not_depend_on_the_order_of_arrival(int first, int histories)
    {
        for (int seed = first; seed < first + histories; seed++) Compare(seed, Replayed(new Random(seed)));
    }

    private static void Compare(int seed, Entry[] entries)
    {
        var random = new Random(seed);
        MemoryReplica here = new(entries[0].Hash), there = new(entries[0].Hash);
        foreach (var entry in entries) Assert.IsType<Judgement.Admitted>(here.Admit(entry));
        var left = entries.ToList();
        ObjectState? before = null;
        while (left.Count > 0)
        {
            var next = left[random.Next(left.Count)];
            if (there.Admit(next) is not Judgement.Admitted) continue;
            left.Remove(next);
            if (random.Next(4) > 0) continue;
            var at = there.Log.FrontierVersion;
            before = ObjectState.Of(there.Replica.Object!, at, before);
            Assert.True(here.Log.TryVersion(there.Log.Frontier, out var same));
            if (ObjectState.Of(here.Replica.Object!, same).Head != before.Head)
                Assert.Fail($"seed {seed}:\n{StateText.Story(here.Replica.Object!, same)}\n{StateText.Story(there.Replica.Object!, at)}");
        }
    }

    // Three people write to a log, a list, a text and a set of records, by themselves and in transactions.
    private static Entry[] Replayed(Random random)
    {
        SecretKey[] people = [SpaceReplica.Key(1), SpaceReplica.Key(2), SpaceReplica.Key(3)];
        var home = SpaceReplica.Create(people[0]);
        ContentHash[] members =
        [
            .. new[] { LogPayloads.Create("l"), SequencePayloads.Create("q"), TextPayloads.Create("t"), SetPayloads.Create(new SetOptions { Seed = "s", ContentType = RecordType.Id }) }
                .Select(create => home.Write(people[0], SpacePayloads.Member("m", create))),
        ];
        SpaceReplica[] replicas = [home, home.Copy(), home.Copy()];
        for (int made = 0; made < 30; made++)
        {
            int who = random.Next(3);
            if (random.Next(3) == 0) replicas[who].Receive(replicas[random.Next(3)]);
            var operations = members.Where(_ => random.Next(3) == 0).Select(member => (member.ToString(), Next(replicas[who].Now.Member(member)!, random))).ToList();
            if (operations.Count == 0) continue;
            if (random.Next(2) == 0) replicas[who].Write(people[who], SpacePayloads.Op(operations[0].Item1, operations[0].Item2));
            else replicas[who].Write(people[who], SpacePayloads.Transact([], operations, random.Next(2) == 0));
        }
        foreach (var other in replicas) home.Receive(other);
        return [.. Enumerable.Range(0, home.Log.Count).Select(entry => Entry.Make(home.Memory.PayloadOf(home.Log.HashOf(entry)), home.Log.HeaderOf(entry).PrevEntryHashes))];
    }

    private static Literal.Map Next(MemberState state, Random random)
    {
        var replayed = Assert.IsType<ReplayedState>(state);
        Literal value = random.Next(1000);
        switch (replayed.Object)
        {
            case ReplicatedLog:
                return LogPayloads.Append(value);
            case ReplicatedSequence list:
                var items = list.View(replayed.Version);
                return items.Count == 0 || random.Next(2) == 0 ? SequencePayloads.Insert(items, random.Next(items.Count + 1), value, true)
                    : random.Next(2) == 0 ? SequencePayloads.Move(items, random.Next(items.Count), random.Next(items.Count + 1)) : SequencePayloads.Delete(items, random.Next(items.Count), 1)[0];
            case ReplicatedText text:
                var view = text.View(replayed.Version);
                return view.Count == 0 || random.Next(3) > 0 ? TextPayloads.Insert(view, random.Next(view.Count + 1), "abc") : TextPayloads.Delete(view, random.Next(view.Count), 1)[0];
            default:
                return SetPayloads.Add(RecordPayloads.Create($"{value}", Literal.Map.Of(("a", value))));
        }
    }
}
