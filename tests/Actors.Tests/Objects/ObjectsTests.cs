using System.Diagnostics;
using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Set;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Objects;

/// <summary>The registry and its objects over a journal that can be made to fail; no network.</summary>
public sealed class ObjectsTests : IAsyncLifetime
{
    private readonly ActorSystem _system = ActorSystem.Create("objects", LogProbe.Config.WithFallback(HhsSettings.Reference));
    private readonly FaultyJournal _journal = new();
    private readonly LogProbe _log;
    private IActorRef _objects = ActorRefs.Nobody;

    public ObjectsTests()
    {
        _log = new(_system);
        Start(new(), new() { PayloadCacheBytesMax = 1 });
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _system.Terminate();

    private void Start(JournalSettings journal, ObjectSettings settings)
    {
        var writer = _system.ActorOf(JournalActor.Props(_journal, journal));
        _objects = _system.ActorOf(ObjectsActor.Props(new(
            _journal, writer, _system.DeadLetters, SecretKey.Generate(SystemRandom.Instance), TypeRegistry.BuiltIn, SystemRandom.Instance, SyncSettings.Default, settings)));
    }

    private Task<object> Say(object message) => _objects.Ask(message, Hang.Wait, TestContext.Current.CancellationToken);

    private Task<object> Ask(ContentHash id, object message) => Say(new ObjectsProtocol.ToObject(id, message));

    private async Task<ContentHash> Create(string seed) =>
        Assert.IsType<ObjectProtocol.Applied>(await Say(new ObjectsProtocol.Create(SetPayloads.Create(new() { Seed = seed })))).Entry;

    private Task<object> Add(ContentHash id, Literal element) => Ask(id, new ObjectProtocol.Apply(new SetMessages.Add(element)));

    private async Task<bool> Has(ContentHash id, Literal element) =>
        (bool)Assert.IsType<ObjectProtocol.Answered>(await Ask(id, new ObjectProtocol.Ask(new SetMessages.Contains(CanonicalJson.Hash(element))))).Value;

    [Fact]
    public async Task After_a_store_failure_writes_are_refused_and_reads_still_work()
    {
        var one = await Create("one");
        var two = await Create("two");
        Assert.IsType<ObjectProtocol.Applied>(await Add(one, "kept"));
        _journal.DiskFull = true;
        for (int i = 0; i < 10; i++)
        {
            foreach (var id in new[] { one, two })
            {
                var refused = Assert.IsType<ObjectProtocol.Refused>(await Add(id, $"lost {i}"));
                Assert.Contains("the disk is full", refused.Why.Detail, StringComparison.Ordinal);
            }
        }
        await _log.Says("this node accepts no more writes until it is restarted");
        Assert.True(await Has(one, "kept"));
        Assert.Single(_log.Since(0), line => line.StartsWith("ErrorLevel", StringComparison.Ordinal));
        Assert.False(await Has(one, "lost 0"));
        Assert.False(await Has(two, "lost 9"));
        Assert.IsType<ObjectProtocol.Refused>(await Say(new ObjectsProtocol.Create(SetPayloads.Create(new() { Seed = "three" }))));
    }

    [Fact]
    public async Task A_new_object_uses_the_TypeScript_rule_version_chosen_at_its_creation()
    {
        var payload = SetPayloads.Create(new() { Seed = "line\nfeed" });
        foreach (var rules in RuleSet.TypeScriptVersions)
        {
            var id = Assert.IsType<ObjectProtocol.Applied>(await Say(new ObjectsProtocol.Create(payload) { Rules = rules })).Entry;
            Assert.Equal(Entry.Make(payload, Position.Empty, rules.Spelling).Hash, id);
            Assert.IsType<ObjectProtocol.Applied>(await Add(id, "one"));
            Assert.Equal(rules, ReplicaStorage.Load(id, _journal, new(id, _journal, 0), TypeRegistry.BuiltIn).Rules);
        }
    }

    [Fact]
    public async Task A_write_whose_deadline_has_passed_is_not_applied()
    {
        var id = await Create("one");
        _objects.Tell(new ObjectsProtocol.ToObject(id, ObjectProtocol.Awaited.For(new ObjectProtocol.Apply(new SetMessages.Add("too late")), TimeSpan.Zero)));
        Assert.IsType<ObjectProtocol.Applied>(await Ask(id, ObjectProtocol.Awaited.For(new ObjectProtocol.Apply(new SetMessages.Add("in time")), Hang.Wait)));
        Assert.Equal((false, true), (await Has(id, "too late"), await Has(id, "in time")));
    }

    [Fact]
    public async Task A_full_store_still_serves_reads_and_accepts_writes_again_when_there_is_room()
    {
        var one = await Create("one");
        var two = await Create("two");
        Assert.IsType<ObjectProtocol.Applied>(await Add(one, "kept"));
        (_journal.FullForNow, _journal.DiskFull) = (true, true);
        for (int i = 0; i < 10; i++)
            foreach (var id in new[] { one, two }) Assert.Equal(RejectCode.NotStored, Assert.IsType<ObjectProtocol.Refused>(await Add(id, $"lost {i}")).Why.Code);
        Assert.True(await Has(one, "kept"));
        _journal.DiskFull = false;
        foreach (var id in new[] { one, two }) Assert.IsType<ObjectProtocol.Applied>(await Add(id, "later"));
        Assert.False(await Has(one, "lost 9"));
    }

    [Fact]
    public async Task Each_of_many_parallel_writes_to_a_failing_store_is_refused()
    {
        var id = await Create("one");
        _journal.DiskFull = true;
        var answers = await Task.WhenAll(Enumerable.Range(0, 200).Select(i => Add(id, $"lost {i}")));
        Assert.All(answers, answer => Assert.IsType<ObjectProtocol.Refused>(answer));
        Assert.False(await Has(id, "lost 0"));
    }

    [Fact]
    public async Task Writes_wait_for_an_overloaded_store_and_all_succeed()
    {
        Start(new() { PendingBytesMax = 2000 }, new());
        var ids = new List<ContentHash>();
        for (int i = 0; i < 8; i++) ids.Add(await Create($"{i}"));
        var writes = from round in Enumerable.Range(0, 50) from id in ids select Add(id, $"{round} {new string('x', 500)}");
        Assert.All(await Task.WhenAll(writes), answer => Assert.IsType<ObjectProtocol.Applied>(answer));
        foreach (var id in ids) Assert.Equal(51, Assert.IsType<ObjectProtocol.Status>(await Ask(id, ObjectProtocol.GetStatus.Instance)).Entries);
    }

    [Fact]
    public async Task A_damaged_record_restarts_its_object_which_keeps_every_acknowledged_write()
    {
        var id = await Create("one");
        var other = await Create("two");
        var entries = new List<ContentHash>();
        for (int i = 0; i < 20; i++) entries.Add(Assert.IsType<ObjectProtocol.Applied>(await Add(id, $"{i}")).Entry);
        _journal.DamagedPayload = entries[5];
        Assert.IsType<ObjectProtocol.Refused>(await Say(new ObjectsProtocol.ToObject(id, new ObjectProtocol.GetLog(0, 100))));
        await _log.Says("failed");
        Assert.Single(_log.Since(0), line => line.StartsWith("ErrorLevel", StringComparison.Ordinal));
        for (int i = 0; i < 20; i++) Assert.True(await Has(id, $"{i}"));
        Assert.IsType<ObjectProtocol.Applied>(await Add(id, "after"));
        Assert.IsType<ObjectProtocol.Applied>(await Add(other, "besides"));
    }

    [Fact]
    public async Task An_object_that_cannot_load_refuses_its_callers_without_affecting_other_objects()
    {
        var bad = await Create("bad");
        var good = await Create("good");
        _journal.BrokenIndex = bad;
        Start(new(), new());
        Assert.IsType<ObjectProtocol.Refused>(await Say(new ObjectsProtocol.Open(bad)));
        Assert.IsType<ObjectProtocol.Refused>(await Ask(bad, ObjectProtocol.GetStatus.Instance));
        Assert.IsType<ObjectProtocol.Applied>(await Add(good, "x"));
    }

    [Fact]
    public async Task An_invalid_command_or_query_is_refused_and_the_object_stays_usable()
    {
        var id = await Create("one");
        Assert.Equal("my mistake", Assert.IsType<ObjectProtocol.Refused>(await Ask(id, new ObjectProtocol.Apply(new Mistake()))).Why.Detail);
        Assert.Equal("my mistake", Assert.IsType<ObjectProtocol.Refused>(await Ask(id, new ObjectProtocol.Ask(new Mistake()))).Why.Detail);
        Assert.IsType<ObjectProtocol.Applied>(await Add(id, "x"));
    }

    private sealed record Mistake : IObjectCommand, IObjectQuery
    {
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) => throw new ArgumentException("my mistake");

        public object Answer(ReplicatedObject target, DagVersion at) => throw new ArgumentException("my mistake");
    }

    [Fact]
    public async Task A_broken_invariant_restarts_only_its_object_and_every_caller_gets_an_answer()
    {
        var id = await Create("one");
        var other = await Create("two");
        var asks = Enumerable.Range(0, 50).Select(i => i == 10 ? Ask(id, new ObjectProtocol.Apply(new Bug())) : Add(id, $"{i}")).ToArray();
        await Task.WhenAll(asks);
        Assert.IsType<ObjectProtocol.Applied>(await Add(other, "x"));
        await Eventually.Holds(async () => await Add(id, "later") is ObjectProtocol.Applied, "it goes on from what is stored");
    }

    private sealed record Bug : IObjectCommand
    {
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) => throw new UnreachableException("a bug");
    }

    [Fact]
    public async Task An_exception_in_a_command_query_or_subscription_fails_only_that_call()
    {
        var id = await Create("one");
        var (failing, listening) = (Inbox.Create(_system), Inbox.Create(_system));
        failing.Send(_objects, new ObjectsProtocol.ToObject(id, new ObjectProtocol.Subscribe(new Failing())));
        listening.Send(_objects, new ObjectsProtocol.ToObject(id, new ObjectProtocol.Subscribe(new SetMessages.Changes())));
        foreach (var inbox in new[] { failing, listening }) Assert.IsType<ObjectProtocol.Subscribed>(await inbox.ReceiveAsync(Hang.Wait));
        object[] calls =
        [
            new ObjectProtocol.Apply(new Failing()), new ObjectProtocol.Apply(new Failing(IsBuilt: true)), new ObjectProtocol.Ask(new Failing()),
            new ObjectProtocol.Apply(null!), new ObjectProtocol.ApplyAll([new SetMessages.Add("before"), new Failing()]),
        ];

        var asked = calls.Select((call, i) => (Own: Ask(id, call), Other: Add(id, i))).ToArray();

        foreach (var (own, other) in asked)
        {
            Assert.StartsWith("the call failed with", Assert.IsType<ObjectProtocol.Refused>(await own).Why.Detail, StringComparison.Ordinal);
            Assert.IsType<ObjectProtocol.Applied>(await other);
        }
        Assert.True(await Has(id, "before"));
        Assert.Contains("the app's bug", Assert.IsType<ObjectProtocol.Refused>(await failing.ReceiveAsync(Hang.Wait)).Why.Detail, StringComparison.Ordinal);
        for (int heard = 0; heard <= calls.Length;)
            heard += ((SetChange)Assert.IsType<ObjectProtocol.Changed>(await listening.ReceiveAsync(Hang.Wait)).Delta).Added.Count;
        await _log.Says("A call to object");
    }

    /// <param name="IsBuilt">Whether it makes a payload, which is refused, and fails only when it is asked why.</param>
    private sealed record Failing(bool IsBuilt = false) : IObjectCommand, IObjectQuery, IObjectDelta
    {
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = default;
            return IsBuilt ? Literal.Map.Empty : throw Failure;
        }

        public object? Explain(ReplicatedObject target, DagVersion at, SecretKey author) => throw Failure;

        public object Answer(ReplicatedObject target, DagVersion at) => throw Failure;

        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after) => throw Failure;

        private static InvalidOperationException Failure => new("the app's bug");
    }

    [Fact]
    public async Task A_subscriber_receives_each_change_once_and_is_told_when_the_subscription_ends()
    {
        var id = await Create("one");
        var inbox = Inbox.Create(_system);
        inbox.Send(_objects, new ObjectsProtocol.ToObject(id, new ObjectProtocol.Subscribe(new SetMessages.Changes())));
        Assert.IsType<ObjectProtocol.Subscribed>(inbox.Receive(Hang.Wait));
        for (int i = 0; i < 100; i++) _ = Add(id, $"{i}");
        var heard = new List<string>();
        while (heard.Count < 100)
        {
            var change = (SetChange)Assert.IsType<ObjectProtocol.Changed>(inbox.Receive(Hang.Wait)).Delta;
            heard.AddRange(change.Added.Select(e => ((Literal.String)e).Value));
        }
        Assert.Equal(Enumerable.Range(0, 100).Select(i => $"{i}").Order(StringComparer.Ordinal), heard.Order(StringComparer.Ordinal));
        _journal.DiskFull = true;
        await Add(id, "lost");
        Assert.Contains("subscribe again", Assert.IsType<ObjectProtocol.Refused>(inbox.Receive(Hang.Wait)).Why.Detail, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Every_repeated_attempt_to_open_an_object_that_no_peer_has_times_out()
    {
        Start(new(), new() { FetchTimeout = TimeSpan.FromMilliseconds(2) });
        var unknown = ContentHash.Of([1]);
        var answers = new List<Task<object>>();
        for (int i = 0; i < 200; i++)
        {
            answers.Add(Say(new ObjectsProtocol.Open(unknown)));
            await Say(ObjectsProtocol.GetObjects.Instance);   // spreads them, so that some meet the object while it stops
        }
        for (int i = 0; i < 200; i++) answers.Add(Task.FromResult(await Say(new ObjectsProtocol.Open(unknown))));   // the moment that it has given up
        // Who asks while it gives up has peers asked anew, and is not told of an earlier failure.
        Assert.All(await Task.WhenAll(answers), answer => Assert.Contains("no peer sent", Assert.IsType<ObjectProtocol.Refused>(answer).Why.Detail, StringComparison.Ordinal));
    }
}
