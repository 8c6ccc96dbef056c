using Akka.Actor;

namespace Hhs.Actors.Telemetry;

/// <summary>Reads the tree of actors as it stands, without a message to any of them.</summary>
internal static class ActorTree
{
    /// <summary>An actor with what is below it; null if there is none.</summary>
    /// <param name="top">Where the path begins.</param>
    /// <param name="path">Names, or the first characters of one that alone begins so; empty for the top itself.</param>
    /// <param name="most">How many children of each actor are told.</param>
    public static ActorInfo? Read(IActorRef top, string path, int most)
    {
        var actor = top as ActorRefWithCell;
        foreach (string name in path.Split('/', StringSplitOptions.RemoveEmptyEntries)) actor = actor is null ? null : Child(actor, name);
        return actor is null ? null : Read(actor, most);
    }

    private static ActorRefWithCell? Child(ActorRefWithCell parent, string name)
    {
        if (parent.GetSingleChild(name) is ActorRefWithCell named) return named;
        if (name.Length < PrefixLengthMin) return null;
        return Children(parent).Where(c => c.Path.Name.StartsWith(name, StringComparison.Ordinal)).Take(2).ToArray() is [var only] ? only : null;
    }

    private static ActorInfo Read(ActorRefWithCell actor, int most)
    {
        var (cell, note) = (actor.Underlying, ActorNote.Find(actor));
        ActorRefWithCell[] all = [.. Children(actor)];
        var shown = all.Length <= most
            ? all
            : all.OrderByDescending(c => c.Underlying.NumberOfMessages).ThenByDescending(c => ActorNote.Find(c)?.Restarts).Take(most);
        return new(
            actor.Path.Name, note?.Purpose ?? cell.Props.Type.Name, note?.Phase, note?.About, cell.NumberOfMessages, note?.Restarts ?? 0, note?.Age, all.Length,
            [.. shown.OrderBy(child => child.Path.Name, StringComparer.Ordinal).Select(child => Read(child, most))]);
    }

    private static IEnumerable<ActorRefWithCell> Children(ActorRefWithCell actor) => actor.Children.OfType<ActorRefWithCell>();

    private const int PrefixLengthMin = 6;
}
