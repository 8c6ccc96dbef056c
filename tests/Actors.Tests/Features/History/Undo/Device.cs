using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Patches;

/// <summary>One object on one device, without a node: it writes, takes another's entries when told to, and can be killed.</summary>
internal sealed class Device
{
    private static readonly SecretKey Identity = SecretKey.Generate(SystemRandom.Instance);

    private readonly MemoryJournal _journal = new();
    private readonly List<Entry> _entries = [];
    private readonly Entry _create;
    private readonly IRandomSource _random;
    private LocalObject _local = null!;

    private Device(Entry create, IRandomSource random)
    {
        (_create, _random) = (create, random);
        Restart();
        _local.Import([create]);
        Store();
    }

    public static Device Of(Literal.Map create, bool isPrivate = false, int seed = 0) =>
        new(Entry.Make(isPrivate ? new DeviceUser(new MemoryJournal(), Identity).Seal(create) : create, Position.Empty), new Seeded(new(seed)));

    public Position Version => _local.Replica.Log.Frontier;

    /// <summary>How many predecessors its entries have at most, from the next restart on.</summary>
    public int TipsMax { get; set; } = Limits.PrevEntryHashesMax;

    public Device Another()
    {
        var other = new Device(_create, _random);
        other.Pull(this);
        return other;
    }

    public bool Has(Position version) => version.All(_local.Replica.Log.Contains);

    public void Restart()
    {
        var payloads = new PayloadStore(_create.Hash, _journal, 1 << 20);
        var replica = ReplicaStorage.Load(_create.Hash, _journal, payloads, TypeRegistry.BuiltIn, NoForeignObjects.Instance, _random);
        _local = new(replica, payloads, TipsMax) { DecryptionKey = Identity };
        _local.Durable.AdvanceTo(replica.Log.Count);
    }

    /// <summary>Takes what another has; answers whether there was anything.</summary>
    public bool Pull(Device other)
    {
        other._entries.AddRange(other._local.ReadLog(new(other._entries.Count, int.MaxValue)).Entries);
        return Pull(other._entries);
    }

    public bool Pull(IEnumerable<Entry> entries)
    {
        Entry[] lacked = [.. entries.Where(entry => !_local.Replica.Log.Contains(entry.Hash))];
        Assert.True(_local.Judge(lacked).IsEmpty, "an entry is refused");
        Store();
        return lacked.Length > 0;
    }

    public static void Sync(params IReadOnlyList<Device> all)
    {
        foreach (var other in all) all[0].Pull(other);
        foreach (var other in all) other.Pull(all[0]);
    }

    public IReadOnlyList<ContentHash> Write(params IReadOnlyList<IObjectCommand> commands)
    {
        var written = TryWrite(commands);
        Assert.Null(written.Refused);
        return written.Admitted;
    }

    public LocalObject.WriteResult TryWrite(params IReadOnlyList<IObjectCommand> commands)
    {
        var written = _local.Write(commands, Identity);
        Store();
        return written;
    }

    public IReadOnlyList<ContentHash> Undo(IEnumerable<ContentHash> entries) => Write(new PatchMessages.Undo([.. entries]));

    public T Ask<T>(IObjectQuery query, Position? at = null) => (T)Assert.IsType<ObjectProtocol.Answered>(_local.Answer(new(query, at))).Value;

    private void Store()
    {
        if (_local.TakeUnstored() is not [_, ..] batch) return;
        _journal.Append([new(_create.Hash, batch)]);
        _local.MarkStored(batch);
    }

    private sealed class Seeded(Random random) : IRandomSource
    {
        public void Fill(Span<byte> bytes) => random.NextBytes(bytes);
    }
}
