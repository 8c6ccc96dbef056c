using System.Diagnostics;
using Hhs.Model.Packing;

namespace Hhs.Model.Settling;

/// <summary>The verdicts on rolled-back entries in a local snapshot. It knows the reasons that a space with rules can give.</summary>
internal static class SavedVerdicts
{
    private enum Kind { Revived, Resolved, ConditionFails, Inapplicable, RuleFails, RuleError }

    public static void Write(SnapshotWriter writer, List<(int Place, SettledVerdict Verdict)> verdicts)
    {
        var groups = verdicts.ToLookup(each => each.Verdict, each => each.Place);
        writer.WriteInt(groups.Count);
        foreach (var places in groups)
        {
            writer.WriteInt((int)places.Key.Fate);
            WriteReason(writer, places.Key.Reason!);
            writer.WriteInts([.. places]);
        }
    }

    /// <summary>Returns the verdicts by place, with null for a live entry.</summary>
    public static SettledVerdict?[] Read(SnapshotReader reader, int places)
    {
        var verdicts = new SettledVerdict?[places];
        for (int left = reader.ReadInt(); left > 0; left--)
        {
            var verdict = new SettledVerdict((Fate)reader.ReadInt(), ReadReason(reader));
            foreach (int place in reader.ReadInts()) verdicts[place] = verdict;
        }
        return verdicts;
    }

    private static void WriteReason(SnapshotWriter writer, SettledReason reason)
    {
        switch (reason)
        {
            case SettledReason.Revived:
                writer.WriteInt((int)Kind.Revived);
                break;
            case SettledReason.Resolved:
                writer.WriteInt((int)Kind.Resolved);
                break;
            case SettledReason.ConditionFails(var index, var seen):
                writer.WriteInt((int)Kind.ConditionFails);
                writer.WriteInt(index);
                writer.WriteBytes(JsonText.Write(seen));
                break;
            case SettledReason.Inapplicable(var index, var why):
                writer.WriteInt((int)Kind.Inapplicable);
                writer.WriteInt(index);
                writer.WriteInt((int)why.Code);
                writer.WriteString(why.Detail);
                break;
            case SettledReason.RuleFails rule:
                writer.WriteInt((int)(rule.Error is null ? Kind.RuleFails : Kind.RuleError));
                writer.WriteString(rule.Map);
                writer.WriteString(rule.Key);
                writer.WriteString(rule.Reason);
                if (rule.Error is not null) writer.WriteString(rule.Error);
                break;
            default:
                throw new UnreachableException(reason.GetType().Name);
        }
    }

    private static SettledReason ReadReason(SnapshotReader reader) => (Kind)reader.ReadInt() switch
    {
        Kind.Revived => new SettledReason.Revived(),
        Kind.Resolved => new SettledReason.Resolved(),
        Kind.ConditionFails => new SettledReason.ConditionFails(reader.ReadInt(), LiteralReader.ReadTrusted(reader.ReadBytes().Span)),
        Kind.Inapplicable => new SettledReason.Inapplicable(reader.ReadInt(), new((RejectCode)reader.ReadInt(), reader.ReadString())),
        Kind.RuleFails => ReadRule(reader),
        Kind.RuleError => ReadRule(reader) with { Error = reader.ReadString() },
        _ => throw new InvalidDataException("the snapshot has an unknown reason"),
    };

    private static SettledReason.RuleFails ReadRule(SnapshotReader reader) => new(reader.ReadString(), reader.ReadString(), reader.ReadString());
}
