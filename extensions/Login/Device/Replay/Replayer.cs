using System.Diagnostics;
using Hhs.Actors.Collections;
using Hhs.Loop;
using Hhs.Peer.Sessions;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Replays the unsaved writes of one collection, after the server has refused a write or has retired the device's key.</summary>
/// <remarks>
/// <para>
/// The inputs are the server's refusals, and the collection's <see cref="WriterKeys"/>. <see cref="ReplayPlan"/> chooses the entries, and
/// <see cref="LogReplay"/> writes them again in memory. The output is one commit with the new log and the <see cref="ReplayRecords"/>.
/// The object is then reopened, and <see cref="OpenViews"/> carries its subscribers over.
/// </para>
/// <para>
/// A replay is one work item of the event loop, so no write comes in between. After a crash or with a full disk, the old log is still whole.
/// Refusals are kept only in memory, because the server repeats them when it is offered the same entries again.
/// </para>
/// <para>If a replayed backlog is refused again, a <see cref="WindowedReplay"/> first finds its other refusals, so that one more replay is enough.</para>
/// </remarks>
internal sealed class Replayer(ServerCollection collection, OpenObjects objects, Connections connections, PendingRefusals pending)
{
    private readonly List<EntryRefusal> _openRound = [];
    private readonly HashSet<EntryRefusal> _refusals = [];
    private readonly List<Action> _heldRequests = [];
    private Position? _awaitedHeads;   // The server's heads when the first replay of this connection became due.
    private ContentHash _lastReplayed;   // The last entry that the previous replay has written.
    private IDisposable? _windowsTimer;
    private bool _isPaused, _isConnected;

    /// <summary>The reason why the last replay could not be stored; null if it was stored.</summary>
    public string? Error { get; private set; }

    /// <summary>The replay in windows that has taken over the collection's sync, or null.</summary>
    public WindowedReplay? Windows => collection.Id is { } id ? WindowedReplay.Of(objects.FindOpen(id)) : null;

    /// <summary>Collects a refusal. A round counts only when it is complete, because several refusals can name items of one entry.</summary>
    public void Add(LoginMessage.Refused refused)
    {
        bool isKnown = Windows?.Entries.Contains(refused.Entry) ?? (collection.Id is { } id && objects.Journal.Contains(id, refused.Entry));
        if (isKnown && _openRound.Count + _refusals.Count < RefusalsMax)
            _openRound.Add(new(refused.Entry, refused.Key, refused.Reason) { Detail = RefusalDetail.In(refused.Detail) });
        if (refused.More) return;
        _refusals.UnionWith(_openRound);
        _openRound.Clear();
    }

    public void OnConnected() => _isConnected = true;

    /// <summary>Forgets the refusals of a closed connection. The next connection may reach a restored server, which does not know them.</summary>
    public void OnDisconnected()
    {
        _openRound.Clear();
        _refusals.Clear();
        (Error, _isConnected, _awaitedHeads) = (null, false, null);
    }

    /// <summary>Holds a request back while the old key's revocation has arrived, and the new key's grant is on its way. Returns false otherwise.</summary>
    /// <remarks>A write would fail at that time, and a read would miss the unsaved writes.</remarks>
    /// <param name="submit">Submits the request again.</param>
    public bool TryHold(Action submit)
    {
        if (!IsAwaitingGrant || _heldRequests.Count >= HeldRequestsMax || FindReadable() is not { Object: { } target }) return false;
        if (collection.CanWrite(target, collection.Keys.Signing)) return false;
        _heldRequests.Add(submit);
        return true;
    }

    /// <summary>Passes the server's verdicts to the replay in windows. Returns false if there is none, or if it has ended.</summary>
    public bool TryContinueWindows()
    {
        if (Windows?.TryContinue(_refusals) != true) return false;
        _refusals.Clear();
        return true;
    }

    /// <summary>Replays if that is needed and possible now. Call it from a work item of its own, because it may reopen the object.</summary>
    public void RunIfDue()
    {
        if (TryContinueWindows()) return;
        bool hasRefusals = _refusals.Count > 0 || pending.Of(collection.Id!.Value).Count > 0;
        bool isDue = !_isPaused && !collection.IsMoving && (hasRefusals || collection.Keys.ReplacedCount > 0);
        if (isDue && objects.Commit() is null && FindReadable() is { } driver && IsKeySettled(driver) && HasEarlierReplays(driver)) Run(driver);
        if (Windows is { HasEnded: true }) SyncStoredLog();
        if (IsAwaitingGrant) return;
        Action[] held = [.. _heldRequests];
        _heldRequests.Clear();
        foreach (var submit in held) submit();
    }

    private bool IsAwaitingGrant => _isConnected && collection is { Keys.ReplacedCount: > 0, Answer.Error: null } && Error is null;

    private FullCopyDriver? FindReadable() =>
        objects.Find(collection.Id!.Value) is FullCopyDriver driver && ServerCollection.ReadableObjectOf(driver) is not null ? driver : null;

    // A user who may write must not lose writes only because the log does not show the grant of her key yet.
    private bool IsKeySettled(FullCopyDriver driver) =>
        collection.Access != Access.Write || collection.CanWrite(driver.Object!, collection.Keys.Current);

    // This store may be a restored backup whose writes were replayed and saved before. The replay recognizes them only if they have arrived.
    private bool HasEarlierReplays(FullCopyDriver driver)
    {
        if (!_isConnected || collection.Access == Access.None) return true;   // Nothing can arrive, and the user must be able to go on.
        if (driver.Substitute is not null) return true;   // A replay in windows syncs another log, which has the server's heads.
        var log = driver.Local.Replica.Log;
        if (_refusals.Any(refusal => AlreadySaved.EntryIn(refusal.Reason) is { } saved && !log.Contains(saved))) return false;
        var announced = driver.Sync?.AnnouncedByLastPeer;   // The server is the only peer of its collections.
        // Later heads are not awaited, because a busy collection always has newer ones.
        _awaitedHeads ??= announced;
        return _awaitedHeads?.All(log.Contains) == true || announced?.All(log.Contains) == true;
    }

    private void Run(FullCopyDriver driver)
    {
        var (source, log, keys) = (driver.Object!, driver.Local.Replica.Log, collection.Keys);
        // A restored server may have lost a key's revocation. It then takes that key's entries, so a replay would count twice.
        var stillValid = keys.Replaced.Where(key => ServerCollection.MayWrite(source, key)).Select(key => $"{key.KeyId}").ToList();
        // A refusal of the current key can overtake the message that retires the key. Only that message says whether to replay.
        var due = _refusals.Where(refusal => !IsOfCurrentKey(refusal) || refusal.Reason != RefusalRound.RetiredKeyReason).ToList();
        due.AddRange(pending.Of(driver.Id));
        var isIgnored = keys.ReplacedCount > 0 ? collection.Rules.FindIgnored(source) : null;
        var plan = new ReplayPlan(source, RoleOf, FindConfirmed(source), due, isIgnored);
        if (due.Exists(refusal => log.TryIndex(refusal.Entry, out int entry) && plan.IsAccepted(entry)))
            objects.Log($"'{collection.Name}' has a saved write that the restored server refuses: it waits for a device with a receipt");

        if (TryStartWindows(driver, plan)) return;
        Error = (plan.Originals.Count > 0 ? Replace(driver, plan) : RemovePendingRefusals(driver.Id))?.Detail;
        if (Error is null)
        {
            pending.OnRemoved(driver.Id);
            _refusals.ExceptWith(due);
            keys.EndReplay();
            collection.Save();
        }
        else RetryLater(driver.Id);

        KeyRole RoleOf(int entry) => stillValid.Contains(collection.Rules.AuthorOf(source, entry) ?? "") ? KeyRole.Current : collection.RoleOf(source, entry);

        bool IsOfCurrentKey(EntryRefusal refusal) => log.TryIndex(refusal.Entry, out int entry) && RoleOf(entry) == KeyRole.Current;
    }

    // This store signs nothing with a new key before the replay. So entries of that key are from a copy of the store, and came through the server.
    // They can follow the old key's entries, and a collection without a check has no receipts that would keep them from being replayed.
    private DagVersion FindConfirmed(ReplicatedObject source)
    {
        var log = source.Scope.Log;
        var receipted = collection.Receipts.Covered(log);
        if (collection.Keys.ReplacedCount == 0) return receipted;
        var ofCopy = log.EntriesBetween(receipted, log.FrontierVersion).Where(entry => collection.RoleOf(source, entry) == KeyRole.Current);
        return log.MinimalVersionOf([.. receipted.Tips, .. ofCopy]);
    }

    // The server's first round usually has all refusals of a backlog, so windows would only slow the first replay down.
    private bool TryStartWindows(FullCopyDriver driver, ReplayPlan plan)
    {
        bool isRefusedAgain = driver.Local.Replica.Log.TryIndex(_lastReplayed, out int last) && plan.Removed.Contains(last);
        bool canUpload = _isConnected && driver.HasPeers && collection is { Access: Access.Write, Keys.ReplacedCount: 0, Answer.Error: null };
        if (!isRefusedAgain || !canUpload || pending.Of(driver.Id).Count > 0) return false;
        if (!WindowedReplay.TryStart(driver, plan, collection, objects, pending)) return false;
        _refusals.Clear();
        Error = null;
        _windowsTimer?.Dispose();
        _windowsTimer = objects.Loop.Schedule(WindowedReplay.DurationMax, EndWindows);
        return true;
    }

    private void EndWindows()
    {
        if (Windows is not { } windows) return;
        windows.End();
        objects.Hooks?.OnSyncActivity(collection.Id!.Value);
    }

    // The windows have ended, but the final replay was not stored, and so has not reopened the object. This makes the stored log sync again.
    private void SyncStoredLog()
    {
        var driver = (FullCopyDriver)objects.FindOpen(collection.Id!.Value)!;
        objects.Reopen(driver, [], () => connections.RestartSync(driver.Id));
    }

    private Reject? RemovePendingRefusals(ContentHash id) =>
        pending.Of(id).Count == 0 ? null : OpenObjects.TryStore(() => objects.Settings.Write(PendingRefusals.RemovalOf(id, objects.Journal)));

    private Reject? Replace(FullCopyDriver driver, ReplayPlan plan)
    {
        if (driver.Local.HasUnstored) throw new UnreachableException("a write has come between the commit and the replay");
        var (log, keys, rules) = (driver.Local.Replica.Log, collection.Keys, collection.Rules);
        var copy = CopyWithout(objects, driver.Id, log, plan.Removed);
        var writer = new ReplayWriter(copy, keys.Current);
        new LogReplay(plan, rules, new(objects.Journal, plan.Source), writer)
        {
            Grant = keys.ReplacedCount > 0 && !rules.WritesAtHeads ? rules.FindGrant(plan.Source, keys.Current.KeyId) : null,
            IsSettled = entry => entry < collection.DismissedUpTo || collection.Refused.Repeated.Contains(log.HashOf(entry)),
        }.Run();

        var removed = plan.Removed.Select(log.HashOf).ToHashSet();
        var repeated = plan.Originals.Where(entry => plan.RoleOf(entry) == KeyRole.Replaced).Select(log.HashOf).ToList();
        int dismissedUpTo = collection.DismissedUpTo - plan.Removed.Count(entry => entry < collection.DismissedUpTo);
        var replacement = new LogReplacement(driver.Id, removed, copy.TakeUnstored(),
        [
            .. ReplayRecords.SettingsFor(driver.Id, collection.Refused.All.Count, writer.Rejected, repeated),
            .. PendingRefusals.RemovalOf(driver.Id, objects.Journal),
            .. (collection.Stored with { DismissedUpTo = dismissedUpTo, ReplacedKeys = 0 }).ToSettings(collection.Name),
        ]);
        var views = OpenViews.Capture(driver.Machine, removed);
        collection.Voided.Exclude(removed, log);
        if (OpenObjects.TryStore(() => objects.Journal.Replacing.Replace(replacement)) is { } error) return error;

        _lastReplayed = replacement.Added is [.., var last] ? last.Entry : default;
        collection.OnReplayed(dismissedUpTo, writer.Rejected);
        views.Detach();
        views.Attach(objects.Reopen(driver, replacement.Added, () => connections.RestartSync(driver.Id)).Machine, writer.VisibleReplays());
        return null;
    }

    /// <summary>Loads a second instance of an object without some entries. Writes to it stay in memory.</summary>
    public static LocalObject CopyWithout(OpenObjects objects, ContentHash id, DagLog log, HashSet<int> removed)
    {
        var payloads = new PayloadStore(id, objects.Journal, PayloadCacheBytes);
        var index = Enumerable.Range(0, log.Count).Where(entry => !removed.Contains(entry)).Select(entry => (log.HeaderOf(entry), log.TagsOf(entry)));
        return new(Replica.Reopen(id, index, payloads, objects.Types, objects), payloads) { ReadsUnstored = true, CallFailed = objects.CallFailed };
    }

    private void RetryLater(ContentHash id)
    {
        _isPaused = true;
        objects.Loop.Schedule(RetryDelay, () =>
        {
            _isPaused = false;
            objects.Hooks?.OnSyncActivity(id);
        });
    }

    private const int RefusalsMax = 65_536, HeldRequestsMax = 16_384, PayloadCacheBytes = 1 << 20;
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);
}
