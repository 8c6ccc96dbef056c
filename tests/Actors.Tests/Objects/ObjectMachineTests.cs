using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Record;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Objects;

/// <summary>The effects of a whole object and their order, without actors or an event loop.</summary>
public sealed class ObjectMachineTests
{
    private readonly MemoryJournal _journal = new();
    private readonly SecretKey _identity = SecretKey.Generate(SystemRandom.Instance);
    private readonly EffectLog _effects = new();
    private readonly Entry _create = TypeRegistry.BuiltIn.CreateEntry(CounterPayloads.Create("counter", 0), null);

    [Fact]
    public void Stored_entries_are_sent_to_peers_before_dependent_objects_writers_and_subscribers_are_notified()
    {
        var machine = Here();
        machine.Submit(new ObjectProtocol.Subscribe(new ObjectMessages.Something()), "reader");
        _effects.Take();

        machine.Submit(Increment, "ann");
        var first = machine.Local.TakeUnstored();
        machine.Submit(Increment, "bob");
        Assert.Equal(["Wrote", "Store", "Wrote", "Store"], _effects.Take());

        Store(machine, first);
        Assert.Equal([first[0].Entry], _effects.Single<ObjectEffect.Gossip>().Judged.Admitted);
        Assert.Equal(["Gossip", "Store", "NotifyDependents", "Applied to ann", "Notify reader"], _effects.Take());

        Store(machine);
        Assert.Equal(["Gossip", "NotifyDependents", "Applied to bob", "Notify reader"], _effects.Take());
    }

    [Fact]
    public void A_write_is_acknowledged_before_the_change_notification_for_any_subscriber_is_computed()
    {
        var machine = Here();
        var delta = new Watched(_effects);
        machine.Submit(new ObjectProtocol.Subscribe(delta), "reader");
        machine.Submit(Increment, "ann");
        Store(machine);
        Assert.Contains("Applied to ann", delta.DoneBefore);
    }

    [Fact]
    public void A_write_is_acknowledged_before_it_is_stored_only_to_a_caller_that_delays_its_own_response()
    {
        var machine = Here(Setup with { DelaysResponse = asker => asker is "call" });
        machine.Submit(Increment, "call");
        machine.Submit(Increment, "ann");
        Assert.Equal(["Wrote", "Applied to call", "Store", "Wrote", "Store"], _effects.Take());
        Store(machine);
        Assert.Equal(["Gossip", "NotifyDependents", "Applied to ann"], _effects.Take());
    }

    [Fact]
    public void An_import_that_ends_with_a_stored_entry_is_acknowledged_only_when_its_other_entries_are_stored()
    {
        var machine = Here();
        machine.Submit(Increment, "ann");
        var unstored = Entry.Make(machine.Local.Replica.Object!.Scope.PayloadOf(1), [_create.Hash]);
        machine.Submit(new ObjectProtocol.Take([unstored, _create], null), "importer");
        Assert.DoesNotContain("Applied to importer", _effects.Take());
        Store(machine);
        Assert.Contains("Applied to importer", _effects.Take());
    }

    [Fact]
    public void An_object_acknowledges_an_empty_batch_of_writes_at_once()
    {
        Here().Submit(new ObjectProtocol.ApplyAll([]), "ann");
        Assert.Equal(["Applied to ann"], _effects.Take());
    }

    [Fact]
    public void An_invalid_entry_from_a_peer_is_refused_at_once_and_a_valid_one_is_confirmed_after_it_is_stored()
    {
        var machine = Here();
        var (good, bad) = (Entry.Make(CounterPayloads.Add(1), [_create.Hash]), Entry.Make("nonsense", [_create.Hash]));
        machine.Judge([good, bad], "channel");
        var (verdicts, to) = _effects.Single<ObjectEffect.Gossip>();
        Assert.Equal(("channel", bad.Hash, 0), (to, Assert.Single(verdicts.Refused).Entry, verdicts.Admitted.Count));
        Assert.Equal(["Gossip", "Store"], _effects.Take());

        Store(machine);
        Assert.Equal([good.Hash], _effects.Single<ObjectEffect.Gossip>().Judged.Admitted);
    }

    [Fact]
    public void A_missing_object_is_fetched_and_its_callers_and_subscribers_are_notified_once_it_is_stored()
    {
        var machine = Machine(_create.Hash, Setup);
        machine.Submit(ObjectProtocol.Open.Instance, "ann");
        machine.Submit(new ObjectProtocol.Subscribe(new ObjectMessages.Something()), "reader");
        machine.Create(new(_create), caller: null);
        machine.FetchFailed(new(RejectCode.TimedOut, "too late to matter"));
        Assert.Equal(["Fetch", "Subscribed to reader", "Store"], _effects.Take());

        Store(machine);
        Assert.Equal(["Gossip", "NotifyDependents", "RetryWaiting", "Notify reader"], _effects.Take());
        Assert.Equal((ObjectProtocol.Open.Instance, "ann"), Assert.Single(machine.TakeWaiting()));
    }

    [Fact]
    public void An_invalid_first_entry_of_an_object_fails_the_callers_that_wait_to_open_it_with_the_reason()
    {
        var invalid = Entry.Make(CounterPayloads.Create("counter", 0).With("nonsense", true), Position.Empty);
        var machine = Machine(invalid.Hash, Setup);
        machine.Submit(ObjectProtocol.Open.Instance, "ann");
        machine.Create(new(invalid), caller: null);
        Assert.Equal(RejectCode.InvalidOperation, Assert.Single(_effects.Refusals).Code);
        Assert.Equal(["Fetch", "GiveUp", "Refused to ann"], _effects.Take());
    }

    [Fact]
    public void A_failed_import_stops_the_loading_of_a_missing_object_only_if_no_other_caller_waits_for_it()
    {
        var machine = Machine(_create.Hash, Setup);
        var early = new ObjectProtocol.Take([Entry.Make(CounterPayloads.Add(1), [_create.Hash])]);
        machine.Submit(early, "import");
        Assert.Equal(["Refused to import", "GiveUp"], _effects.Take());

        machine.Submit(ObjectProtocol.Open.Instance, "ann");
        machine.Submit(early, "import");
        Assert.Equal(["Fetch", "Refused to import"], _effects.Take());
    }

    [Fact]
    public void When_a_dependency_changes_subscribers_are_notified_before_waiting_queries_are_retried()
    {
        var machine = Here();
        machine.Submit(new ObjectProtocol.Subscribe(new Watched(_effects)), "reader");
        machine.Submit(new ObjectProtocol.Ask(new NeedsAnother()), "ann");
        Assert.Equal(["Subscribed to reader"], _effects.Take());
        machine.DependenciesChanged();
        Assert.Equal(["RetryDeferred", "Notify reader", "RetryWaiting"], _effects.Take());
    }

    [Fact]
    public void An_offline_node_soon_refuses_a_query_that_needs_a_missing_object()
    {
        Here(Setup with { IsOffline = true }).Submit(new ObjectProtocol.Ask(new NeedsAnother()), "ann");
        Assert.Equal(["RefuseSoon"], _effects.Take());
    }

    [Theory]
    [InlineData(true, "not stored: full")]
    [InlineData(false, "not known to be stored: full")]
    public void An_object_that_shuts_down_refuses_pending_writes_queries_and_subscriptions_and_ignores_entries_from_peers(bool isBatchRefused, string toWriter)
    {
        var machine = Here();
        machine.Submit(new ObjectProtocol.Subscribe(new ObjectMessages.Something()), "reader");
        machine.Submit(new ObjectProtocol.Ask(new NeedsAnother()), "bob");
        machine.Submit(Increment, "ann");
        _effects.Take();

        machine.IsBatchRefused = isBatchRefused;
        machine.End(new(RejectCode.NotStored, "full"), new(RejectCode.Declined, "again"));
        machine.Judge([Entry.Make("nonsense", [_create.Hash])], "channel");
        Assert.Equal([toWriter, "full", "again"], _effects.Refusals.Select(why => why.Detail));
        Assert.Equal(["Refused to ann", "Refused to bob", "Refused to reader"], _effects.Take());
    }

    [Fact]
    public void A_read_only_object_refuses_writes_and_answers_queries()
    {
        Here();
        var machine = Machine(_create.Hash, Setup, readOnly: "the disk is broken");
        machine.Submit(Increment, "ann");
        machine.Submit(new ObjectProtocol.Ask(new ObjectMessages.GetTypeId()), "bob");
        Assert.Equal(RejectCode.NotStored, Assert.Single(_effects.Refusals).Code);
        Assert.Equal(["Refused to ann", "Answered to bob"], _effects.Take());
    }

    [Fact]
    public void An_object_stays_loaded_while_it_has_unstored_entries_subscribers_or_partial_copies()
    {
        var machine = Here();
        Assert.False(machine.MustStayLoaded);
        machine.Submit(Increment, "ann");
        var batch = machine.Local.TakeUnstored();
        Assert.True(machine.MustStayLoaded);
        Store(machine, batch);
        Assert.False(machine.MustStayLoaded);

        machine.Submit(new ObjectProtocol.Subscribe(new ObjectMessages.Something()), "reader");
        Assert.True(machine.MustStayLoaded);
        machine.RemoveCaller("reader");
        machine.OnPartMessage(new("phone"), new PartMessage.Follow());
        Assert.True(machine.MustStayLoaded);
        machine.PeerLeft(new("phone"));
        Assert.False(machine.MustStayLoaded);
    }

    [Fact]
    public void An_encrypted_object_starts_its_key_maintenance_timer_after_acknowledging_a_write_and_only_once_until_it_fires()
    {
        var create = TypeRegistry.BuiltIn.CreateEntry(new DeviceUser(_journal, _identity).Seal(CounterPayloads.Create("private", 0)), null);
        var machine = Machine(create.Hash, Setup);
        machine.Create(new(create), "ann");
        Store(machine);
        Assert.Equal(["Wrote", "Store", "Gossip", "NotifyDependents", "Applied to ann", "ArmTimer"], _effects.Take());
        Assert.True(machine.MustStayLoaded);

        machine.Submit(Increment, "ann");
        Store(machine);
        Assert.DoesNotContain("ArmTimer", _effects.Take());
        machine.TimerFired(ObjectTimer.Upkeep);
        Assert.False(machine.MustStayLoaded);
    }

    [Fact]
    public void Missing_permissions_of_a_nested_object_delay_only_the_subscribers_that_need_them()
    {
        var create = TypeRegistry.BuiltIn.CreateEntry(RecordPayloads.Create("record"), null);
        var machine = Machine(create.Hash, Setup);
        machine.Create(new(create), caller: null);
        Store(machine);
        machine.Submit(new ObjectProtocol.Subscribe(new ObjectMessages.Changes()), "reader");
        machine.Submit(new ObjectProtocol.Subscribe(new NeedsAnother()), "waiter");
        var rules = new AuthorityRules(ContentHash.Of([1]).ToString(), new Dictionary<string, string>(), [], true);
        var nested = rules.WriteTo(CounterPayloads.Create("nested"));
        machine.Submit(new ObjectProtocol.Apply(new RecordMessages.Add("count", nested)), "ann");
        _effects.Take();

        Store(machine);

        Assert.Equal(["Gossip", "NotifyDependents", "Applied to ann", "Notify reader"], _effects.Take());
    }

    [Fact]
    public void An_object_warns_once_when_it_names_more_permissions_objects_than_are_loaded()
    {
        var create = TypeRegistry.BuiltIn.CreateEntry(RecordPayloads.Create("record"), null);
        var machine = Machine(create.Hash, Setup);
        machine.Create(new(create), caller: null);
        Store(machine);
        for (byte count = 1; count <= ObjectMachine.DependenciesMax + 2; count++)
        {
            var rules = new AuthorityRules(ContentHash.Of([count]).ToString(), new Dictionary<string, string>(), [], true);
            var nested = rules.WriteTo(CounterPayloads.Create("nested"));
            machine.Submit(new ObjectProtocol.Apply(new RecordMessages.Add($"field {count}", nested)), "ann");
            Store(machine);
            Assert.Equal(count == ObjectMachine.DependenciesMax + 1, _effects.Take().Contains("Warn"));
        }
    }

    private ObjectMachineSetup Setup => new(NoForeignObjects.Instance, _identity, SystemRandom.Instance, () => TimeSpan.Zero);

    private ObjectMachine Here(ObjectMachineSetup? setup = null)
    {
        var machine = Machine(_create.Hash, setup ?? Setup);
        machine.Create(new(_create), caller: null);
        Store(machine);
        _effects.Take();
        return machine;
    }

    private ObjectMachine Machine(ContentHash id, ObjectMachineSetup setup, string? readOnly = null)
    {
        var payloads = new PayloadStore(id, _journal, 1 << 20);
        var replica = ReplicaStorage.Load(id, _journal, payloads, TypeRegistry.BuiltIn, setup.Foreign, setup.Random);
        var local = new LocalObject(replica, payloads) { DecryptionKey = _identity };
        local.Durable.AdvanceTo(replica.Log.Count);
        return new(local, setup, _effects.Add) { ReadOnlyReason = readOnly };
    }

    private void Store(ObjectMachine machine, IReadOnlyList<JournalEntry>? batch = null)
    {
        batch ??= machine.Local.TakeUnstored();
        _journal.Append([new(machine.Local.Replica.Id, batch)]);
        machine.Stored(batch);
    }

    private sealed class Watched(EffectLog effects) : IObjectDelta
    {
        public string[] DoneBefore { get; private set; } = [];

        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after) => DoneBefore = effects.Names;
    }

    private sealed class NeedsAnother : IObjectQuery, IObjectDelta
    {
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after) =>
            target.Scope.Log.Includes(before, after) ? null : Answer(target, after);

        public object Answer(ReplicatedObject target, DagVersion at) => throw new MissingDependencyException(new(ContentHash.Of([1]), null));
    }

    private static readonly ObjectProtocol.Apply Increment = new(new CounterMessages.Increment(1));
}
