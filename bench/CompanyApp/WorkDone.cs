namespace Hhs.CompanyApp;

/// <summary>The work of a server: WebSocket messages in both directions, messages of actors, commits, allocations, and the runtime's compiling.</summary>
public sealed record WorkDone(long MessagesSent, long MessagesReceived, long ActorMessages, long Commits, long AllocatedBytes, TimeSpan Compiling)
{
    public static WorkDone operator +(WorkDone left, WorkDone right) => left.Add(right, factor: 1);

    public static WorkDone operator -(WorkDone left, WorkDone right) => left.Add(right, factor: -1);

    private WorkDone Add(WorkDone other, int factor) => new(
        MessagesSent + (factor * other.MessagesSent),
        MessagesReceived + (factor * other.MessagesReceived),
        ActorMessages + (factor * other.ActorMessages),
        Commits + (factor * other.Commits),
        AllocatedBytes + (factor * other.AllocatedBytes),
        Compiling + (factor * other.Compiling));
}
