using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private.FormerMembers;

/// <summary>Ann's state machine for a <see cref="SignedLog"/>. The test delivers the entries, fires the timers, and reports the sync's progress.</summary>
internal sealed class UpkeepDevice
{
    private readonly SignedLog _source;
    private readonly MemoryJournal _journal = new();
    private readonly HashSet<ObjectTimer> _timers = [];
    private bool _owesProgress;

    public UpkeepDevice(SignedLog source)
    {
        _source = source;
        Restart();
        Machine.Create(new(EntryAt(0)), caller: null);
        Store();
    }

    public ObjectMachine Machine { get; private set; } = null!;

    public TimeSpan Now { get; set; }

    public DagLog Log => Machine.Local.Replica.Log;

    private PrivateObject Outer => (PrivateObject)Machine.Local.Replica.Object!;

    public Right RightOf(User user) => Outer.JudgeFrom(Log.FrontierVersion).Of(user.Device.Id, Log.FrontierVersion);

    public bool IsOpen(string link) => Outer.JudgeFrom(Log.FrontierVersion).IsOpen(User.SecretOf(link).Id, Log.FrontierVersion);

    public bool Counts(Position entry) => Log.TryIndex(entry.Single(), out int number) && Outer.JudgeFrom(Log.FrontierVersion).Counts(number);

    public void Restart()
    {
        var (id, key) = (_source.Outer.Id, _source.Ann.Device.Signing);
        var payloads = new PayloadStore(id, _journal, 1 << 20);
        var replica = ReplicaStorage.Load(id, _journal, payloads, TypeRegistry.BuiltIn, NoForeignObjects.Instance, SystemRandom.Instance);
        var local = new LocalObject(replica, payloads) { DecryptionKey = key };
        local.Durable.AdvanceTo(replica.Log.Count);
        _timers.Clear();
        _owesProgress = false;
        Machine = new(local, new(NoForeignObjects.Instance, key, SystemRandom.Instance, () => Now), CarryOut);
        if (Machine.MayNeedUpkeep) Machine.CheckUpkeep();
    }

    /// <summary>Receives the first entries of the source, or all of them.</summary>
    public void Receive(int? count = null)
    {
        var missing = Enumerable.Range(0, count ?? _source.Log.Count).Select(EntryAt).Where(entry => !Log.Contains(entry.Hash));
        Machine.Judge([.. missing], from: "peer");
        Store();
    }

    /// <summary>Reports the progress of the sync, if the machine is waiting for it.</summary>
    public void Report(bool isSynced)
    {
        Fire(ObjectTimer.SyncPoll);
        if (!_owesProgress) return;
        _owesProgress = false;
        Machine.OnProgress(new SyncProgress(Peers: 1, Unheard: 0, Behind: isSynced ? 0 : 1, Waiting: 0, IsUnderWay: false));
    }

    /// <summary>Fires the upkeep's timer until it is no longer armed. Returns the number of entries that this has written.</summary>
    public int Idle()
    {
        int before = Log.Count;
        for (int round = 0; Fire(ObjectTimer.Upkeep); round++)
        {
            Assert.True(round < 10, "the upkeep does not end");
            Store();
        }
        return Log.Count - before;
    }

    /// <summary>Receives all entries, and does the upkeep after a finished sync.</summary>
    public int Sync()
    {
        Receive();
        Report(isSynced: true);
        return Idle();
    }

    private Entry EntryAt(int number) =>
        Entry.Make(_source.PayloadOf(_source.Log.HashOf(number)), Position.Of([.. _source.Log.PrevOf(number).ToArray().Select(_source.Log.HashOf)]));

    private bool Fire(ObjectTimer timer)
    {
        if (!_timers.Remove(timer)) return false;
        Machine.TimerFired(timer);
        return true;
    }

    private void Store()
    {
        if (Machine.Local.TakeUnstored() is not { Count: > 0 } batch) return;
        _journal.Append([new(_source.Outer.Id, batch)]);
        Machine.Stored(batch);
    }

    private void CarryOut(ObjectEffect effect)
    {
        if (effect is ObjectEffect.ArmTimer(var timer, _)) _timers.Add(timer);
        if (effect is ObjectEffect.ReportProgress) _owesProgress = true;
    }
}
