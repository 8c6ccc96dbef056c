using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.Tests.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Model.Types.Log;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Parts;

/// <summary>The effects of a part and their order, without actors or an event loop. Its one peer is a whole object's machine.</summary>
public sealed class PartMachineTests
{
    private readonly Entry _create = TypeRegistry.BuiltIn.CreateEntry(LogPayloads.Create("log"), null);
    private readonly ObjectMachineSetup _setup = new(NoForeignObjects.Instance, SecretKey.Generate(SystemRandom.Instance), SystemRandom.Instance, () => Now);
    private readonly EffectLog _effects = new();
    private readonly Queue<Action> _underWay = [];
    private readonly ObjectMachine _whole;
    private readonly TopicSync _topic;

    public PartMachineTests()
    {
        var payloads = new PayloadStore(_create.Hash, new MemoryJournal(), 1 << 20);
        var local = new LocalObject(ReplicaStorage.Load(_create.Hash, payloads.Journal, payloads, TypeRegistry.BuiltIn), payloads);
        local.Judge([_create]);
        local.MarkStored(local.TakeUnstored());
        (_whole, _topic) = (new(local, _setup, CarryOutOfWhole), new(local.Durable, SystemRandom.Instance, SyncSettings.Default));
    }

    [Fact]
    public void Requests_to_a_partial_copy_wait_for_the_first_snapshot_and_are_then_retried()
    {
        Begin("all");
        Part.Submit(ObjectProtocol.Open.Instance, "ann");
        Part.Submit(Append, "bob");
        Part.Submit(ObjectProtocol.GetStatus.Instance, "cy");
        Assert.Equal([ObjectProtocol.NotHere(_create.Hash).Why], _effects.Refusals);
        Assert.Equal(["Refused to cy"], _effects.Take());

        Connect();
        Assert.Equal(["SnapshotChanged", "RetryWaiting"], _effects.Take().Where(name => name != "Send"));
        Assert.Equal(["ann", "bob"], Part.TakeWaiting().Select(waiting => waiting.Asker));
    }

    [Fact]
    public void A_write_to_a_partial_copy_is_sent_to_peers_before_the_writer_and_subscribers_are_notified()
    {
        Begin("all");
        Connect();
        Part.Submit(new ObjectProtocol.Subscribe(new ObjectMessages.Something()), "reader");
        _effects.Take();
        Part.Submit(Append, "ann");
        Assert.Equal(["Wrote", "Send", "Applied to ann", "Notify reader"], _effects.Take().Distinct());
    }

    [Fact]
    public void A_write_waits_while_a_full_copy_replaces_the_partial_copy()
    {
        Begin("all");
        Connect();
        _effects.Take();
        Part.AreWritesPaused = true;
        Part.Submit(Append, "ann");
        Assert.Empty(_effects.Take());
        Assert.Equal((Append, "ann"), Assert.Single(Part.TakeWaiting()));
    }

    [Fact]
    public void Asking_for_a_partial_copy_with_a_filter_that_the_object_type_does_not_support_refuses_the_waiting_requests()
    {
        Begin("field name");
        Part.Submit(ObjectProtocol.Open.Instance, "ann");
        Connect();
        Assert.Equal(RejectCode.InvalidOperation, Assert.Single(_effects.Refusals).Code);
        Assert.Equal(["Warn", "Refused to ann", "GiveUp"], _effects.Take().Where(name => name != "Send"));
    }

    private PartMachine Part { get; set; } = null!;

    private void Begin(string selection)
    {
        Assert.True(PartSelection.TryParse(selection, out var wanted, out _));
        var (foreign, identity, random, _) = _setup;
        var part = new LocalPart(_create.Hash, new([wanted], []), new MemoryJournal(), TypeRegistry.BuiltIn, foreign, identity, random);
        Part = new(part, SyncSettings.Default, _setup, _effects.Add, CarryOutOfPart);
        Part.Start();
    }

    private void Connect()
    {
        var joined = new SyncInput.PeerJoined(Peer, PeerKind.Native, Now) { TakesEntries = true, TakesParts = true, KeyId = _setup.Identity.KeyId };
        ToTopic(joined);
        Part.Advance(joined);
        while (_underWay.TryDequeue(out var next)) next();
    }

    private void CarryOutOfPart(SyncEffect effect)
    {
        if (effect is not SyncEffect.Send(_, var message)) return;
        _effects.Add(effect);
        _underWay.Enqueue(() => Part.Advance(new SyncInput.Drained(Peer, message.Length, Now)));
        ToTopic(new SyncInput.MessageArrived(Peer, message, Now));
    }

    private void CarryOutOfWhole(ObjectEffect effect)
    {
        if (effect is ObjectEffect.SendToPartialCopy(var peer, var message, _)) ToTopic(new SyncInput.PartResponse(peer, message, Now));
        if (effect is ObjectEffect.ArmTimer(var timer, _)) _underWay.Enqueue(() => _whole.TimerFired(timer));
    }

    private void ToTopic(SyncInput input) => _underWay.Enqueue(() =>
    {
        foreach (var effect in _topic.Advance(input))
        {
            if (effect is SyncEffect.Send(_, var message)) Part.Advance(new SyncInput.MessageArrived(Peer, message, Now));
            if (effect is SyncEffect.PartRequested(var from, var asked)) _whole.OnPartMessage(from, asked);
        }
    });

    private static readonly TimeSpan Now = TimeSpan.FromSeconds(10);
    private static readonly PeerId Peer = new("the other");
    private static readonly ObjectProtocol.Apply Append = new(new LogMessages.Append("record"));
}
