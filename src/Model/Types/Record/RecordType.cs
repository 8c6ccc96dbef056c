using System.Collections.Immutable;
using Hhs.Model.Types.Members;

namespace Hhs.Model.Types.Record;

/// <summary>The record data type, <c>hhs-actors/record_v1</c>.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public sealed class RecordType() : NativeType(RecordType.Id, ["set", "remove", "add", "keep", "update"],
    ("initial", false, Fields(RecordSchema.FieldsMax)),
    ("schema", false, RecordSchema.Check)), IFoldedType
{
    /// <summary>The type id.</summary>
    public const string Id = "hhs-actors/record_v1";

    /// <inheritdoc/>
    public override TypeDescription Description { get; } = new("record", "a record")
    {
        Create = made => made.Governed(RecordPayloads.Create(made.Seed, made.Initial as Literal.Map)),
        Begins = "FIELD=VALUE...",
        Value = (record, at) => ((ReplicatedRecord)record).View(at) is var view
            ? Literal.Map.FromPairs([.. view.Fields().Where(name => view.Value(name) is not null).Select(name => KeyValuePair.Create(name, view.Value(name)!))])
            : null,
        Operations =
        [
            new("set FIELD=VALUE", given => RecordPayloads.Set((NameIn(given), given[1]))),
            new("remove FIELD", given => RecordPayloads.Remove(NameIn(given))),
        ],
        Conditions = ["is FIELD=VALUE", "present FIELD", "absent FIELD"],
        Collection = StateNames.Fields,
        Patch = (record, patch) => RecordPatch.Of((ReplicatedRecord)record, patch),
    };

    /// <inheritdoc/>
    public override ReplicatedObject Open(ObjectScope scope, Literal.Map create) => new ReplicatedRecord(scope, create);

    /// <inheritdoc/>
    public MemberState? Start(Literal.Map create, ContentHash id, int entry)
    {
        var fields = ImmutableSortedDictionary.CreateBuilder<string, CandidateList>(StringComparer.Ordinal);
        foreach (var (name, value) in create["initial"] is Literal.Map initial ? initial.Entries : [])
            fields.Add(name, CandidateList.Initial(entry, id, value));
        return new RecordState(create.TryGet("schema", out var schema) ? RecordSchema.TryRead(schema) : null, fields.ToImmutable());
    }

    /// <inheritdoc/>
    protected override Reject? CheckFields(Literal.Map create, TypeRegistry types)
    {
        if (!create.TryGet("schema", out var literal)) return null;
        var schema = RecordSchema.TryRead(literal)!;
        var initial = create["initial"] as Literal.Map;
        if (schema.FindMissingRequired(initial) is { } missing)
            return new(RejectCode.InvalidOperation, $"the required field '{Reject.Excerpt(missing)}' is not among the initial ones");
        foreach (var (name, value) in initial is null ? [] : initial.Entries)
        {
            if (schema.CheckValue(name, value) is { } why) return new(RejectCode.InvalidOperation, why);
        }
        return null;
    }

    private static string NameIn(Literal[] given) => ((Literal.String)given[0]).Value;

    internal static Func<Literal, bool> Fields(int countMax) => PayloadFormat.MapOf(PayloadValue.WithinLimit, countMax, 1, RecordPayloads.NameUnitsMax);
}
