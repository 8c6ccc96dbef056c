using Hhs.Actors.Objects;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Hhs.Model.Types.Text;
using Hhs.Peer.Tests;
using Hhs.Peer.Tests.Store;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Tests.Sync;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Ann's app uses none of its objects, while Bob changes them. The clock is virtual.</summary>
public sealed class LoadSchedulerTests
{
    private readonly World _clock;
    private readonly ReadCounter _ofAnn = ReadCounter.Over(new MemoryJournal()), _ofBob = ReadCounter.Over(new MemoryJournal());
    private LoopPeer _ann = null!, _bob = null!;
    private int _starts, _mostLoaded;

    public LoadSchedulerTests() => _clock = new(1) { AfterEach = Pump };

    [Fact]
    public void Changed_objects_are_loaded_once_a_few_at_a_time_and_are_unloaded_again() => Run(objects: 100, entries: 1, ids =>
    {
        foreach (var id in ids[..80]) Write(_bob, id);
        Restart();
        Connect();
        Pass(10);
        AssertSameEntries();
        Assert.Equal(ids[..80].Order(), _ofAnn.Loads.Order());
        Assert.InRange(_mostLoaded, 1, LoadScheduler.LoadedMax);
        Assert.Empty(_ann.Replicas.Open.Concat(_bob.Replicas.Open));
    });

    [Theory]
    [InlineData(false), InlineData(true)]
    public void Peers_confirm_an_equal_long_history_without_loading_the_object(bool isLoadedAtBob) => Run(objects: 1, entries: 5 * Stage, ids =>
    {
        if (isLoadedAtBob) _bob.Replicas.Follow(ids[0]);
        Connect();
        Pass(10);
        Assert.Empty(_ofAnn.Loads);
        AssertConfirmed();
        _ann.Replicas.Follow(ids[0]);
        Pass(1);
        AssertConfirmed();

        void AssertConfirmed() => Assert.All([_ann, _bob], peer => Assert.True(peer.Replicas.ProgressOf(ids[0]) is { Peers: 1, Behind: 0, Untaken: 0 }));
    });

    [Fact, Trait("Category", "Long")]
    public void Long_unloaded_histories_that_differ_by_many_entries_are_merged() => Run(objects: 1, entries: 2 * Stage, ids =>
    {
        for (int i = 0; i < 6 * Stage; i++) Write(i % 2 == 0 ? _ann : _bob, ids[0], $"{i}");
        Restart();
        Connect();
        Pass(3);
        AssertSameEntries();
    });

    [Fact]
    public void An_object_that_changes_every_few_seconds_is_not_loaded_for_each_change() => Run(objects: 1, entries: 1, ids =>
    {
        Connect();
        for (int i = 0; i < 100; i++)
        {
            Write(_bob, ids[0]);
            Pass(5);
            AssertSameEntries();
        }
        Assert.InRange(_ofAnn.Loads.Count, 2, 10);
    });

    [Fact]
    public void An_object_that_the_app_has_used_stays_loaded() => Run(objects: 2, entries: 1, ids =>
    {
        RequestRouter.Route(_ann.Replicas, ids[0], new ObjectProtocol.Apply(new TextMessages.Insert(0, "x")), new());
        RequestRouter.Route(_ann.Replicas, ids[1], new ObjectProtocol.Ask(new NamingMessages.GetNamed(null, [], InFull: true)), new());
        Connect();
        Pass(60);
        Assert.Equal(ids[0], Assert.Single(_ann.Replicas.Open).Id);
    });

    [Fact]
    public void Unloading_an_object_does_not_repeat_the_heads_that_the_peer_was_sent() => Run(objects: 1, entries: 1, ids =>
    {
        _ann.Replicas.GetOrOpen(ids[0]);
        var ofAnn = Connect();
        Pass(1);
        Assert.Single(_ann.Replicas.Open);
        int sent = ofAnn.SentFrames;

        Pass(5);

        Assert.Empty(_ann.Replicas.Open);
        Assert.Equal(sent, ofAnn.SentFrames);
    });

    // Gives both peers the same objects, and restarts them.
    private void Run(int objects, int entries, Action<ContentHash[]> test) => Assert.Null(HostileRun.OnOwnThread(() =>
    {
        Restart();
        var creates = Enumerable.Range(0, objects).Select(number => TypeRegistry.BuiltIn.CreateEntry(TextPayloads.Create($"{number}"), null)).ToList();
        foreach (var create in creates)
        {
            _bob.Replicas.Follow(create.Hash).Handle(new ObjectProtocol.CreateWith(create), new TaskCompletionSource<object>());
            for (int i = 0; i < entries; i++) Write(_bob, create.Hash);
            _ann.Replicas.Follow(create.Hash);
        }
        Connect();
        Pass(10);
        AssertSameEntries();
        Restart();
        test([.. creates.Select(create => create.Hash)]);
        return null;
    }));

    private void Restart() => (_ann, _bob, _mostLoaded) = (Start(_ofAnn), Start(_ofBob), 0);

    private LoopPeer Start(ReadCounter store)
    {
        store.Loads.Clear();
        var environment = new PeerEnvironment(new VirtualTime(_clock), new SeededRandom(++_starts), IsStepped: true)
        {
            Sync = SyncSettings.Default with { NativeStageEntries = Stage },
        };
        return new(store.Journal, _ => throw new IOException("no network"), environment: environment);
    }

    // Returns Ann's end.
    private Pipe Connect()
    {
        var (there, back) = (Pipe.New(), Pipe.New());
        _bob.Accept(new Pipe(there, back), null);
        var ofAnn = new Pipe(back, there);
        _ann.Accept(ofAnn, _bob.Identity.KeyId);
        return ofAnn;
    }

    private static void Write(LoopPeer peer, ContentHash id, string text = "x")
    {
        peer.Replicas.Follow(id).Handle(new ObjectProtocol.Apply(new TextMessages.Insert(0, text)), new TaskCompletionSource<object>());
        peer.Replicas.Commit();
    }

    private void Pass(double seconds)
    {
        Pump();
        _clock.RunUntil(_clock.Now + TimeSpan.FromSeconds(seconds), () => false);
    }

    private void Pump()
    {
        while (_ann.Loop.Step() | _bob.Loop.Step()) _mostLoaded = Math.Max(_mostLoaded, _ann.Replicas.Open.Count);
    }

    private void AssertSameEntries() => Assert.Equal(_bob.Journal.Objects.ToHashSet(), _ann.Journal.Objects.ToHashSet());

    private const int Stage = 64;
}
