namespace Hhs.Groups;

/// <summary>The newest seals of a group's roster and its newest final writes, each with the oldest first.</summary>
internal sealed record GroupEvents(GroupEvents.Seal[] Seals, GroupEvents.Write[] Writes)
{
    /// <summary>One decision of the roster.</summary>
    /// <param name="Number">Its position in the roster. The group's creation has 0.</param>
    /// <param name="Id">The id of the seal.</param>
    /// <param name="Action">The request's action in lower case, such as <c>join</c>.</param>
    /// <param name="Person">The key id of the person who asked for it.</param>
    /// <param name="Time">The sealer's time in seconds since 1970. The creation has 0.</param>
    /// <param name="Text">A description of the effect.</param>
    public sealed record Seal(int Number, ContentHash Id, string Action, string Person, long Time, string Text);

    /// <summary>One final write.</summary>
    /// <param name="Id">The id by which it can be explained.</param>
    /// <param name="Person">The key id of its author.</param>
    /// <param name="Number">Its number among the writes of its device, which is about that device's clock in milliseconds since 1970.</param>
    /// <param name="Transaction">Its JSON.</param>
    /// <param name="IsLive">False if it was refused.</param>
    /// <param name="Text">A description of its operations.</param>
    public sealed record Write(ContentHash Id, string Person, long Number, Literal.Map Transaction, bool IsLive, string Text);
}
