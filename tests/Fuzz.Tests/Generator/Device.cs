using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Hhs.Replicas;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>A copy of one object with its store, and without a network. It runs the product's validation, commands and queries.</summary>
internal sealed class Device : IForeignObjects
{
    private readonly MemoryJournal _journal = new();
    private readonly ContentHash _id;
    private readonly Device? _permissions;
    private readonly Dice _random = new(0);

    public Device(Entry create, MemberSecret key, Device? permissions = null)
    {
        (_id, Key, _permissions) = (create.Hash, key, permissions);
        Reload();
        ReceiveAll([create]);
    }

    public MemberSecret Key { get; }

    public LocalObject Local { get; private set; }

    /// <summary>The snapshots from which <see cref="Reload"/> restores a private object. If null, it decrypts the whole log.</summary>
    public SavedSnapshots? Snapshots { get; set; }

    public DagLog Log => Local.Replica.Log;

    public ReplicatedObject Object => Local.Replica.Object!;

    /// <summary>Drops all that is in memory, and loads the object from the store. Every reload of the generator goes through here.</summary>
    [MemberNotNull(nameof(Local))]
    public void Reload()
    {
        var payloads = new PayloadStore(_id, _journal, cachedBytesMax: 1 << 20);
        var replica = ReplicaStorage.Load(_id, _journal, payloads, TypeRegistry.BuiltIn, _permissions, _random);
        Local = new(replica, payloads) { DecryptionKey = Key.Signing, CallFailed = ExceptionDispatchInfo.Throw, Snapshot = new(Snapshots) };
        Local.Durable.AdvanceTo(replica.Log.Count);
    }

    public void SaveSnapshot()
    {
        if (Local.Members is { Contents: not null } members) Snapshots!.Write(_id, Local.Snapshot.Create(members.Keys)!);
    }

    public Judgement Receive(Entry entry)
    {
        Judgement verdict = new Judgement.Known();
        Local.Judge([entry], offered => verdict = Local.Replica.Admit(offered));
        Store();
        return verdict;
    }

    /// <summary>Receives entries that another device has accepted.</summary>
    public void ReceiveAll(IEnumerable<Entry> entries)
    {
        foreach (var entry in entries.Where(entry => !Log.Contains(entry.Hash)))
        {
            var verdict = Receive(entry);
            if (verdict is not Judgement.Admitted) throw new Violation(Law.Order, $"{Key.Name()} does not accept a valid entry: {verdict}");
        }
    }

    public LocalObject.WriteResult Run(IObjectCommand command)
    {
        var result = Local.Write([command], Key.Signing, null);
        Store();
        return result;
    }

    /// <summary>Runs the upkeep that a node starts by itself when entries have arrived.</summary>
    /// <param name="isBehind">True if the peer has announced more entries.</param>
    public void RunUpkeep(bool isBehind)
    {
        var upkeep = new MemberUpkeep(Local, new(this, Key.Signing, _random, () => TimeSpan.Zero), carryOut: _ => { });
        upkeep.OnReceived();
        upkeep.Schedule();
        upkeep.OnProgress(new(Peers: 1, Unheard: 0, Behind: isBehind ? 1 : 0, Waiting: 0, IsUnderWay: false));
        if (upkeep.TakeScheduled()) upkeep.Run(admit: null);
        Store();
    }

    public IReadOnlyList<Entry> EntriesFrom(int first) => Local.ReadLog(new(first, int.MaxValue)).Entries;

    public bool TryGet(ContentHash id, [NotNullWhen(true)] out ReplicatedObject? obj)
    {
        obj = id == _id ? Object : null;
        return obj is not null;
    }

    private void Store()
    {
        while (Local.TakeUnstored() is { Count: > 0 } batch)
        {
            _journal.Append([new(_id, batch)]);
            Local.MarkStored(batch);
        }
    }
}
