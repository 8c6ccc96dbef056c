namespace Hhs.Actors;

/// <summary>One log of a group. It has no actor of its own, because the group's actor changes several logs in one commit.</summary>
/// <param name="Name">The name that the group has given to the log.</param>
/// <param name="Id">The id of the log's object in the journal.</param>
/// <param name="Records">The number of its records.</param>
internal sealed record ActorLog(string Name, ContentHash Id, int Records)
{
    /// <summary>The log's size in the journal, or null until a reader has looked it up.</summary>
    public long? Bytes { get; init; }
}
