using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Authority;
using Hhs.Peer.Objects;

namespace Hhs.Peer.Login;

// The state of the sync, which is worked out after the events of an object. A long fetch or upload costs few looks.
internal sealed partial class LoginClient
{
    private readonly HashSet<ServerObject> _moved = [], _awaited = [], _toKeep = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);   // an app must not go on in the loop

    /// <summary>The state of an object, now and after each change of it.</summary>
    /// <exception cref="HhsException">The object is not the server's.</exception>
    public async IAsyncEnumerable<SyncState> StatesAsync(ContentHash id, [EnumeratorCancellation] CancellationToken cancel)
    {
        await Loop.DoAsync(() => Look(Of(id))).ConfigureAwait(false);
        SyncState? told = null;
        while (true) yield return told = await UntilAsync(() => StateOf(Of(id)) is var now && now != told ? now : null, cancel).ConfigureAwait(false);
    }

    /// <summary>Shows the writes that were rejected by now no more.</summary>
    public void Dismiss(ContentHash id)
    {
        var (named, log) = (Of(id), _objects.Get(id).Local!.Replica.Log);
        named.Dismissed = log.Count;
        named.Voided(Journal).Dismiss(log.Frontier);
        Keep(named);
        Look(named);
    }

    // The server of a new connection may have been restored, and may then void writes that this device has shown.
    private void AddCheckpoint(ServerObject named)
    {
        if (!IsHere(named) || _objects.Find(named.Id!.Value) is not LoopObject { IsHere: true, Object: GuardedObject { Authority: { } authority } }) return;
        if (authority.CheckReadable(authority.Scope.Log.FrontierVersion) is null) named.Voided(Journal).AddCheckpoint(authority);
    }

    private ServerObject Of(ContentHash id) =>
        _byId.GetValueOrDefault(id) ?? throw new HhsException(new(RejectCode.InvalidOperation, "only a collection of the server has a state of its sync"));

    // A name stands for the object once all of it has come, with the grant.
    private bool IsHere(ServerObject named) => new LocalNames(Journal).TryFind(named.Name, out var id) && id == named.Id;

    private SyncState? StateOf(ServerObject named)
    {
        if (named.State is not { } state) return null;
        if (_isRevoked) return state with { Status = SyncStatus.Expired, Trouble = Revoked };   // also while it dials again
        if (_socket is null) return state with { Status = _trouble?.Status ?? SyncStatus.Offline, Trouble = _trouble?.Why };
        return IsOnline(named) ? state with { Status = SyncStatus.Online } : state with { Trouble = named.Trouble };
    }

    // "Online" with nothing unsaved means "saved", so it waits for a count that rests on this connection: the server may have been restored.
    private static bool IsOnline(ServerObject named) => named is { IsAnswered: true, IsStateCurrent: true } && named.State?.Access == named.Access;

    // A server tells a user without access nothing about its copy.
    private bool HasHeardServer(ServerObject named) =>
        named.IsAnswered && (named.Access == Access.None || (_objects.Find(named.Id!.Value) as LoopObject)?.Sync?.AnnouncedBy(_own!.Server) is not null);

    private SyncState? Judge(ServerObject named)
    {
        if (_objects.Find(named.Id!.Value) is not LoopObject replica) return null;
        if (replica.Sync?.AnnouncedBy(_own!.Server) is { } announced) named.Heard(announced, replica.Local.Replica.Log);
        return named.StateOf(replica, Journal);
    }

    private void Moved(ContentHash id)
    {
        if (!_byId.TryGetValue(id, out var named) || !_moved.Add(named)) return;
        if (named.State is null or { Unsaved: 0 }) Loop.Post(() => Look(named));   // somebody waits to open it, or "saved" must not outlast a write
        else Loop.After(LookAfter, () => Look(named));
    }

    private void Look(ServerObject named)
    {
        _moved.Remove(named);
        var id = named.Id!.Value;
        bool isHere = IsHere(named), isSynced = (_objects.Find(id) as LoopObject)?.Sync?.ProgressAt(Loop.Now).IsSynced == true;
        var state = isHere || isSynced ? Judge(named) : null;
        if (!isHere && state?.Access == named.Access) new LocalNames(Journal).Give(named.Name, id);
        else if (!isHere && named is { IsAnswered: true, Access: not Access.None } && _awaited.Add(named))
            Loop.After(LookAfter * 5, () => { if (_awaited.Remove(named)) Moved(id); });   // time alone ends a sync
        if (state is not null) Take(named, state);
        Signal();
    }

    private void Take(ServerObject named, SyncState state)
    {
        if (named.Access == Access.Write && _toKeep.Add(named)) Loop.After(KeepAfter, () => { if (_toKeep.Remove(named)) Keep(named); });
        if (state.Unsaved > 0 && named.State is { Unsaved: 0 }) named.State = state;   // "saved" must not last while the files are counted
        if (HasFiles(named)) _ = AddFilesAsync(named, state, HasHeardServer(named), ++named.Looks);
        else (named.State, named.IsStateCurrent, named.Looks) = (state, HasHeardServer(named), named.Looks + 1);
    }

    // The state is shown with its files, or it would say "saved" between a reference and its file.
    private async Task AddFilesAsync(ServerObject named, SyncState state, bool isCurrent, int look)
    {
        int files = await UnsavedFilesAsync(named).ConfigureAwait(false);
        await Loop.DoAsync(() =>
        {
            if (look == named.Looks) (named.State, named.IsStateCurrent) = (state with { Unsaved = state.Unsaved + files }, isCurrent);
            if (look == named.Looks && files > 0 && _socket is not null) Loop.After(KeepAfter, () => Moved(named.Id!.Value));   // no event tells of files
            Signal();
        }).ConfigureAwait(false);
    }

    // The file of a saved item may still be on its way when the right to write ends.
    private bool HasFiles(ServerObject named) => named.MayHaveWritten && NamingMarks.Has(Journal, named.Id!.Value);

    private Task<int> UnsavedFilesAsync(ServerObject named) =>
        _device.Kept.UnsavedAsync(named.Id!.Value, _own!.Server, named.SavedFiles, named.RejectedFiles, canAsk: named.Access != Access.None);

    /// <summary>Has all states worked out again.</summary>
    public void Changed()
    {
        Trouble = _trouble?.Why;
        foreach (var id in _byId.Keys) Moved(id);
        Loop.Post(Signal);
    }

    private void Signal()
    {
        (var before, _changed) = (_changed, new(TaskCreationOptions.RunContinuationsAsynchronously));
        before.SetResult();
    }

    // Asks on the loop, now and after each change, until there is an answer.
    private async Task<T> UntilAsync<T>(Func<T?> ask, CancellationToken cancel) where T : class
    {
        while (true)
        {
            (T? Answer, Task Next) now = (null, Task.CompletedTask);
            await Loop.DoAsync(() => now = (ask(), _changed.Task)).ConfigureAwait(false);
            if (now.Answer is not null) return now.Answer;
            await Task.WhenAny(now.Next, Loop.Ended).WaitAsync(cancel).ConfigureAwait(false);
        }
    }

    private static readonly TimeSpan LookAfter = TimeSpan.FromMilliseconds(20), KeepAfter = TimeSpan.FromSeconds(1);
}
