using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Telemetry;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Node;

/// <summary>Waits for a command that was using the shared store when the node started, and then opens the objects that have new entries.</summary>
/// <remarks>The node lists its objects only once, at its start. Without this actor, peers would not learn of the command's later writes.</remarks>
internal sealed class RunningCommandActor : HandlerActor, IWithTimers
{
    public static Props Props(IJournal journal, string directory, IReadOnlyList<ObjectSummary> before) =>
        Akka.Actor.Props.Create(() => new RunningCommandActor(journal, directory, before));

    public RunningCommandActor(IJournal journal, string directory, IReadOnlyList<ObjectSummary> before)
    {
        ActorNote.Begin(Context, "waits for the end of a command that uses the store");
        Receive<Look>(_ =>
        {
            if (JournalStore.HasCommand(directory)) LookLater();
            else StoreThreads.AskAsync(Context.System, () => GrownSince(before, journal)).PipeTo(Self);
        });
        Receive<Status.Failure>(_ => LookLater());
        Receive<Grown>(grown =>
        {
            foreach (var id in grown.Objects) Context.Parent.Tell(new ObjectsProtocol.Open(id), ActorRefs.Nobody);
            Context.Parent.Tell(SharedSettings.Read.Instance);
            Context.Stop(Self);
        });
    }

    private sealed record Look;

    private sealed record Grown(IReadOnlyList<ContentHash> Objects);

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => LookLater();

    private void LookLater() => Timers.StartSingleTimer(nameof(Look), new Look(), LookAfter);

    private static Grown GrownSince(IReadOnlyList<ObjectSummary> before, IJournal journal)
    {
        var counts = before.ToDictionary(one => one.ObjectId, one => one.EntryCount);
        return new([.. journal.Objects.Where(now => now.EntryCount > counts.GetValueOrDefault(now.ObjectId)).Select(now => now.ObjectId)]);
    }

    private static readonly TimeSpan LookAfter = TimeSpan.FromMilliseconds(500);
}
