using Hhs.Model.Types.Members;

namespace Hhs.Model.Types.Set;

/// <summary>
/// This library's own set data type, <c>hhs-actors/set_v1</c>.
/// If two writers concurrently make the same operation, the log gets two entries.
/// In the set type of the TypeScript implementation, they would merge into one entry.
/// </summary>
/// <remarks>Source: docs/protocol/sets.md.</remarks>
public sealed class NativeSetType() : NativeType(NativeSetType.Id, ["add", "delete", "update"],
[
    ("initialElements", false, PayloadFormat.ArrayOf(PayloadFormat.Anything, SetCreate.InitialElementsMax)),
    ("acceptRedundantDelete", false, PayloadFormat.IsBoolean),
    .. SetCreate.OptionFields,
]), IFoldedType
{
    /// <summary>The type id.</summary>
    public const string Id = "hhs-actors/set_v1";

    /// <inheritdoc/>
    public override TypeDescription Description => SharedDescription;

    /// <summary>
    /// Describes both set types, so that tools present them as one type.
    /// They are <c>hhs/set_v1</c>, which the TypeScript implementation can read, and <c>hhs-actors/set_v1</c>, which it cannot.
    /// </summary>
    internal static readonly TypeDescription SharedDescription = new("set", "a set")
    {
        Create = made => SetPayloads.Create(new SetOptions
        {
            Seed = made.Seed, Authority = made.Authority, InitialElements = [.. made.Items.Select(text => ((Literal.String)text).Value)],
            AcceptRedundantAdd = made.IsMember ? true : null, AcceptRedundantDelete = made.IsMember,
        }, made.ForOriginals),
        Begins = "TEXT...",
        Value = (set, at) => new Literal.Array([.. ReplicatedSet.In(set)!.View(at).Contents().Select(one => one.Element)]),
        Row = "element",
        Operations = [new("add VALUE", given => SetPayloads.Add(given[0])), TypeOperation.On<ReplicatedObject>("remove VALUE", (given, on) =>
            ReplicatedSet.In(on) is { } set ? set.CreateDelete(set.HashOf(given[0])) : SetPayloads.Delete(CanonicalJson.Hash(given[0])))],
        Conditions = ["has VALUE", "lacks VALUE"],
        Collection = StateNames.Elements,
        Patch = (set, patch) => SetPatch.Of(ReplicatedSet.In(set)!, patch),
    };

    /// <inheritdoc/>
    public override ReplicatedObject Open(ObjectScope scope, Literal.Map create) => new NativeSet(scope, create);

    /// <inheritdoc/>
    public MemberState? Start(Literal.Map create, ContentHash id, int entry) =>
        SetCreate.ReadNative(create) is { ContentType: null } read ? SetState.Initial(read, id, entry) : null;

    /// <inheritdoc/>
    protected override Reject? CheckFields(Literal.Map create, TypeRegistry types) =>
        SetCreate.CheckOptions(create) is { } detail ? new(RejectCode.InvalidOperation, detail) : null;
}
