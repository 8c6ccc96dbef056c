using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.LocalDevice;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Authority;
using Hhs.Peer.Objects;

namespace Hhs.Peer.Login;

/// <summary>Computes the <see cref="SyncState"/> of each collection of the server, and reports its changes.</summary>
/// <remarks>
/// A state is refreshed on the event loop after its object has changed or has received a message.
/// Refreshes are delayed while writes are unsaved, so that a long upload causes few of them.
/// </remarks>
internal sealed class SyncStateTracker(LoginClient login, LoopObjects objects, Device device)
{
    private readonly HashSet<ServerObject> _moved = [], _awaited = [], _toKeep = [];
    // Continuations are asynchronous, because app code must not run on the loop.
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Returns the current sync state of a collection, and then each new state.</summary>
    /// <exception cref="HhsException">The object does not belong to the server.</exception>
    public async IAsyncEnumerable<SyncState> StatesAsync(ContentHash id, [EnumeratorCancellation] CancellationToken cancel)
    {
        await Loop.DoAsync(() => Look(Of(id))).ConfigureAwait(false);
        SyncState? told = null;
        while (true) yield return told = await UntilAsync(() => StateOf(Of(id)) is var now && now != told ? now : null, cancel).ConfigureAwait(false);
    }

    /// <summary>Stops reporting the writes of a collection that have been rejected so far.</summary>
    public void Dismiss(ContentHash id)
    {
        var (named, log) = (Of(id), objects.Get(id).Local!.Replica.Log);
        named.Dismissed = log.Count;
        named.Voided(Journal).Dismiss(log.Frontier);
        login.Keep(named);
        Look(named);
    }

    /// <summary>Records the current permissions of a collection as a checkpoint, if they can be read.</summary>
    /// <remarks>The server of a new connection may have been restored from a backup, and may then void writes that this device has shown.</remarks>
    public void AddCheckpoint(ServerObject named)
    {
        if (!IsHere(named)) return;
        if (objects.Find(named.Id!.Value) is not LoopObject { IsHere: true, Object: GuardedObject { Authority: { } authority } }) return;
        if (authority.CheckReadable(authority.Scope.Log.FrontierVersion) is null) named.Voided(Journal).AddCheckpoint(authority);
    }

    /// <summary>Returns whether a collection has its local name, which it gets once its entries and the grant of access have arrived.</summary>
    public bool IsHere(ServerObject named) => new LocalNames(Journal).TryFind(named.Name, out var id) && id == named.Id;

    /// <summary>Returns whether the server has answered for a collection on this connection, and has announced its heads.</summary>
    /// <remarks>The answer is enough for a user without access, because the server announces nothing to that user.</remarks>
    public bool HasHeardServer(ServerObject named) =>
        named.IsAnswered
        && (named.Access == Access.None || (objects.Find(named.Id!.Value) as LoopObject)?.Sync?.AnnouncedBy(login.Owner!.Server) is not null);

    /// <summary>Computes the state of a collection, without the connection status and the attachments; null while it cannot be read.</summary>
    public SyncState? Judge(ServerObject named)
    {
        if (objects.Find(named.Id!.Value) is not LoopObject replica) return null;
        if (replica.Sync?.AnnouncedBy(login.Owner!.Server) is { } announced) named.Heard(announced, replica.Local.Replica.Log);
        return named.StateOf(replica, Journal);
    }

    /// <summary>Schedules a refresh of the state of an object. Objects that do not belong to the server are ignored.</summary>
    public void Moved(ContentHash id)
    {
        if (!login.Collections.TryGetValue(id, out var named) || !_moved.Add(named)) return;
        // Refresh without delay, because a caller may be waiting to open the collection, or the state "saved" may have just become false.
        if (named.State is null or { Unsaved: 0 }) Loop.Post(() => Look(named));
        else Loop.After(LookAfter, () => Look(named));
    }

    /// <summary>Returns whether a collection may refer to attachments that this device still has to upload.</summary>
    /// <remarks>Former writers count too, because the upload for a saved item can outlast the right to write.</remarks>
    public bool HasFiles(ServerObject named) => named.MayHaveWritten && NamingMarks.Has(Journal, named.Id!.Value);

    /// <summary>Counts the attachments of a collection that the server has not confirmed.</summary>
    public Task<int> UnsavedFilesAsync(ServerObject named) =>
        device.Kept.UnsavedAsync(named.Id!.Value, login.Owner!.Server, named.SavedFiles, named.RejectedFiles, canAsk: named.Access != Access.None);

    /// <summary>Schedules a refresh of all states, and wakes all waiting callers.</summary>
    public void RefreshAll()
    {
        foreach (var id in login.Collections.Keys) Moved(id);
        Loop.Post(Signal);
    }

    /// <summary>Evaluates a function on the event loop, now and after each change, until its result is not null.</summary>
    public async Task<T> UntilAsync<T>(Func<T?> ask, CancellationToken cancel) where T : class
    {
        while (true)
        {
            (T? Answer, Task Next) now = (null, Task.CompletedTask);
            await Loop.DoAsync(() => now = (ask(), _changed.Task)).ConfigureAwait(false);
            if (now.Answer is not null) return now.Answer;
            await Task.WhenAny(now.Next, Loop.Ended).WaitAsync(cancel).ConfigureAwait(false);
        }
    }

    private EventLoop Loop => objects.Loop;

    private IJournal Journal => objects.Journal;

    private ServerObject Of(ContentHash id) =>
        login.Collections.GetValueOrDefault(id)
        ?? throw new HhsException(new(RejectCode.InvalidOperation, "only a collection of the server has a sync state"));

    private SyncState? StateOf(ServerObject named)
    {
        if (named.State is not { } state) return null;
        // This also applies while the device reconnects.
        if (login.IsRevoked) return state with { Status = SyncStatus.Expired, Trouble = LoginClient.Revoked };
        if (!login.IsConnected) return state with { Status = login.Failure?.Status ?? SyncStatus.Offline, Trouble = login.Failure?.Why };
        return IsOnline(named) ? state with { Status = SyncStatus.Online } : state with { Trouble = named.Trouble };
    }

    // "Online" with no unsaved writes means "saved". So it requires a count from the current connection, because the server may have been restored.
    private static bool IsOnline(ServerObject named) => named is { IsAnswered: true, IsStateCurrent: true } && named.State?.Access == named.Access;

    private void Look(ServerObject named)
    {
        _moved.Remove(named);
        var id = named.Id!.Value;
        bool isHere = IsHere(named), isSynced = (objects.Find(id) as LoopObject)?.Sync?.ProgressAt(Loop.Now).IsSynced == true;
        var state = isHere || isSynced ? Judge(named) : null;
        if (!isHere && state?.Access == named.Access) new LocalNames(Journal).Give(named.Name, id);
        else if (!isHere && named is { IsAnswered: true, Access: not Access.None } && _awaited.Add(named))
            // Check again later, because a sync can complete by time alone, without an event.
            Loop.After(LookAfter * 5, () => { if (_awaited.Remove(named)) Moved(id); });
        if (state is not null) Take(named, state);
        Signal();
    }

    private void Take(ServerObject named, SyncState state)
    {
        if (named.Access == Access.Write && _toKeep.Add(named)) Loop.After(KeepAfter, () => { if (_toKeep.Remove(named)) login.Keep(named); });
        // Publish now, so that the state does not say "saved" while the files are counted.
        if (state.Unsaved > 0 && named.State is { Unsaved: 0 }) named.State = state;
        if (HasFiles(named)) _ = AddFilesAsync(named, state, HasHeardServer(named), ++named.Looks);
        else (named.State, named.IsStateCurrent, named.Looks) = (state, HasHeardServer(named), named.Looks + 1);
    }

    // The state is published only with its unsaved files. Otherwise it would say "saved" when a reference is saved but its file is not.
    private async Task AddFilesAsync(ServerObject named, SyncState state, bool isCurrent, int look)
    {
        int files = await UnsavedFilesAsync(named).ConfigureAwait(false);
        await Loop.DoAsync(() =>
        {
            if (look == named.Looks)
            {
                (named.State, named.IsStateCurrent) = (state with { Unsaved = state.Unsaved + files }, isCurrent);
                // Poll, because no event reports an uploaded file.
                if (files > 0 && login.IsConnected) Loop.After(KeepAfter, () => Moved(named.Id!.Value));
            }
            Signal();
        }).ConfigureAwait(false);
    }

    private void Signal()
    {
        (var before, _changed) = (_changed, new(TaskCreationOptions.RunContinuationsAsynchronously));
        before.SetResult();
    }

    public static readonly TimeSpan LookAfter = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan KeepAfter = TimeSpan.FromSeconds(1);
}
