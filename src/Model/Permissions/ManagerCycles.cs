namespace Hhs.Model.Types.Capabilities;

/// <summary>Warns of capabilities that manage themselves, directly or through others.</summary>
/// <remarks>
/// A revoked holder of one can back-date a chain of grants that exceeds the limits of <see cref="CapabilityJudge"/>, which then answers no.
/// Any other answer would change the verdicts on stored entries. Source: docs/protocol/capabilities.md#limits-of-a-question.
/// </remarks>
internal static class ManagerCycles
{
    /// <summary>Returns the warning for the create payload of a permissions object or a space. Returns null if a payload needs none.</summary>
    public static string? WarningFor(Literal.Map create)
    {
        var section = create["capabilities"] as Literal.Map ?? create;
        if (section["initialCaps"] is not Literal.Map definitions || FindCycle(definitions) is not { } name) return null;
        return $"the permission '{Reject.Excerpt(name)}' manages itself, so a revoked holder can still take away the permissions that it manages. "
            + "Create the object anew, and let only creators manage that permission";
    }

    private static string? FindCycle(Literal.Map definitions)
    {
        string[] names = [.. definitions.Entries.ToArray().Select(each => each.Key).Where(name => name != CapabilityType.CreatorManager)];
        var cycle = StrongComponents.Of(names.Length, ManagersOf).Find(group => ManagersOf(group[0]).Any(group.Contains));
        return cycle is null ? null : names[cycle.Min()];

        IEnumerable<int> ManagersOf(int index) =>
            PayloadFormat.Texts((definitions[names[index]] as Literal.Map)?["managedBy"]).Select(manager => Array.IndexOf(names, manager));
    }
}
