using Akka.Actor;
using Hhs.Actors.Telemetry;

namespace Hhs.Actors;

/// <summary>Reads the current tree of actors without sending any of them a message.</summary>
internal static class ActorTree
{
    /// <summary>Returns an actor with its descendants, or null if there is no such actor.</summary>
    /// <param name="top">The actor that the path is relative to.</param>
    /// <param name="path">Actor names or their unique prefixes, separated by slashes. An empty path means the top actor itself.</param>
    /// <param name="childrenMax">The maximum number of children to list for each actor.</param>
    public static ActorInfo? Read(IActorRef top, string path, int childrenMax)
    {
        var actor = top as ActorRefWithCell;
        foreach (string name in path.Split('/', StringSplitOptions.RemoveEmptyEntries)) actor = actor is null ? null : Child(actor, name);
        return actor is null ? null : Read(actor, childrenMax);
    }

    private static ActorRefWithCell? Child(ActorRefWithCell parent, string name)
    {
        if (parent.GetSingleChild(name) is ActorRefWithCell named) return named;
        if (name.Length < PrefixLengthMin) return null;
        return Children(parent).Where(c => c.Path.Name.StartsWith(name, StringComparison.Ordinal)).Take(2).ToArray() is [var only] ? only : null;
    }

    private static ActorInfo Read(ActorRefWithCell actor, int childrenMax)
    {
        var (cell, note) = (actor.Underlying, ActorNote.Find(actor));
        var logs = note?.Logs ?? [];
        ActorRefWithCell[] all = [.. Children(actor)];
        var listed = all.Length <= childrenMax
            ? all
            : all.OrderByDescending(c => c.Underlying.NumberOfMessages).ThenByDescending(c => ActorNote.Find(c)?.Restarts).Take(childrenMax);
        return new(
            actor.Path.Name, note?.Purpose ?? cell.Props.Type.Name, note?.Phase, note?.About, cell.NumberOfMessages, note?.Restarts ?? 0, note?.Age, all.Length,
            listed.OrderBy(child => child.Path.Name, StringComparer.Ordinal).Select(child => Read(child, childrenMax)).ToArray())
        {
            // In this order, the roster and the diary come before the many chapters.
            Logs = [.. logs.OrderByDescending(log => log.Name, StringComparer.Ordinal).Take(childrenMax)],
            LogCount = logs.Count,
        };
    }

    private static IEnumerable<ActorRefWithCell> Children(ActorRefWithCell actor) => actor.Children.OfType<ActorRefWithCell>();

    private const int PrefixLengthMin = 6;
}
