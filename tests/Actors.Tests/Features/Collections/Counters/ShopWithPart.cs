using Hhs.Actors.Objects;
using Hhs.Actors.Tests.Patches;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Replicas;
using Device = Hhs.Actors.Tests.Patches.Device;

namespace Hhs.Actors.Tests.Counters;

/// <summary>A partial copy of a shop's map: the fields of a snapshot, without the history.</summary>
internal sealed class ShopWithPart : IPayloadSource
{
    private static readonly SecretKey Identity = SecretKey.Generate(SystemRandom.Instance);

    private readonly Dictionary<ContentHash, Literal.Map> _payloads = [];
    private readonly Replica _replica;

    public ShopWithPart(Device whole)
    {
        var create = Entry.Make(whole.Look((record, _) => record.Scope.PayloadOf(0)), Position.Empty);
        var fields = whole.Look((record, at) => record.StateAt(at).First(each => each.Name == StateNames.Fields).Items().ToArray());
        Array.Sort(fields, (one, other) => StateTree.Compare(one.Key, other.Key));
        SnapshotRange pen = new(StateNames.Fields, new StateRange.Keys("pen/"u8.ToArray(), (byte[])[.. "pen/"u8, 0xff]), fields, 0, fields.Length);
        _replica = Replica.OpenPartialCopy(
            create, whole.Version, new([pen], "item pen"), this, _payloads.Add, TypeRegistry.BuiltIn, foreign: null, nonces: null);
    }

    public List<Entry> Written { get; } = [];

    public Literal? Stock => MapItems.At(Record, Now).Get("pen")!.Properties["Stock"];

    public IReadOnlyList<Conflict> Conflicts => Record.Conflicts(Now, Now);

    private ReplicatedRecord Record => (ReplicatedRecord)_replica.Object!;

    private DagVersion Now => _replica.Log.FrontierVersion;

    public Literal.Map PayloadOf(ContentHash entry) => _payloads[entry];

    public ContentHash Add(decimal amount) => Write(Shops.Adding(amount));

    public ContentHash Write(IObjectCommand command)
    {
        var payload = (Literal.Map)command.Build(Record, Now, Identity, out _)!;
        var entry = Entry.Make(payload, _replica.Log.Frontier);
        Assert.IsType<Judgement.Admitted>(_replica.Admit(entry));
        _payloads.Add(entry.Hash, payload);
        Written.Add(entry);
        return entry.Hash;
    }
}
