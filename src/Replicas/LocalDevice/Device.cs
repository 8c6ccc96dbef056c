using System.Collections.Concurrent;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Actors.LocalDevice;

/// <summary>This device above its objects, whichever driver runs them: names, joining, inviting, dropping, and the background work.</summary>
internal sealed partial class Device : INamedObjects
{
    private readonly IDeviceHost _host;
    private readonly KeeperSetup _setup;
    private readonly LocalNames _names;
    private readonly ConcurrentDictionary<string, NamedTarget> _opened = new(StringComparer.Ordinal);
    private Task _lastTurn = Task.CompletedTask;

    /// <param name="host">The driver.</param>
    /// <param name="setup">Its objects, its clock, and the rules for attachments.</param>
    /// <param name="isInOrder">See <see cref="OwnNotes.IsInOrder"/>.</param>
    /// <param name="wakeUp">Signalled when the store has grown, or a peer has come. With null, background work looks at intervals.</param>
    public Device(IDeviceHost host, KeeperSetup setup, bool isInOrder = false, WakeUp? wakeUp = null)
    {
        (_host, _setup, _names) = (host, setup, new(host.Journal));
        Kept = new(setup);
        Keeper = new(new(host), failure => host.Note("the list of your private objects is not complete, and is tried again", failure), wakeUp);
        Owed = new(host, setup.Objects, new(host, Keeper.Home, setup.Time) { IsInOrder = isInOrder }, setup.Time, wakeUp);
        Entrance = new(host);
    }

    /// <summary>Fetches, offers and deletes attachments. The driver begins it, since only one node of a cluster does that work.</summary>
    public AttachmentKeeper Kept { get; }

    /// <summary>Keeps the list of your private objects complete.</summary>
    public PrivateIndexSync Keeper { get; }

    /// <summary>Hands out keys of private objects that sleep, and closes expired invitations.</summary>
    public KeyMaintenance Owed { get; }

    /// <summary>The way into private objects by access invitations.</summary>
    public Entrance Entrance { get; }

    private IJournal Journal => _host.Journal;

    /// <summary>Begins the background work.</summary>
    /// <param name="isOnline">Whether peers can come. Without them, only the list of private objects is kept.</param>
    /// <param name="stopped">Cancelled when the driver has stopped by itself.</param>
    public void Begin(bool isOnline, CancellationToken stopped)
    {
        Keeper.Begin(stopped);
        if (!isOnline) return;
        Owed.Begin(failure => _host.Note("maintenance has failed, and is tried again", failure), stopped);
        _ = ResumeJoinsAsync(stopped);
    }

    /// <summary>Ends the background work. The next start finds what is left.</summary>
    /// <param name="finishCalls">Waits for the app's calls that are under way. Their new objects still get into the list of private objects.</param>
    public async Task EndAsync(Func<Task>? finishCalls = null)
    {
        await Owed.EndAsync().ConfigureAwait(false);
        if (finishCalls is not null) await finishCalls().ConfigureAwait(false);
        Kept.End();
        if (!_setup.IsStepped) await Keeper.EndAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public Task<NamedTarget> OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel) =>
        OpenAsync(name, create, null, isPrivate, cancel);

    /// <summary>The same, with the rule set that a new object of the original's types is to follow.</summary>
    public Task<NamedTarget> OpenAsync(string name, Func<string, Literal.Map> create, RuleSet? rules, bool isPrivate, CancellationToken cancel) =>
        NameAsync(name, async () =>
        {
            if (_names.TryFind(name, out var id)) return await ResumeAsync(id, cancel).ConfigureAwait(false);
            // Another of your devices may have made it already.
            var own = isPrivate ? await Keeper.Home.Fetch.FollowNamedAsync(name).ConfigureAwait(false) : null;
            return own ?? await _host.CreateAsync(name, create, rules, isPrivate, cancel).ConfigureAwait(false);
        }, cancel);

    /// <summary>Gives an object that is here a name, unless another object has that name.</summary>
    public async Task GiveAsync(string name, ObjectHandle handle, CancellationToken cancel)
    {
        bool isPrivate = false;
        await NameAsync(name, async () =>
        {
            var status = await handle.StatusAsync(cancel).ConfigureAwait(false);
            if (_names.TryFind(name, out var named) && named != handle.Id)
                throw HhsException.Invalid($"'{name}' is the name of object {named} already: take another name");
            (isPrivate, handle.TypeId) = (status.IsPrivate, status.TypeId);
            return handle;
        }, cancel).ConfigureAwait(false);
        if (isPrivate) Keeper.Look();   // your other devices hear of the name
    }

    /// <summary>Gives an object a name, whichever had it before.</summary>
    public Task MoveNameAsync(string name, ContentHash id) => NameAsync(name, () => _host.FollowAsync(id), CancellationToken.None);

    // The name goes to the object that is found, and collections that are open by the name follow it.
    private async Task<NamedTarget> NameAsync(string name, Func<Task<ObjectHandle>> find, CancellationToken cancel, Func<Task>? then = null)
    {
        if (LocalNames.WhyNot(Given.NotNull(name)) is { } why) throw HhsException.Invalid(why);
        var told = Task.CompletedTask;
        var target = await InTurnAsync(async () =>
        {
            var found = await find().ConfigureAwait(false);
            // Not to be cancelled: an object that is made and has no name would be lost.
            if (!_names.TryFind(name, out var known) || known != found.Id)
                await _host.WithStoreAsync(() => _names.Give(name, found.Id), CancellationToken.None).ConfigureAwait(false);
            var opened = _opened.GetOrAdd(Accents.Spellings(name)[^1], _ => new(found));
            told = opened.MoveTo(found);
            if (then is not null) await then().ConfigureAwait(false);
            return opened;
        }, cancel).ConfigureAwait(false);
        await told.ConfigureAwait(false);
        return target;
    }

    // One at a time, or two callers of a new name would make two objects. A semaphore would go on in the thread pool, which a simulation must not.
    private async Task<T> InTurnAsync<T>(Func<Task<T>> work, CancellationToken cancel)
    {
        _host.ThrowIfStopped();
        cancel.ThrowIfCancellationRequested();
        var turn = new TaskCompletionSource<Task>();
        var before = Interlocked.Exchange(ref _lastTurn, turn.Task.Unwrap());
        try
        {
            await before.WaitAsync(cancel).ConfigureAwait(false);
            return await work().ConfigureAwait(false);
        }
        finally
        {
            turn.SetResult(before);   // after a cancelled wait, the next caller still waits for the one before
        }
    }
}
