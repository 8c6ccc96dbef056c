using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Carries an object's subscribers, undo steps and form versions over to a log from which entries were removed.</summary>
/// <remarks>
/// <para>
/// When the app's server refuses a write, the device removes its entry, replays the later writes as new entries, and reopens the object.
/// Both logs contain the kept version, which is the old log without the removed entries.
/// So a subscriber's change is the way back to that version in the old log, followed by the way forward in the new log.
/// <see cref="ViewChange"/> merges the two, and <see cref="ReplayedEntries"/> translates later requests that name removed entries.
/// If the server deletes a collection or forgets its history, only the create entry is kept, and the new log can be that of another object.
/// </para>
/// <para>
/// Call <see cref="Capture"/>, <see cref="Detach"/> and <see cref="Attach"/> in this order, in one work item of the event loop.
/// All entries must be stored by then. <see cref="Capture"/> changes no data, so its result can be discarded if the replacement fails.
/// </para>
/// </remarks>
internal sealed class OpenViews
{
    private readonly ObjectMachineBase _old;
    private readonly IReadOnlySet<ContentHash> _removed;
    private readonly Position? _kept;   // Null if only the create entry is kept.
    private readonly FormVersions _forms;
    private readonly List<(object Subscriber, ViewChange Change)> _subscribers = [];

    private OpenViews(ObjectMachineBase old, IReadOnlySet<ContentHash>? removed)
    {
        (_old, _removed) = (old, removed ?? new HashSet<ContentHash>());
        var local = old.Local!;
        var log = local.Replica.Log;
        var kept = removed is null ? FirstVersionOf(log) : log.VersionWithout(removed, log.Count);
        _kept = removed is null ? null : log.PositionOf(kept);
        old.CatchUpSubscribers();   // Each subscriber's change is computed from its last version back to the kept one, so it must not be behind.
        foreach (var (subscriber, delta, told) in old.Subscriptions) _subscribers.Add((subscriber, new(delta, local, told, kept)));
        _forms = new(local.Replica.Object!, _removed);
    }

    /// <summary>Reads all that the views need from the old log. Call it while the store still has the payloads of that log.</summary>
    /// <param name="old">The object before the replacement.</param>
    /// <param name="removed">The entries that will leave the log, with all their descendants.</param>
    public static OpenViews Capture(ObjectMachineBase old, IReadOnlySet<ContentHash> removed) =>
        removed.Count == old.Local!.Replica.Log.Count - 1 ? CaptureAll(old) : new(old, removed);

    /// <summary>Works like <see cref="Capture"/>, for a log whose whole history will be gone.</summary>
    public static OpenViews CaptureAll(ObjectMachineBase old) => new(old, null);

    /// <summary>
    /// Tells the subscribers that all contents are removed, if no log follows.
    /// Call it after <see cref="CaptureAll"/>, and just before ending the object with <see cref="RemovedData.Closed"/>.
    /// </summary>
    public void ReportEmpty()
    {
        foreach (var (subscriber, change) in _subscribers) _old.Resume(subscriber, change.Delta, () => change.Back is { } back ? [back] : []);
    }

    /// <summary>Takes the subscribers from the old object, so that closing it does not end their subscriptions.</summary>
    public void Detach() => _old.TakeSubscribers();

    /// <summary>Moves the subscribers to the reopened object, and sends each the difference.</summary>
    /// <param name="reopened">The object after the replacement.</param>
    /// <param name="replayed">The entries that were written for each removed or ignored entry. A rejected entry has none.</param>
    public void Attach(ObjectMachineBase reopened, IReadOnlyDictionary<ContentHash, IReadOnlyList<ContentHash>> replayed)
    {
        var target = reopened.Local!.Replica.Object!;
        var translator = _kept is null ? new() { HasLostHistory = true } : _old.Translator as ReplayedEntries ?? new();
        ContentHash[] written = [.. replayed.Values.SelectMany(entries => entries)];
        var formsOfIgnored = new FormVersions(target, [.. replayed.Keys.Except(_removed)]);
        translator.Add(target.Scope.Log, _removed, replayed, [.. formsOfIgnored.Match(target, written), .. _forms.Match(target, written)]);
        reopened.Translator = translator;

        var log = target.Scope.Log;
        var kept = _kept is not null && log.TryVersion(_kept, out var version) ? version : FirstVersionOf(log);
        foreach (var (subscriber, change) in _subscribers)
            reopened.Resume(subscriber, change.Delta, () => change.Complete(target, kept, log.FrontierVersion));
    }

    private static DagVersion FirstVersionOf(DagLog log) => log.Count == 0 ? DagVersion.Empty : log.VersionOf(0);
}
