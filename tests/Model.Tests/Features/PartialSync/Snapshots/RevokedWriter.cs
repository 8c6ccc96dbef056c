using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types;
using Hhs.Model.Tests.Types.Capabilities;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using static Hhs.Model.Tests.Types.Capabilities.CapabilityScript;

namespace Hhs.Model.Tests.States;

/// <summary>An object to which Bob writes. Then he loses his right, beside what he wrote.</summary>
internal sealed class RevokedWriter
{
    private readonly CapabilityScript _people = new(CapabilityType.Ours, "people", Bob);
    private readonly Position _granted;

    public RevokedWriter(Literal.Map create, params ReadOnlySpan<string> operations)
    {
        _people.Write(Creator, _people.Grant(Bob, "write"));
        var rules = new AuthorityRules(_people.Object.Id.ToString(), operations.ToArray().ToDictionary(each => each, _ => "write"), [],
            RefAdvanceCreators: true);
        Replica = MemoryReplica.Of(rules.WriteTo(create), foreign: ForeignObjects.Of(_people.Replica));
        Assert.Equal([$"=[\"{_people.Object.Id}\"]"], Replica.Keyed("authority"));
        Advance(Replica.Log.Frontier);
        _granted = Replica.Log.Frontier;
    }

    public MemoryReplica Replica { get; }

    public static string BobId => Bob.KeyId.ToString();

    public Entry Write(Literal.Map operation, SecretKey? author = null) => Write(operation, author ?? Bob, Replica.Log.Frontier);

    /// <summary>Takes Bob his right. The state made from the one before is the one made anew.</summary>
    public void Revoke()
    {
        var obj = Replica.Replica.Object!;
        var before = ObjectState.Of(obj, Replica.Log.FrontierVersion);
        _people.Write(Creator, _people.Revoke(Bob, "write"));
        Advance(_granted);
        var at = Replica.Log.FrontierVersion;
        Assert.Equal(ObjectState.Of(obj, at).Head, ObjectState.Of(obj, at, before).Head);
        Assert.Equal([$"=[\"{_people.Replica.Log.Frontier[0]}\"]"], Replica.Keyed("authority"));
    }

    private void Advance(Position at) => Write(CapabilityPayloads.RefAdvance(_people.Object.Id, _people.Replica.Log.Frontier), Creator, at);

    private Entry Write(Literal.Map operation, SecretKey author, Position at)
    {
        Assert.True(Replica.Log.TryVersion(at, out var version));
        var entry = Entry.Make(((GuardedObject)Replica.Replica.Object!).Sign(operation, version, author), at);
        Assert.IsType<Judgement.Admitted>(Replica.Admit(entry));
        return entry;
    }
}
