using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Hosting;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>The commands of one call, and the writes in them whose outcome is verified.</summary>
internal sealed record WriteCall(string Description, IReadOnlyList<IObjectCommand> Commands, params IReadOnlyList<TrackedWrite> Writes);

/// <summary>One kind of collection: how the server creates it, how users write to it, and how the checks read it.</summary>
internal abstract class Workload
{
    private int _tokens;

    /// <summary>The product's preview for this kind.</summary>
    public abstract IWritePreview Preview { get; }

    public static Workload Of(string kind) => kind switch
    {
        "map" => new MapWorkload(),
        "list" => new ListWorkload(),
        "log" => new LogWorkload(),
        "space" => new SpaceWorkload(),
        _ => throw new ArgumentException($"'{kind}' is not a kind of collection"),
    };

    /// <summary>Returns the create payloads. The first object holds the permissions, and the last one holds the items.</summary>
    public abstract Literal.Map[] CreatePayloads(PublicKey server, string permissionsSeed, string seed);

    /// <summary>Returns the server's first writes.</summary>
    public virtual IReadOnlyList<IObjectCommand> InitialWrites(ContentHash id) => [];

    public abstract WriteCall NextUserWrite(SimulatedDevice device, Random random);

    public abstract IObjectCommand NextServerWrite(ReplicatedObject target, Random random);

    /// <summary>Returns an operation that the library's own commands would not write.</summary>
    public abstract Literal.Map Forge(ReplicatedObject target, string token, Random random);

    /// <summary>Reads the items at a version. The dictionary enumerates them in an order on which all copies must agree.</summary>
    public abstract OrderedDictionary<string, Literal> Read(ReplicatedObject target, DagVersion at);

    public OrderedDictionary<string, Literal> Read(LocalObject copy) => Read(copy.Replica.Object!, copy.Replica.Log.FrontierVersion);

    /// <summary>Converts a question of the gate to the form that <see cref="Read(LocalObject)"/> uses.</summary>
    public virtual StoredItemChange ToItemChange(IProposedChange change) => (StoredItemChange)change with { IsStoredWhole = false, IsMerged = false };

    /// <summary>Returns true if an element of a device's rejected writes reports this write.</summary>
    public virtual bool Reports(RejectedWrite rejected, TrackedWrite write) => Occurrences(rejected.Item, write.Token) > 0;

    /// <summary>Returns true if the library may reject a user's write for this reason without asking the app.</summary>
    public virtual bool IsFailedPrecondition(string reason) => false;

    /// <summary>Describes a total that does not match the writes which count. Returns null if there is none.</summary>
    public virtual string? FindWrongTotal(OrderedDictionary<string, Literal> items) => null;

    public string NewToken(SimulatedDevice device, Random random) => $"[{device.Name}-{++_tokens}{(random.Next(5) == 0 ? AppRules.ForbiddenMark : "")}]";

    protected static int Occurrences(Literal? item, string token) => $"{item}".AsSpan().Count(token);

    protected static Literal.Map[] WithPermissions(Literal.Map create, PublicKey server, string seed)
    {
        const string write = WriterMessages.Permission;
        var permissions = CapabilityPayloads.Create(CapabilityType.Ours, seed, [server], new Dictionary<string, string[]> { [write] = [] });
        var id = TypeRegistry.BuiltIn.CreateEntry(permissions, null).Hash;
        var rules = new AuthorityRules($"{id}", new Dictionary<string, string> { [AuthorityRules.All] = write }, [], RefAdvanceCreators: true);
        return [permissions, rules.WriteTo(create)];
    }
}
