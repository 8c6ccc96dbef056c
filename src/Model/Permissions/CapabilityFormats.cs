using Hhs.Model.Types.Authority;

namespace Hhs.Model;

/// <summary>The payload formats of the two capability object types.</summary>
/// <remarks>Source: docs/protocol/capabilities.md#payloads.</remarks>
internal static class CapabilityFormats
{
    /// <summary>The maximum number of creators of a capability object.</summary>
    public const int CreatorsMax = 64;

    /// <summary>The maximum number of initial capabilities.</summary>
    public const int InitialCapsMax = 256;

    /// <summary>The maximum number of capabilities that manage one capability.</summary>
    public const int ManagersMax = 64;

    /// <summary>
    /// The maximum number of origins (entries that created the capability) that an operation lists.
    /// If there are more, it lists the first ones in ordinal order.
    /// </summary>
    public const int OriginsMax = 16;

    /// <summary>The maximum length of a capability name, in UTF-16 code units.</summary>
    public const int NameUnitsMax = AuthorityRules.CapNameUnitsMax;

    private static readonly Func<Literal, bool> Name = PayloadFormat.Text(NameUnitsMax);
    private static readonly Func<Literal, bool> Id = PayloadFormat.Text(256);
    private static readonly Func<Literal, bool> Key = PayloadFormat.Text(8192);
    private static readonly Func<Literal, bool> Managers = PayloadFormat.ArrayOf(Name, ManagersMax);
    private static readonly PayloadFormat Definition = new(("managedBy", true, Managers));
    private static readonly Func<Literal, bool> Origins = PayloadFormat.ArrayOf(PayloadFormat.Text(128), OriginsMax);

    public static PayloadFormat Create(string typeId, bool isOurs) => new([
        ("action", true, PayloadFormat.Constant("create")),
        ("type", true, PayloadFormat.Constant(typeId)),
        ("seed", true, PayloadFormat.Text(1024)),
        ("creators", true, PayloadFormat.ArrayOf(Id, CreatorsMax)),
        ("creatorKeys", true, PayloadFormat.ArrayOf(Key, CreatorsMax)),
        ("initialCaps", true, PayloadFormat.MapOf(Definition.Accepts, InitialCapsMax)),
        ("enrollCapability", false, Name),
        .. isOurs ? [] : OriginalOnly,
    ]);

    /// <summary>Returns the format of an operation, or null if the action is unknown.</summary>
    public static PayloadFormat? Operation(string action, bool isOurs) => action switch
    {
        "add-identity" => AddIdentity,
        "create-cap" => CreateCap,
        "delete-cap" => isOurs ? DeleteCapOfOurs : DeleteCap,
        "grant" => Grant,
        "revoke" => isOurs ? Grant : Revoke,
        _ => null,
    };

    private static readonly (string, bool, Func<Literal, bool>)[] OriginalOnly = [("hashAlgorithm", false, PayloadFormat.Text(256))];

    private static readonly PayloadFormat AddIdentity = Of(("keyId", true, Id), ("publicKey", true, Key));
    private static readonly PayloadFormat CreateCap = Of(("capName", true, Name), ("managedBy", true, Managers));
    private static readonly PayloadFormat DeleteCap = Of(("capName", true, Name));
    private static readonly PayloadFormat DeleteCapOfOurs = Of(("capName", true, Name), ("capOrigins", true, Origins));
    private static readonly PayloadFormat Grant = Of(("grantee", true, Id), ("capName", true, Name), ("capOrigins", true, Origins));
    private static readonly PayloadFormat Revoke = Of(("grantee", true, Id), ("capName", true, Name));

    private static PayloadFormat Of(params (string, bool, Func<Literal, bool>)[] fields) => new([
        ("action", true, PayloadFormat.Text(16)),
        .. fields,
        (SignedPayload.Author, true, Id),
        (SignedPayload.Signature, true, Key),
    ]);
}
