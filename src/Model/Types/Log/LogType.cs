namespace Hhs.Model.Types.Log;

/// <summary>The append-only log data type, <c>hhs-actors/log_v1</c>.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public sealed class LogType() : NativeType(LogType.Id, ["append"])
{
    /// <summary>The type id.</summary>
    public const string Id = "hhs-actors/log_v1";

    /// <inheritdoc/>
    public override TypeDescription Description { get; } = new("log", "a log")
    {
        Create = made => made.Governed(LogPayloads.Create(made.Seed)),
        Value = (log, at) => new Literal.Array([.. ((ReplicatedLog)log).View(at).All().Select(record => record.Value)]),
        Row = "record",
        Operations = [new("append VALUE", given => LogPayloads.Append(given[0]))],
        Conditions = ["length MIN..MAX"],
        Collection = StateNames.Records,
    };

    /// <inheritdoc/>
    public override ReplicatedObject Open(ObjectScope scope, Literal.Map create) => new ReplicatedLog(scope, create);
}
