using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Record;
using static Hhs.Model.Tests.Types.Capabilities.CapabilityScript;

namespace Hhs.Model.Tests.Types.Capabilities;

/// <summary>Grants that descend only from the create entries, and the index that keeps them cheap.</summary>
public sealed class DeferredGrantTests
{
    [Fact]
    public void A_first_write_with_a_deferred_grant_is_compared_only_with_the_latest_version()
    {
        var board = new Board();
        foreach (var writer in new[] { Alice, Bob })
        {
            board.Upload(writer);
            board.TryWrite(writer, board.Log.FrontierVersion);
        }
        board.Revoke(Alice);
        var before = board.Log.FrontierVersion;

        board.Upload(Carol);
        Assert.True(board.TryWrite(Carol, board.Log.FrontierVersion));

        var delta = board.Record.Delta(before, board.Log.FrontierVersion);
        Assert.Single(delta.Fields);
        Assert.True(board.Log.Includes(delta.RevisionBound, before));
        Assert.Empty(board.Record.Authority!.RevisingAdvances(before, board.Log.FrontierVersion));
    }

    [Fact, Trait("Category", "Long")]
    public void A_write_counts_for_good_if_its_key_was_not_revoked_when_it_arrived_whatever_grants_arrive_later()
    {
        for (int seed = 0; seed < 40; seed++)
        {
            var (board, random) = (new Board(), new Random(seed));
            var (revoked, expected) = (new HashSet<SecretKey>(), new Dictionary<int, bool>());
            for (int step = 0; step < 40; step++)
            {
                var key = Writers[random.Next(Writers.Length)];
                if (random.Next(6) == 0 && revoked.Add(key)) board.Revoke(key);
                int advance = board.Upload(key);
                var at = board.Log.MinimalVersionOf([advance, random.Next(board.Log.Count)]);
                if (board.TryWrite(key, at)) expected[board.Log.Count - 1] = !revoked.Contains(key);
            }
            var counts = board.ByGeneralRules().Counts(board.Log.FrontierVersion)!;
            Assert.True(expected.All(write => counts(write.Key) == write.Value), $"seed {seed}");
            Assert.True(board.Caps.Object.Simple.IsSimple, $"seed {seed}");
        }
    }

    [Fact, Trait("Category", "Long")]
    public void The_index_gives_the_verdicts_and_deltas_of_the_general_rules_in_random_histories()
    {
        int indexedSteps = 0, generalSteps = 0;
        for (int seed = 0; seed < 60; seed++)
        {
            var (board, random) = (new Board(), new Random(seed));
            for (int step = 0; step < 40; step++)
            {
                TakeRandomStep(board, random, mayFork: seed % 2 == 1);
                AssertSameVerdicts(board, random, $"seed {seed}, step {step}");
                if (board.Caps.Object.Simple.IsSimple) indexedSteps++;
                else generalSteps++;
            }
        }
        Assert.True(indexedSteps > 600 && generalSteps > 60, $"{indexedSteps} and {generalSteps} steps");
    }

    // A fork is an entry of a restored server, which is concurrent with those that it has lost.
    private static void TakeRandomStep(Board board, Random random, bool mayFork)
    {
        var (key, caps) = (Writers[random.Next(Writers.Length)], board.Caps.Replica.Log);
        bool isFork = mayFork && random.Next(4) == 0;
        var capsAt = isFork ? RandomVersion(caps, random) : caps.FrontierVersion;
        switch (random.Next(12))
        {
            case 0 or 1 or 2: board.Upload(key); break;
            case 3: board.TryWriteCaps(CapabilityPayloads.AddIdentity(key.PublicKey), capsAt); break;
            case 4 when mayFork: board.TryWriteCaps(CapabilityPayloads.Grant($"{key.KeyId}", "write", [board.Caps.Object.Id]), capsAt); break;
            case 4: board.Revoke(key); break;
            case 5:
                if (!mayFork) board.AppendGrant(key);
                board.TryWriteCaps(CapabilityPayloads.Revoke($"{key.KeyId}", "write", [board.Caps.Object.Id]), isFork ? capsAt : caps.FrontierVersion);
                break;
            case 6: board.TryAdvance(capsAt, random.Next(2) == 0 ? RandomVersion(board.Log, random) : board.Log.FrontierVersion); break;
            default: board.TryWrite(key, random.Next(2) == 0 ? RandomVersion(board.Log, random) : board.Log.FrontierVersion); break;
        }
    }

    private static void AssertSameVerdicts(Board board, Random random, string context)
    {
        var (log, indexed, general) = (board.Log, board.Record, board.ByGeneralRules());
        var (start, end) = (RandomVersion(log, random), random.Next(2) == 0 ? RandomVersion(log, random) : log.FrontierVersion);
        var entries = Enumerable.Range(0, log.Count).ToList();
        Assert.True(entries.Select(general.Counts(end)!).SequenceEqual(entries.Select(indexed.Counts(end)!)), context);
        Assert.True(general.Delta(start, end).Fields.SequenceEqual(indexed.Delta(start, end).Fields), context);
        foreach (var write in Writers.Select(key => RecordPayloads.Remove("a").With(SignedPayload.Author, $"{key.KeyId}")))
            Assert.True(general.CheckPermission(write, start) == indexed.CheckPermission(write, start), context);
        if (!log.Includes(end, start) || indexed.Authority!.RevisingAdvances(start, end).Count > 0) return;
        Assert.True(log.EntriesIn(start).All(entry => general.Counts(start)!(entry) == general.Counts(end)!(entry)), context);
    }

    private static DagVersion RandomVersion(DagLog log, Random random) =>
        log.MinimalVersionOf([.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => random.Next(log.Count))]);

    private static readonly SecretKey[] Writers = [Alice, Bob, Carol, Person(5), Person(6)];

    /// <summary>A record whose writes need a permission, as on an app's server.</summary>
    private sealed class Board
    {
        private readonly MemoryReplica _replica;
        private int _writes;

        public Board()
        {
            var rules = new AuthorityRules($"{Caps.Object.Id}", new Dictionary<string, string> { [AuthorityRules.All] = "write" }, [], true);
            _replica = MemoryReplica.Of(rules.WriteTo(RecordPayloads.Create("board")), foreign: ForeignObjects.Of(Caps.Replica));
        }

        public CapabilityScript Caps { get; } = new(CapabilityType.Ours);

        public ReplicatedRecord Record => (ReplicatedRecord)_replica.Replica.Object!;

        public DagLog Log => _replica.Log;

        // An object with a filter does not use the index.
        public ReplicatedRecord ByGeneralRules() => (ReplicatedRecord)_replica.SeenThrough(_ => true, foreign: ForeignObjects.Of(Caps.Replica));

        public GrantEntries AppendGrant(SecretKey key)
        {
            var terms = new GrantTerms(Record.Id, Record.TypeId, Caps.Object.Id, key.PublicKey, "write");
            var entries = DeferredGrant.Sign(terms, Creator).ToEntries(terms, Creator.KeyId);
            foreach (var entry in new[] { entries.Identity, entries.Grant }) Caps.Replica.Append((Literal.Map)entry.Payload, entry.Header.PrevEntryHashes);
            return entries;
        }

        /// <summary>Appends a key's deferred grant, and returns the number of its ref-advance.</summary>
        public int Upload(SecretKey key)
        {
            var advance = AppendGrant(key).Advance;
            Log.TryIndex(_replica.Append((Literal.Map)advance.Payload, advance.Header.PrevEntryHashes), out int entry);
            return entry;
        }

        public void Revoke(SecretKey key)
        {
            AppendGrant(key);
            Assert.True(TryWriteCaps(CapabilityPayloads.Revoke($"{key.KeyId}", "write", [Caps.Object.Id]), Caps.Replica.Log.FrontierVersion));
            Assert.True(TryAdvance(Caps.Replica.Log.FrontierVersion, Log.FrontierVersion));
        }

        public bool TryWriteCaps(Literal.Map operation, DagVersion at) => TryAppend(Caps.Replica, Caps.Object.Sign(operation, at, Creator), at);

        public bool TryAdvance(DagVersion to, DagVersion at) =>
            TryAppend(_replica, Record.Sign(CapabilityPayloads.RefAdvance(Caps.Object.Id, Caps.Replica.Log.PositionOf(to)), at, Creator), at);

        public bool TryWrite(SecretKey key, DagVersion at) =>
            TryAppend(_replica, Record.Sign(RecordPayloads.Set(($"field {++_writes % 7}", $"{_writes}")), at, key), at);

        private static bool TryAppend(MemoryReplica replica, Literal.Map payload, DagVersion at) =>
            replica.Admit(Entry.Make(payload, replica.Log.PositionOf(at))) is Judgement.Admitted;
    }
}
