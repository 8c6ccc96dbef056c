using Hhs.Actors.Spaces;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>The present values that a rolled-back transaction of a group would overwrite. Source: docs/protocol/groups.md#conflicts.</summary>
internal sealed class GroupConflicts
{
    private readonly List<(string Map, string Key, string Property, Literal? Present, Literal? Written)> _found = [];

    public GroupConflicts(Explanation account, Settlement now)
    {
        foreach (var map in account.Operations.GroupBy(done => done.Member.Name, done => done.Payload))
        {
            var items = now.Member(GroupPayloads.MapId(map.Key)) as ItemMap ?? ItemMap.Empty;
            foreach (var operation in map)
            {
                string key = GroupPayloads.KeyOf(operation);
                foreach (string name in ItemConflicts.Find(operation, items[key]))
                    _found.Add((map.Key, key, name, items[key]![name], ((Literal.Map)operation["value"]!)[name]));
                items = items.Apply(operation, out _) ?? items;
            }
        }
    }

    /// <summary>Differs if one of the present values does.</summary>
    public ContentHash Digest =>
        CanonicalJson.Hash(new Literal.Array([.. _found.Select(each => new Literal.Array(each.Map, each.Key, each.Property, each.Present ?? ItemMap.Null))]));

    /// <summary>Returns true if the reason of a failed condition has shown all present values. It names only one.</summary>
    public bool AreShownBy(SettledReason? reason) =>
        reason is SettledReason.ConditionFails(_, Literal.Map seen) && _found is [var only]
        && new Literal.Array(Literal.Map.Of(("value", only.Present ?? ItemMap.Null))).Equals(seen[ItemLayout.Field(only.Key, only.Property)]);

    /// <summary>Adds both values to the reason of a conflict in the review, and notes that the user has been shown them.</summary>
    public static Explanation Show(Explanation account, Settlement now)
    {
        if (!ItemConflicts.IsConflict(account.Verdict.Reason)) return account;
        var conflicts = new GroupConflicts(account, now);
        GroupSpace.Of(now.Space)?.OnConflictsShown(account.Entry, conflicts.Digest);
        return account with { Verdict = new(account.Verdict.Fate, conflicts.WithValues((SettledReason.RuleFails)account.Verdict.Reason!)) };
    }

    /// <summary>Returns the transaction again, with the present values in its <c>was</c>.</summary>
    public static Literal.Map Overwriting(Literal.Map transaction, Explanation account, Settlement now)
    {
        var draft = new TransactionDraft(now, account.Require, isReviewed: transaction.Text("onConflict") == "review");
        foreach (var (map, operation) in account.Operations) draft.Add(map.Name, operation.Without("was"), Literal.Map.Empty);
        return draft.ToPayload();
    }

    /// <summary>The reason of the first conflict, or null if there is none.</summary>
    public SettledReason.RuleFails? Reason => _found is [var first, ..] ? WithValues(new(first.Map, first.Key, ItemConflicts.Reason)) : null;

    public SettledReason.RuleFails WithValues(SettledReason.RuleFails conflict)
    {
        if (_found.Count == 0) return conflict;
        var sentences = _found.Take(SentencesMax)
            .Select(each => $"{each.Map} '{each.Key}' has {each.Property} = {TextOf(each.Present)}, and you wrote {TextOf(each.Written)}.");
        string rest = _found.Count > SentencesMax ? $" {_found.Count - SentencesMax} more properties differ." : "";
        return conflict with { Error = string.Join(' ', sentences) + rest };
    }

    private static string TextOf(Literal? value) => value is null || value.Equals(ItemMap.Null) ? "null" : SpaceText.Seen(value);

    private const int SentencesMax = 8;
}
