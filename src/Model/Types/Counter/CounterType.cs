using System.Globalization;
using Hhs.Model.Types.Members;

namespace Hhs.Model.Types.Counter;

/// <summary>The counter data type, <c>hhs-actors/counter_v1</c>.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public sealed class CounterType()
    : NativeType(CounterType.Id, ["add"], ("initial", false, initial => CounterPayloads.TryReadAmount(initial, out _))), IFoldedType
{
    /// <summary>The type id.</summary>
    public const string Id = "hhs-actors/counter_v1";

    /// <inheritdoc/>
    public override TypeDescription Description { get; } = new("counter", "a counter")
    {
        Create = made => made.Governed(CounterPayloads.Create(made.Seed, made.Initial is null ? 0 : TypeOperation.Whole(made.Initial))),
        Begins = "N",
        Value = (counter, at) => ((ReplicatedCounter)counter).View(at).Total.ToString(CultureInfo.InvariantCulture),
        Operations = [new("add N", given => CounterPayloads.Add(TypeOperation.Whole(given[0])))],
        Conditions = ["atLeast N", "atMost N"],
        Collection = StateNames.Sums,
        Patch = (counter, patch) => CounterPatch.Of((ReplicatedCounter)counter, patch),
    };

    /// <inheritdoc/>
    public override ReplicatedObject Open(ObjectScope scope, Literal.Map create) =>
        new ReplicatedCounter(scope, create, InitialOf(create));

    /// <inheritdoc/>
    public MemberState? Start(Literal.Map create, ContentHash id, int entry) => new CounterState(InitialOf(create));

    private static long InitialOf(Literal.Map create) => CounterPayloads.TryReadAmount(create["initial"], out long amount) ? amount : 0;
}
