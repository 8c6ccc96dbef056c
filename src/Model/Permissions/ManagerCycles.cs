using Hhs.Model.Types.Capabilities;

namespace Hhs.Model;

/// <summary>Refuses new capabilities that would manage themselves, directly or through others. The log itself accepts them.</summary>
/// <remarks>
/// A revoked holder of one can back-date a chain of grants that exceeds the limits of <see cref="CapabilityJudge"/>, which then answers no.
/// Any other answer would change the verdicts on stored entries. Source: docs/protocol/capabilities.md#limits-of-a-question.
/// </remarks>
internal static class ManagerCycles
{
    /// <summary>Returns the refusal of a permissions object's or a space's create payload, or null.</summary>
    public static Reject? Check(Literal.Map create)
    {
        var section = create["capabilities"] as Literal.Map ?? create;
        return section["initialCaps"] is Literal.Map definitions && FindCycle(definitions) is { } name ? Refusal(name) : null;
    }

    /// <summary>Returns the refusal of a further capability, or null. Others can still name it as their manager, if it was deleted before.</summary>
    public static Reject? Check(string name, IEnumerable<string> managedBy, CapabilityView view)
    {
        HashSet<string> seen = [CapabilityType.CreatorManager];
        Stack<string> pending = new(managedBy);
        while (pending.TryPop(out string? manager))
        {
            if (!seen.Add(manager)) continue;
            if (manager == name) return Refusal(name);
            foreach (string next in view.Exists(manager) ? view.ManagedBy(manager) : []) pending.Push(next);
        }
        return null;
    }

    private static Reject Refusal(string name) => new(RejectCode.InvalidOperation,
        $"the permission '{Reject.Excerpt(name)}' would manage itself, so a revoked holder could still take permissions away: let only creators manage it");

    private static string? FindCycle(Literal.Map definitions)
    {
        string[] names = [.. definitions.Entries.ToArray().Select(each => each.Key).Where(name => name != CapabilityType.CreatorManager)];
        var cycle = StrongComponents.Of(names.Length, ManagersOf).Find(group => ManagersOf(group[0]).Any(group.Contains));
        return cycle is null ? null : names[cycle.Min()];

        IEnumerable<int> ManagersOf(int index) =>
            PayloadFormat.Texts((definitions[names[index]] as Literal.Map)?["managedBy"]).Select(manager => Array.IndexOf(names, manager));
    }
}
