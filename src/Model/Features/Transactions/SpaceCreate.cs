using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;

namespace Hhs.Model.Types.Space;

/// <summary>The parsed create payload of a space.</summary>
/// <remarks>Source: docs/protocol/spaces.md#payloads.</remarks>
public sealed class SpaceCreate
{
    private readonly Dictionary<string, string> _requires = new(StringComparer.Ordinal);
    private readonly HashSet<string> _creators;

    private SpaceCreate(Literal.Map map, bool hasCapabilities)
    {
        Creators = PayloadFormat.Texts(map["creators"]);
        _creators = new(Creators, StringComparer.Ordinal);
        Capabilities = hasCapabilities ? CapabilitiesOf(map) : null;
        SealAuthority = map.Text("sealAuthority") switch { null => Creators[0], NoSealAuthority => null, var authority => authority };
        if (map["requires"] is Literal.Map requires)
        {
            foreach (var (action, capability) in requires.Entries) _requires.Add(action, ((Literal.String)capability).Value);
        }
        var limits = map["limits"] as Literal.Map ?? Literal.Map.Empty;
        MembersMax = Limit(limits, "members", Limits.SpaceMembersMax);
        RequireMax = Limit(limits, "require", Limits.TransactionConditionsMax);
        OpsMax = Limit(limits, "ops", Limits.TransactionOperationsMax);
    }

    /// <summary>Key ids of the creators, who may do everything.</summary>
    public IReadOnlyList<string> Creators { get; }

    /// <summary>The key id of the only identity that may write seals. A seal is an entry that makes earlier transactions final. Null if nobody may.</summary>
    public string? SealAuthority { get; }

    /// <summary>Maps an action (<c>member</c>, <c>op</c>, <c>transact</c> or <c>resolve</c>) to the capability that it requires.</summary>
    public IReadOnlyDictionary<string, string> Requires => _requires;

    /// <summary>The maximum number of objects in the space.</summary>
    public int MembersMax { get; }

    /// <summary>The maximum number of conditions in a transaction.</summary>
    public int RequireMax { get; }

    /// <summary>The maximum number of operations in a transaction.</summary>
    public int OpsMax { get; }

    /// <summary>The create payload of the capability object. Null if the space has no permissions.</summary>
    internal Literal.Map? Capabilities { get; }

    /// <summary>True for a group. It has no creators, because its roster has owners.</summary>
    internal bool HasRules => Creators.Count == 0;

    /// <summary>Returns the options of a group. Its <see cref="SealAuthority"/> only says that writes become final.</summary>
    internal static SpaceCreate WithRules(string firstSealer) => new(Literal.Map.Of(("sealAuthority", firstSealer)), hasCapabilities: false);

    /// <summary>Returns true if the key id belongs to a creator.</summary>
    internal bool IsCreator(string keyId) => _creators.Contains(keyId);

    /// <summary>Parses a create payload. Returns null and sets the reason if it is invalid.</summary>
    internal static SpaceCreate? TryRead(Literal literal, out Reject why)
    {
        why = Check(literal) is { } detail ? new(RejectCode.InvalidOperation, detail) : default;
        return why.Detail is null ? new((Literal.Map)literal, ((Literal.Map)literal).Has("capabilities")) : null;
    }

    private static string? Check(Literal literal)
    {
        if (!Format.Accepts(literal)) return Format.ErrorMessage(literal, "the create payload of a space has a field missing, unknown or out of bounds");
        var map = (Literal.Map)literal;
        // Validate the creators and their keys with the code for capability objects. The same rules apply to them even if the space has no permissions.
        if (CapabilityCreate.TryRead(CapabilitiesOf(map), CapabilityType.Ours, out var why) is null) return why.Detail;
        return map.Has("requires") && !map.Has("capabilities") ? "requires needs capabilities" : null;
    }

    private static Literal.Map CapabilitiesOf(Literal.Map map)
    {
        var own = map["capabilities"] as Literal.Map ?? Literal.Map.Empty;
        return Literal.Map.Of(
            ("action", "create"), ("type", CapabilityType.Ours.TypeId), ("seed", map["seed"]!),
            ("creators", map["creators"]!), ("creatorKeys", map["creatorKeys"]!), ("initialCaps", own["initialCaps"] ?? Literal.Map.Empty))
            .WithIf("enrollCapability", own["enrollCapability"]);
    }

    private static int Limit(Literal.Map limits, string name, int max) =>
        limits[name] is { } limit && PayloadValue.TryReadInteger(limit, 1, max, out int value) ? value : max;

    private static Func<Literal, bool> LimitOf(int max) => literal => PayloadValue.TryReadInteger(literal, 1, max, out _);

    private static readonly Func<Literal, bool> Capability = PayloadFormat.Text(AuthorityRules.CapNameUnitsMax);

    private static readonly PayloadFormat RequiresFormat = new(
        ("member", false, Capability), ("op", false, Capability), ("transact", false, Capability), ("resolve", false, Capability));

    private static readonly PayloadFormat LimitsFormat = new(
        ("members", false, LimitOf(Limits.SpaceMembersMax)),
        ("require", false, LimitOf(Limits.TransactionConditionsMax)),
        ("ops", false, LimitOf(Limits.TransactionOperationsMax)));

    private static readonly PayloadFormat CapabilitiesFormat = new(
        ("initialCaps", true, literal => literal is Literal.Map), ("enrollCapability", false, Capability));

    private static readonly PayloadFormat Format = new(
        ("action", true, PayloadFormat.Constant("create")),
        ("type", true, PayloadFormat.Constant(SpaceType.Id)),
        ("seed", true, PayloadFormat.Text(NativeType.SeedUnitsMax)),
        ("creators", true, literal => literal is Literal.Array),
        ("creatorKeys", true, literal => literal is Literal.Array),
        ("sealAuthority", false, literal => literal is Literal.String { Value: NoSealAuthority } || PayloadFormat.Hash(literal)),
        ("capabilities", false, CapabilitiesFormat.Accepts),
        ("requires", false, RequiresFormat.Accepts),
        ("limits", false, LimitsFormat.Accepts));

    /// <summary>The value of <c>sealAuthority</c> for a space in which nothing ever becomes final.</summary>
    internal const string NoSealAuthority = "none";
}
