using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>
/// Handles a command-line process that was using the same store when the node started.
/// Waits for that process to exit, and then opens the objects to which it added entries.
/// </summary>
/// <remarks>
/// The node lists its objects only once, at its start. Without this actor, peers would not learn of the writes that the process made after that.
/// </remarks>
internal sealed class RunningCommandActor : HandlerActor, IWithTimers
{
    public static Props Props(IJournal journal, string directory, IReadOnlyList<ObjectSummary> before) =>
        Akka.Actor.Props.Create(() => new RunningCommandActor(journal, directory, before));

    public RunningCommandActor(IJournal journal, string directory, IReadOnlyList<ObjectSummary> before)
    {
        ActorNote.Begin(Context, "waits for the end of a command that uses the store");
        Receive<Poll>(_ =>
        {
            if (JournalStore.IsLockedByCommand(directory)) SchedulePoll();
            else StoreThreads.RunAsync(Context.System, () => GrownSince(before, journal)).PipeTo(Self);
        });
        Receive<Status.Failure>(_ => SchedulePoll());
        Receive<Grown>(grown =>
        {
            foreach (var id in grown.Objects) Context.Parent.Tell(new ObjectsProtocol.Open(id), ActorRefs.Nobody);
            Context.Parent.Tell(SharedSettings.Reload.Instance);
            Context.Stop(Self);
        });
    }

    private sealed record Poll;

    private sealed record Grown(IReadOnlyList<ContentHash> Objects);

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => SchedulePoll();

    private void SchedulePoll() => Timers.StartSingleTimer(nameof(Poll), new Poll(), PollInterval);

    private static Grown GrownSince(IReadOnlyList<ObjectSummary> before, IJournal journal)
    {
        var counts = before.ToDictionary(summary => summary.ObjectId, summary => summary.EntryCount);
        var grown = journal.Objects.Where(current => current.EntryCount > counts.GetValueOrDefault(current.ObjectId)).Select(current => current.ObjectId);
        var groupOfLog = GroupLogs.GroupsByLog(journal);
        return new([.. grown.Select(id => groupOfLog.GetValueOrDefault(id, id)).Distinct()]);
    }

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
}
