using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Checks whether an object can be synced with a given release of the TypeScript implementation.</summary>
internal static class OriginalCompatibility
{
    /// <summary>Returns the reason why the object cannot be synced with the named release of the TypeScript implementation, or null if it can.</summary>
    public static Reject? WhyNotShared(Replica replica, PayloadStore payloads, string original)
    {
        if (!OriginalVersion.TryFind(original, out var rules, out string unknown)) return new(RejectCode.InvalidOperation, unknown);
        if (replica.Object is null) return ObjectProtocol.NotHere(replica.Id).Why;
        if (replica.Rules == RuleSet.Native)
            return new(RejectCode.InvalidOperation, $"the TypeScript version does not read objects of the type {Reject.Excerpt(replica.Object.TypeId)}");
        if (replica.Rules == rules) return null;
        string current = $"object {replica.Id} is shared with the TypeScript version {replica.Rules.Name}";
        if (replica.IsRuleSetDecided)
            return new(RejectCode.InvalidOperation, $"{current}, as its log shows: make a new one for {rules.Name}, and write the contents again. "
                + $"If other peers have it for {rules.Name}, delete it here, and join it again for that version");
        if (IsValidUnder(replica, payloads, rules)) return null;
        return new(
            RejectCode.InvalidOperation,
            $"{current}, and has texts or lists that {rules.Name} reads differently: delete it here, and join it again for that version");
    }

    // Returns whether every entry of the log is also valid under the given protocol rules.
    // Each entry must also get the same tags (index keys) as before, because the stored tags are not rewritten.
    private static bool IsValidUnder(Replica replica, PayloadStore payloads, RuleSet rules)
    {
        var other = Replica.Empty(replica.Id, payloads, replica.Object!.Scope.Types, replica.Object.Scope.Foreign);
        other.ChosenRules = rules;
        for (int i = 0; i < replica.Log.Count; i++)
        {
            if (!Entry.TryMake(replica.Log.HeaderOf(i), payloads.PayloadOf(replica.Log.HashOf(i)), rules.Spelling, out var entry, out _)) return false;
            if (other.Admit(entry) is not Judgement.Admitted(_, var tags)) return false;
            if (!tags.Where(IsOfType).SequenceEqual(replica.Log.TagsOf(i).Where(IsOfType))) return false;
        }
        return true;

        static bool IsOfType(Tag tag) => tag.Key != RuleSetResolver.TagKey;
    }
}
