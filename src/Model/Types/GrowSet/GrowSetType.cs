using System.Collections.Immutable;
using Hhs.Model.Types.Members;

namespace Hhs.Model.Types.GrowSet;

/// <summary>The grow-only set data type, <c>hhs-actors/growset_v1</c>.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public sealed class GrowSetType()
    : NativeType(GrowSetType.Id, ["add"], ("initial", false, PayloadFormat.ArrayOf(PayloadValue.WithinLimit, GrowSetPayloads.ElementsMax))), IFoldedType
{
    /// <summary>The type id.</summary>
    public const string Id = "hhs-actors/growset_v1";

    /// <inheritdoc/>
    public override TypeDescription Description { get; } = new("growset", "a grow-only set")
    {
        Create = made => made.Governed(GrowSetPayloads.Create(made.Seed, made.Items)),
        Begins = "VALUE...",
        Value = (set, at) => new Literal.Array([.. ((ReplicatedGrowSet)set).View(at).Elements()]),
        Row = "element",
        Operations = [new("add VALUE...", given => GrowSetPayloads.Add(given))],
        Conditions = ["has VALUE", "lacks VALUE"],
        Collection = StateNames.Elements,
    };

    /// <inheritdoc/>
    public override ReplicatedObject Open(ObjectScope scope, Literal.Map create) =>
        new ReplicatedGrowSet(scope, create, InitialOf(create));

    /// <inheritdoc/>
    public MemberState? Start(Literal.Map create, ContentHash id, int entry)
    {
        var elements = ImmutableDictionary.CreateBuilder<ContentHash, Literal>();
        foreach (var element in InitialOf(create)) elements[CanonicalJson.Hash(element)] = element;
        return new GrowSetState(elements.ToImmutable());
    }

    private static Literal[] InitialOf(Literal.Map create) => create["initial"] is Literal.Array initial ? initial.Items.ToArray() : [];
}
