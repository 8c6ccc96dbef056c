using Hhs.Actors.Spaces;
using Hhs.Model.Settling;

namespace Hhs.Groups;

/// <summary>Describes a group's seals and final writes for users.</summary>
internal static class GroupPast
{
    public static GroupEvents EventsOf(GroupReplica replica, int most)
    {
        var roster = replica.Roster;
        var writes = replica.Condition.IsReady ? replica.History().TakeLast(most) : [];
        return new([.. roster.Line.TakeLast(most).Select(decision => Describe(decision, roster))], [.. writes.Select(Describe)]);
    }

    /// <summary>Returns the person of a present or former device, and any other key as it is.</summary>
    public static KeyId PersonOf(KeyId key, Roster roster) => roster.FindReader(key) is { Kind: ReaderKind.Device } device ? device.Person : key;

    private static GroupEvents.Seal Describe(JudgedSeal decision, Roster roster) =>
        new(decision.Number, decision.Id, $"{decision.Kind}".ToLowerInvariant(), $"{PersonOf(decision.Author, roster)}", decision.Time, EffectOf(decision));

    private static string EffectOf(JudgedSeal decision) => (decision.Kind, decision.Detail) switch
    {
        (EntryKind.Create, SealDetail.Reign reign) => $"founded the group, with the sealer {reign.Sealer.Short}",
        (_, SealDetail.Reign { IsRepair: true }) => "repaired a contradiction of the sealer",
        (_, SealDetail.Reign reign) => $"took the group over, with the sealer {reign.Sealer.Short}",
        (_, SealDetail.Opened(var terms)) => $"opened the invitation {decision.Admitted[0].Key.Short} to {Rights.NameOf(terms.Right)}, for {terms.Uses}",
        (_, SealDetail.Struck(var person, var device)) => $"removed the device {device.Short} of {person.Short}",
        (_, SealDetail.Based) => "published the rules and items for newcomers",
        (_, SealDetail.Contested contest) => $"contested the rules and items of seal {contest.BaseNumber}",
        (EntryKind.Join, _) => $"joined to {Rights.NameOf(decision.Rights[0].After)}, by the invitation {decision.Links[0].Short}",
        (EntryKind.Card, _) => $"added {string.Join(", ", decision.Admitted.Select(Describe))}",
        (EntryKind.Close, _) => $"closed the invitation {Join(decision.Removed)}",
        (EntryKind.End, _) => "began a chapter with a new key",
        _ => string.Join(", ", decision.Rights.Select(Describe)),
    };

    private static string Describe(NewReader reader) =>
        reader.Kind == ReaderKind.Phrase ? $"the recovery phrase of {reader.Person.Short}" : $"the device {reader.Key.Short} of {reader.Person.Short}";

    private static string Describe(RightChange change) =>
        change.After == Right.None ? $"removed {change.Person.Short}" : $"let {change.Person.Short} {Rights.NameOf(change.After)}";

    private static GroupEvents.Write Describe((GroupWrite Write, SettledVerdict Verdict) final)
    {
        var (write, verdict) = final;
        string text = write.Transaction["ops"] is Literal.Array operations
            ? string.Join("; ", operations.Items.ToArray().Cast<Literal.Map>().Select(TextOf))
            : "new rules";
        return new(write.Id, write.Person, write.Number, write.Transaction, verdict.IsLive, text);

        static string TextOf(Literal.Map operation) => SpaceText.Operation(operation.Text("member")!, (Literal.Map)operation["payload"]!);
    }

    public static string Join(IEnumerable<KeyId> keys) => string.Join(", ", keys.Select(key => key.Short));
}
