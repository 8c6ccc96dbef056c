using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Tests.Contracts;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Tests.Types;
using Hhs.Model.Tests.Types.Capabilities;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;

namespace Hhs.Model.Tests.Parts;

/// <summary>A part that follows is the same range of the whole, at every version that it comes to.</summary>
public sealed class PartFollowTests
{
    public static TheoryData<string, bool> Kinds => new(RandomOperations.Types.SelectMany(type => new[] { (type, false), (type, true) }).Where(kind => kind != (SetType.Id, true)));

    [Theory, MemberData(nameof(Kinds))]
    [Trait("Category", "Long")]
    public void A_partial_copy_that_receives_new_entries_matches_the_same_range_of_the_full_copy(string typeId, bool isGuarded)
    {
        for (int seed = 0; seed < 8; seed++) Follow(typeId, isGuarded, seed, isLed: false);
    }

    [Theory, MemberData(nameof(Kinds))]
    [Trait("Category", "Long")]
    public void The_changes_reported_to_subscribers_lead_from_a_partial_copy_to_its_next_snapshot(string typeId, bool isGuarded)
    {
        for (int seed = 8; seed < 16; seed++) Follow(typeId, isGuarded, seed, isLed: true);
    }

    [Theory, MemberData(nameof(Kinds)), Trait("Category", "Long"), Trait("Category", "Release")]
    public void A_partial_copy_matches_the_full_copy_in_hundreds_of_random_histories(string typeId, bool isGuarded)
    {
        for (int seed = 1_000; seed < 1_020; seed++) Follow(typeId, isGuarded, seed, isLed: true);
    }

    [Theory, MemberData(nameof(Kinds)), Trait("Category", "Long"), Trait("Category", "Release"), Trait("Category", "Soak")]
    public void A_partial_copy_matches_the_full_copy_in_thousands_of_random_histories(string typeId, bool isGuarded)
    {
        for (int seed = 1_020; seed < 1_300; seed++) Follow(typeId, isGuarded, seed, isLed: true);
    }

    private static void Follow(string typeId, bool isGuarded, int seed, bool isLed)
    {
        var random = new Random(seed);
        var authority = isGuarded ? new TestAuthority(StateHistories.OperationsOf(typeId)) : null;
        var create = RandomOperations.Create(typeId, random);
        var whole = MemoryReplica.Of(authority?.Guard(create) ?? create, foreign: authority);
        var obj = whole.Replica.Object!;
        StateHistories.Write(whole, random.Next(2, 24), random, Next);
        string story = $"{typeId}{(isGuarded ? " guarded" : "")}, seed {seed}";
        var at = random.Next(3) > 0 ? whole.Log.FrontierVersion : StateHistories.RandomVersion(whole.Log, random);
        for (int moves = 0; moves < 3; moves++)
        {
            var wishes = Wishes(obj, random);
            var part = new PartCopy(whole, at, Take(at), authority);
            var now = at;
            Same(part, now, "as it was taken");
            for (int i = random.Next(8); i > 0; i--)
            {
                // On top of all of the base, and of some of what came since.
                var on = whole.Log.MinimalCover(whole.Log.VersionOf([.. at.Tips, .. Enumerable.Range(0, random.Next(3)).Select(_ => now.Tips[random.Next(now.Tips.Length)])]));
                var entry = Entry.Make(random.Next(3) == 0 ? Wrong(Next(on), on) : Next(on), whole.Log.PositionOf(on));
                var verdict = whole.Admit(entry);
                if (verdict is Judgement.Known) continue;
                var judgement = part.Admit(entry);
                if (judgement is Judgement.Waiting) continue;   // the next base has it
                Assert.True(judgement is Judgement.Admitted == verdict is Judgement.Admitted, $"{story}: {entry.Payload}: {verdict}, but by the part {judgement}");
                if (verdict is not Judgement.Admitted) continue;
                Assert.True(whole.Log.TryIndex(entry.Hash, out int number));
                now = whole.Log.MinimalCover(whole.Log.VersionOf([.. now.Tips, number]));
                Same(part, now, $"after {entry.Payload}");
            }
            StateHistories.Write(whole, whole.Log.Count + random.Next(6), random, Next);
            at = whole.Log.FrontierVersion;
            if (!isLed) continue;
            var next = new PartCopy(whole, at, Take(at), authority);
            var change = PartialCopyDiff.Between(part.Object, part.Now, next.Object);
            if (change.Object is ReplicatedLog log)
            {
                Equal(EntriesOf(next), Apply(log.Delta(change.Before, change.After), EntriesOf(part), next), "the records that subscribers are told of");
                continue;
            }
            foreach (var range in next.Ranges.Where(range => range.Collection != StateNames.Authority))
            {
                Equal(PartCopy.Contents(next.Object, next.Now, range, isNamed: false), PartCopy.Contents(change.Object, change.After, range, isNamed: false), $"{range.Range}, what subscribers are told of the next base");
                if (range.Range is StateRange.Keys or StateRange.Places(0, int.MaxValue)) Equal(PartCopy.Contents(part.Object, part.Now, range, isNamed: false), PartCopy.Contents(change.Object, change.Before, range, isNamed: false), $"{range.Range}, what subscribers had before they are told of the next base");
            }

            List<SnapshotRange> Take(DagVersion version) => [.. wishes.Select(wish => PartCopy.Take(obj, version, wish.Collection, wish.IsKeyed, wish.Range))];
        }

        void Same(PartCopy part, DagVersion version, string when)
        {
            foreach (var range in part.Ranges.Where(range => range.Collection != StateNames.Authority)) Equal(PartCopy.Contents(obj, version, range), PartCopy.Contents(part.Object, part.Now, range), $"{range.Range}, {when}");
        }

        // The story takes longer to tell than the rest, so only a failure tells it.
        void Equal(List<string> expected, List<string> actual, string what)
        {
            if (!expected.SequenceEqual(actual)) Assert.Fail($"{story}: {what}\nexpected\n{string.Join('\n', expected)}\nbut the part has\n{string.Join('\n', actual)}\n{StateHistory.Of("history", whole, authority).Story()}");
        }

        // What is written on top of what others refuse would be lost.
        Literal Wrong(Literal.Map payload, DagVersion version)
        {
            var wrong = Misspelling.Of(isGuarded ? payload.Without(SignedPayload.Author).Without(SignedPayload.Signature) : payload, random, () => random.Next(10));
            return isGuarded && wrong is Literal.Map operation ? ((GuardedObject)obj).Sign(operation, version, CapabilityScript.Creator) : wrong;
        }

        Literal.Map Next(DagVersion version)
        {
            var operation = RandomOperations.Next(obj, version, random);
            if (typeId != SetType.Id) operation = operation.With("nonce", StateHistories.Nonce(random));
            return authority is null || obj.Check(((GuardedObject)obj).Sign(operation, version, CapabilityScript.Creator), version) != Verdict.Valid ? operation : authority.Sign(obj, operation, version, random);
        }
    }

    // The records by their entries, which a log is told apart by. What the range has left stays with whoever was told of it.
    private static List<string> Apply(LogDelta told, List<string> had, PartCopy next)
    {
        var removed = told.Removed.Select(record => record.Record.Entry.ToString()).ToHashSet();
        var has = had.Where(entry => !removed.Contains(entry)).SkipWhile(entry => !EntriesOf(next).Contains(entry)).ToList();
        foreach (var (index, record) in told.Added) has.Insert(index - next.Object.Scope.PartialData!.RecordsBefore, record.Entry.ToString());
        return has;
    }

    private static List<string> EntriesOf(PartCopy part) => [.. ((ReplicatedLog)part.Object).View(part.Now).Page(part.Object.Scope.PartialData!.RecordsBefore, int.MaxValue).Select(record => record.Entry.ToString())];

    internal static List<(string Collection, bool IsKeyed, StateRange Range)> Wishes(ReplicatedObject obj, Random random)
    {
        var (name, isKeyed) = obj switch
        {
            ReplicatedCounter => (StateNames.Sums, true),
            ReplicatedGrowSet or NativeSet or ReplicatedSet => (StateNames.Elements, true),
            ReplicatedLog => (StateNames.Records, true),
            ReplicatedRecord => (StateNames.Fields, true),
            ReplicatedRegister => (StateNames.Value, true),
            ReplicatedSequence => (StateNames.Items, false),
            ReplicatedText => (StateNames.Runs, false),
            _ => throw new InvalidOperationException(),
        };
        StateRange range = (obj, random.Next(4)) switch
        {
            (ReplicatedLog, < 3) => new StateRange.Last(random.Next(1, 8)),
            (ReplicatedRecord, 0) => new StateRange.Last(random.Next(1, 4)),
            (ReplicatedRecord, 1) => new StateRange.Places(0, random.Next(1, 4)),
            (ReplicatedRecord, 2) => new StateRange.Keys("q"u8.ToArray(), "r"u8.ToArray()),
            (ReplicatedGrowSet or NativeSet or ReplicatedSet, < 2) => new StateRange.Keys(new byte[] { (byte)random.Next(128) }, new byte[] { (byte)random.Next(128, 256) }),
            _ => StateRange.All,
        };
        return [(StateNames.Authority, true, StateRange.All), (name, isKeyed, range)];
    }
}
