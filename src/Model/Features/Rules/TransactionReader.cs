using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>Parses the conditions and operations of a transaction that has passed <see cref="WriteFormats.CheckEntry"/>.</summary>
internal static class TransactionReader
{
    /// <summary>Returns null and sets the reason if a condition or an operation is malformed.</summary>
    public static SpaceEntry.Transact? Read(Literal.Map payload, Func<string, MemberDefinition> mapNamed, out Reject why)
    {
        var require = (Literal.Array)payload["require"]!;
        why = (require.Items.IsEmpty ? null : ConditionReader<SpaceCondition>.CheckSize(require)) ?? default;
        if (why != default || ReadConditions(require, mapNamed, out why) is not { } conditions) return null;
        why = CheckOperations(((Literal.Array)payload["ops"]!).Items) ?? default;
        return why == default ? WithOperations(payload, conditions, mapNamed) : null;
    }

    /// <summary>Parses a transaction that <see cref="Read"/> has accepted, without checking it again.</summary>
    public static SpaceEntry.Transact ReadChecked(Literal.Map payload, Func<string, MemberDefinition> mapNamed) =>
        WithOperations(payload, ReadConditions((Literal.Array)payload["require"]!, mapNamed, out _)!, mapNamed);

    private static Reject? CheckOperations(ReadOnlySpan<Literal> operations)
    {
        if (operations.IsEmpty) return new(RejectCode.InvalidOperation, "a transaction has at least one operation");
        foreach (var each in operations)
        {
            if (WriteFormats.CheckOperation((Literal.Map)((Literal.Map)each)["payload"]!) is { } why) return why;
        }
        return null;
    }

    private static SpaceEntry.Transact WithOperations(Literal.Map payload, SpaceCondition[] conditions, Func<string, MemberDefinition> mapNamed)
    {
        var written = ((Literal.Array)payload["ops"]!).Items;
        var operations = new (MemberDefinition, Literal.Map)[written.Length];
        for (int i = 0; i < operations.Length; i++)
        {
            var each = (Literal.Map)written[i];
            operations[i] = (mapNamed(each.Text("member")!), (Literal.Map)each["payload"]!);
        }
        return new("", conditions, operations, payload.Text("onConflict") == "review");
    }

    private static SpaceCondition[]? ReadConditions(Literal.Array require, Func<string, MemberDefinition> mapNamed, out Reject why)
    {
        why = default;
        if (require.Items.IsEmpty) return [];
        var conditions = new SpaceCondition[require.Items.Length];
        for (int i = 0; i < conditions.Length && why == default; i++)
            conditions[i] = ConditionReader<SpaceCondition>.Read(require.Items[i], one => ReadCondition(one, mapNamed), SpaceCondition.Compose, out why)!;
        return why == default ? conditions : null;
    }

    private static SpaceCondition.OnMember? ReadCondition(Literal.Map condition, Func<string, MemberDefinition> mapNamed)
    {
        if (condition.Count != 2 || condition["member"] is not Literal.String name || !WriteFormats.MapName(name)) return null;
        var (kind, argument) = condition.Without("member").Entries[0];
        return ItemConditions.Of(kind, argument) is null ? null : new(mapNamed(name.Value), kind, argument);
    }
}
