using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Set;

namespace Hhs.Model;

/// <summary>The parsed create payload of a set, for both <c>hhs/set_v1</c> and <c>hhs-actors/set_v1</c>.</summary>
/// <remarks>Source: docs/protocol/sets.md#create-payloads.</remarks>
internal sealed class SetCreate
{
    private SetCreate(Literal.Map payload, AuthorityRules? authority)
    {
        (Payload, Authority) = (payload, authority);
        ContentType = payload.Text("contentType");
        AcceptRedundantAdd = Flag("acceptRedundantAdd", true);
        AcceptRedundantDelete = Flag("acceptRedundantDelete", false);
        AcceptUpdateForDeleted = Flag("acceptUpdateForDeleted", false);
        SupportBarrierAdd = Flag("supportBarrierAdd", false);
        SupportBarrierDelete = Flag("supportBarrierDelete", false);
        InitialElements = payload["initialElements"] is Literal.Array initial ? initial.Items.ToArray() : [];
    }

    /// <summary>The raw create payload.</summary>
    public Literal.Map Payload { get; }

    /// <summary>The type id of the nested objects that are the set's elements, or null for a set of plain values.</summary>
    public string? ContentType { get; }

    /// <summary>The set's permission rules, or null if anybody may write to it.</summary>
    public AuthorityRules? Authority { get; }

    /// <summary>True if an element that is already present may be added again. The default is true.</summary>
    public bool AcceptRedundantAdd { get; }

    /// <summary>True if an absent element may be deleted.</summary>
    public bool AcceptRedundantDelete { get; }

    /// <summary>True if a nested object may be updated while it is not in the set. The default is false.</summary>
    public bool AcceptUpdateForDeleted { get; }

    /// <summary>
    /// True if an add may be marked as a barrier. The element of such an add also counts as present in every version that is concurrent with the add.
    /// </summary>
    public bool SupportBarrierAdd { get; }

    /// <summary>True if a delete can be a barrier, which cancels every concurrent add.</summary>
    public bool SupportBarrierDelete { get; }

    /// <summary>The set's initial elements. In a set of the type <c>hhs/set_v1</c>, they must be strings.</summary>
    public IReadOnlyList<Literal> InitialElements { get; }

    /// <summary>Reads the create payload of an <c>hhs/set_v1</c> set. Returns null and sets <paramref name="why"/> if the payload is invalid.</summary>
    public static SetCreate? TryRead(Literal literal, ObjectScope? parent, out Reject why)
    {
        why = Check(literal, parent) is { } detail ? new(RejectCode.InvalidOperation, detail) : default;
        if (why.Detail is not null) return null;
        var map = (Literal.Map)literal;
        return new(map, map.Text("capabilityRef") is { } reference ? RulesOf(reference, (Literal.Map)map["capRequirements"]!) : null);
    }

    /// <summary>Reads the create payload of an <c>hhs-actors/set_v1</c> set. The payload must already be validated.</summary>
    internal static SetCreate ReadNative(Literal.Map create) => new(create, AuthorityRules.Read(create));

    // Returns the reason why a create payload is invalid, or null. Source: docs/protocol/sets.md#create-payloads.
    private static string? Check(Literal literal, ObjectScope? parent)
    {
        var required = ((literal as Literal.Map)?["capRequirements"] as Literal.Map)?.Entries.ToArray().Select(each => each.Key) ?? [];
        var operations = required.Except(["refAdvance", "refAdvanceCreators"]);
        if (AuthorityRules.CheckNames("capRequirements", operations, ["add", "delete"]) is { } why) return why.Detail;
        if (!Format.Accepts(literal)) return Format.ErrorMessage(literal, "the create payload of a set has a field missing, unknown or out of bounds");
        var map = (Literal.Map)literal;
        if (parent is not null && map.Text("parent") is { } named && named != parent.Id.ToString())
            return "the create payload names another parent than the object it is nested in";
        if (CheckOptions(map) is { } detail) return detail;
        if (!map.Has("capabilityRef")) return map.Has("capRequirements") ? "capRequirements needs capabilityRef" : null;
        if (map["capRequirements"] is not Literal.Map requirements) return "a permissioned set must declare capRequirements";
        return requirements.Has("add") || requirements.Has("delete") ? null : "a permissioned set must require a capability for add or delete";
    }

    /// <summary>Returns the reason why the options contradict each other, or null if they are compatible.</summary>
    internal static string? CheckOptions(Literal.Map map)
    {
        bool hasNestedObjects = map.Has("contentType");
        if (!hasNestedObjects && map.Has("acceptUpdateForDeleted")) return "acceptUpdateForDeleted needs contentType";
        if (hasNestedObjects && map.Has("acceptRedundantAdd")) return "acceptRedundantAdd does not go with contentType";
        if (hasNestedObjects && map["initialElements"] is Literal.Array { Items.Length: > 0 }) return "initialElements must be empty with contentType";
        return IsTrue(map, "supportBarrierAdd") && IsTrue(map, "supportBarrierDelete") ? "supportBarrierAdd and supportBarrierDelete exclude each other" : null;
    }

    // Converts the `capRequirements` map of a create payload into permission rules.
    // Its keys "add" and "delete" name the permission that each operation requires.
    // Its other two keys say who may switch the set to a newer version of its permissions. Source: docs/protocol/sets.md#create-payloads.
    private static AuthorityRules RulesOf(string reference, Literal.Map settings)
    {
        var requirements = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (string operation in (ReadOnlySpan<string>)["add", "delete"])
        {
            if (settings.Text(operation) is { } capability) requirements.Add(operation, capability);
        }
        bool creatorsMayAdvance = settings["refAdvanceCreators"] is not Literal.Boolean { Value: false };
        return new(reference, requirements, PayloadFormat.Texts(settings["refAdvance"]), creatorsMayAdvance);
    }

    private bool Flag(string name, bool defaultValue) => Payload.TryGet(name, out var value) ? value is Literal.Boolean { Value: true } : defaultValue;

    private static bool IsTrue(Literal.Map map, string name) => map[name] is Literal.Boolean { Value: true };

    /// <summary>The maximum number of initial elements.</summary>
    public const int InitialElementsMax = 1024;

    /// <summary>The option fields that have the same format in both set types.</summary>
    internal static readonly (string Name, bool Required, Func<Literal, bool> Check)[] OptionFields =
    [
        ("contentType", false, PayloadFormat.Text(128)),
        ("acceptRedundantAdd", false, PayloadFormat.IsBoolean),
        ("acceptUpdateForDeleted", false, PayloadFormat.IsBoolean),
        ("supportBarrierAdd", false, PayloadFormat.IsBoolean),
        ("supportBarrierDelete", false, PayloadFormat.IsBoolean),
    ];

    private static readonly PayloadFormat CapRequirementsFormat = new(
        ("add", false, PayloadFormat.Text(256)),
        ("delete", false, PayloadFormat.Text(256)),
        ("refAdvance", false, PayloadFormat.ArrayOf(PayloadFormat.Text(256), 64)),
        ("refAdvanceCreators", false, PayloadFormat.IsBoolean));

    private static readonly PayloadFormat Format = new([
        ("action", true, PayloadFormat.Constant("create")),
        ("type", true, PayloadFormat.Constant(SetType.Id)),
        ("seed", true, PayloadFormat.Text(1024)),
        ("initialElements", true, PayloadFormat.ArrayOf(PayloadFormat.Text(int.MaxValue), InitialElementsMax)),
        ("acceptRedundantDelete", true, PayloadFormat.IsBoolean),
        .. OptionFields,
        ("hashAlgorithm", false, PayloadFormat.Text(256)),
        ("parent", false, PayloadFormat.Text(128)),
        ("capabilityRef", false, PayloadFormat.Text(128)),
        ("capRequirements", false, CapRequirementsFormat.Accepts)]);
}
