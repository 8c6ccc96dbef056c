namespace Hhs.Model.Types.Sequence;

/// <summary>The list data type, <c>hhs-actors/sequence_v1</c>.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public sealed class SequenceType() : NativeType(SequenceType.Id, ["insert", "delete", "move"])
{
    /// <summary>The type id.</summary>
    public const string Id = "hhs-actors/sequence_v1";

    /// <inheritdoc/>
    public override TypeDescription Description { get; } = new("list", "a list")
    {
        Create = made => made.Governed(SequencePayloads.Create(made.Seed)),
        Value = (list, at) => new Literal.Array([.. ((ReplicatedSequence)list).View(at).Items()]),
        Operations =
        [
            TypeOperation.At<ReplicatedSequence>("insert INDEX=VALUE...", (given, list, at) =>
                [SequencePayloads.Insert(list.View(at), TypeOperation.ToIndex(given[0], list.View(at).Count), given[1..])]),
            TypeOperation.At<ReplicatedSequence>("delete FROM..BEFORE", (given, list, at) =>
                SequencePayloads.Delete(list.View(at), TypeOperation.ToIndex(given[0], -1), TypeOperation.ToIndex(given[1], -1))),
            TypeOperation.At<ReplicatedSequence>("move FROM=BEFORE", (given, list, at) =>
                [SequencePayloads.Move(list.View(at), TypeOperation.ToIndex(given[0], -1), TypeOperation.ToIndex(given[1], list.View(at).Count))]),
        ],
        Conditions = ["length MIN..MAX", "elementAt INDEX=VALUE"],
        Collection = StateNames.Items,
        Patch = (list, patch) => SequencePatch.Of((ReplicatedSequence)list, patch),
    };

    /// <inheritdoc/>
    public override ReplicatedObject Open(ObjectScope scope, Literal.Map create) => new ReplicatedSequence(scope, create);
}
