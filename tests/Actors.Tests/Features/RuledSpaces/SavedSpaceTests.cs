using System.Diagnostics.CodeAnalysis;
using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Actors.Settings;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Tests.Sealers;

/// <summary>A device saves the indexes of a space with its snapshot, and works on if it has too little memory for a snapshot.</summary>
public sealed class SavedSpaceTests
{
    private readonly SecretKey _identity = SecretKey.Generate(SystemRandom.Instance);
    private readonly MemoryJournal _journal = new();
    private readonly List<ObjectEffect> _effects = [];
    private readonly SnapshotStore _store = new();
    private readonly SortedDictionary<string, int> _expected = new(StringComparer.Ordinal);
    private readonly Random _random = new(1);
    private readonly CountingField _field = new();
    private readonly Entry _create;
    private ObjectMachine _machine;

    public SavedSpaceTests()
    {
        _create = Entry.Make(new DeviceUser(_journal, _identity).Seal(RuledPayloads.Create("seed", Rules)), Position.Empty);
        Restart();
        _machine.Create(new(_create), caller: null);
        Store();
        Change(transactions: 20, lowest: 0);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_query_after_a_start_reads_only_a_few_items(bool isSavedBeforeFirstQuery)
    {
        if (isSavedBeforeFirstQuery) SaveWhenIdle();
        AssertFound(take: 5);
        SaveWhenIdle();
        Restart();
        _field.Reads = 0;
        AssertFound(take: 5);
        Assert.InRange(_field.Reads, 5, 30);
        Assert.False(TryFireTimer());
    }

    [Fact]
    public void A_saved_index_follows_later_changes()
    {
        for (int round = 1; round <= 24; round++)
        {
            // The values rise, so that the last block of rows is split, and the first ones shrink.
            Change(transactions: _random.Next(1, 12), lowest: 50 * round);
            if (_random.Next(3) > 0) AssertFound(_random.Next(2) == 0 ? 5 : Keys);
            if (_random.Next(3) == 0) SaveWhenIdle();
            if (_random.Next(3) == 0) Restart();
        }
        AssertFound(Keys);
    }

    [Fact]
    public void A_start_with_too_little_memory_for_the_snapshot_replays_the_log()
    {
        SaveWhenIdle();
        _store.LacksMemory = true;
        Restart();
        AssertFound(Keys);
        Assert.False(_machine.Local.Snapshot.IsRestored);
    }

    [Fact]
    public void A_save_with_too_little_memory_warns_once_and_the_space_works_on()
    {
        _store.LacksMemory = true;
        SaveWhenIdle();
        Change(transactions: 10, lowest: 0);
        SaveWhenIdle();
        AssertFound(Keys);
        Assert.Contains("its snapshot was not saved", Assert.Single(_effects.OfType<ObjectEffect.Warn>()).ToString(), StringComparison.Ordinal);
    }

    private void Change(int transactions, int lowest)
    {
        for (int i = 0; i < transactions; i++)
        {
            var operations = Enumerable.Range(0, 40).Select(_ => ("Stock", NextOperation(lowest)));
            var write = new SpaceMessages.Write(SpacePayloads.Transact([], [.. operations], isReviewed: false));
            Assert.IsType<ObjectProtocol.Applied>(Submit(new ObjectProtocol.Apply(write)));
        }
    }

    private Literal.Map NextOperation(int lowest)
    {
        string key = $"item{_random.Next(Keys)}";
        if (_random.Next(4) == 0 && _expected.Remove(key)) return RuledPayloads.Delete(key);
        _expected[key] = lowest + _random.Next(100);
        return RuledPayloads.Put(key, Literal.Map.Of(("n", _expected[key])));
    }

    private void SaveWhenIdle()
    {
        for (int ticks = 0; TryFireTimer(); ticks++) Assert.True(ticks < 100, "the device does not stop saving");
    }

    private void AssertFound(int take)
    {
        var query = new RuledMapMessages.Read("Stock", new QueryMessages.Find(new([], [new(_field)], Take: take)));
        var found = (FoundItems)Assert.IsType<ObjectProtocol.Answered>(Submit(new ObjectProtocol.Ask(query))).Value;
        var expected = _expected.OrderBy(item => item.Value).Take(take).Select(item => (item.Key, $$"""{"n":{{item.Value}}}"""));
        Assert.Equal(expected, found.Items.Select(item => (item.Key, Encoding.UTF8.GetString(item.ToText()))));
    }

    [MemberNotNull(nameof(_machine))]
    private void Restart()
    {
        var payloads = new PayloadStore(_create.Hash, _journal, 1 << 20);
        var replica = ReplicaStorage.Load(_create.Hash, _journal, payloads, TypeRegistry.BuiltIn, NoForeignObjects.Instance, SystemRandom.Instance);
        var local = new LocalObject(replica, payloads) { DecryptionKey = _identity, Snapshot = new(_store) };
        local.Durable.AdvanceTo(replica.Log.Count);
        _effects.Clear();
        var setup = new ObjectMachineSetup(NoForeignObjects.Instance, _identity, SystemRandom.Instance, () => TimeSpan.Zero);
        _machine = new(local, setup with { Snapshots = new(IdleEntriesMin: 8, ClosingEntriesMin: 8) }, _effects.Add);
    }

    private object Submit(object request)
    {
        _machine.Submit(request, "app");
        Store();
        var (_, answer) = _effects.OfType<ObjectEffect.Answer>().Last();
        return answer;
    }

    private void Store()
    {
        if (_machine.Local.TakeUnstored() is not { Count: > 0 } batch) return;
        _journal.Append([new(_create.Hash, batch)]);
        _machine.Stored(batch);
    }

    private bool TryFireTimer()
    {
        if (_effects.RemoveAll(effect => effect is ObjectEffect.ArmTimer(ObjectTimer.Snapshot, _)) == 0) return false;
        _machine.TimerFired(ObjectTimer.Snapshot);
        return true;
    }

    private sealed class CountingField() : ItemField(["n"])
    {
        public int Reads { get; set; }

        public override bool TryAdd(ReadOnlySpan<byte> item, SortKey key)
        {
            Reads++;
            return base.TryAdd(item, key);
        }
    }

    private sealed class SnapshotStore : ISnapshotStore
    {
        private byte[]? _snapshot;

        public bool LacksMemory { get; set; }

        public byte[]? Read(ContentHash objectId) => LacksMemory ? throw new InsufficientMemoryException() : _snapshot;

        public bool HasRoom(long bytes) => true;

        public void Write(ContentHash objectId, byte[] snapshot) => _snapshot = LacksMemory ? throw new InsufficientMemoryException() : snapshot;

        public void Delete(ContentHash objectId) => _snapshot = null;
    }

    private const int Keys = 1500;
    private const string Rules = """{ "maps": { "Stock": { "fields": { "n": "int" }, "add": {}, "edit": {}, "remove": {} } } }""";
}
