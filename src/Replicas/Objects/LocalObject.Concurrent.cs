using Hhs.Model;
using Hhs.Model.Parts;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

// Writes that are concurrent with some others on purpose, such as a form that was open for an hour.
internal sealed partial class LocalObject
{
    // Puts the operations of such a command in its place; other commands stay as they are.
    private Reject? WhyNotConcurrent(ref IReadOnlyList<IObjectCommand> commands)
    {
        if (commands is not [IConcurrentCommand asked]) return null;
        var log = replica.Log;
        if (ShownAt(log.FrontierVersion) is not var (shown, now)) return NotForUs;
        var (operations, unseen) = (new List<IObjectCommand>(), new List<ContentHash>());
        try
        {
            if (asked.Plan(shown, now, operations, unseen) is { } why) return why;
        }
        catch (Exception mistake) when (mistake is ArgumentException or MissingDependencyException or NotHeldException)
        {
            return Reject.Of(mistake);
        }
        commands = operations;
        if (unseen.Count == 0) return null;
        // The contents of a private object have a log of their own, but rights are in this one.
        var on = log.PositionOf(log.VersionWithout(unseen, Count));
        commands = [.. operations.Select(operation => new ObjectMessages.At(on, operation))];
        return null;
    }
}
