using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Peer;

namespace Hhs.Login;

/// <summary>Closes a collection of the server: it deletes the device's copy, and frees the collection's place at the server.</summary>
/// <remarks>The check for unsaved work and the deletion are one work item of the event loop, so no write can come between them.</remarks>
internal sealed class CollectionCloser(
    CollectionTable collections, ServerLink link, OpenObjects objects, SyncStateTracker states, CopyLifecycle copies, Predicate<string> isKept)
{
    // The calls that wait to close a collection share one token. Opening the collection removes the token, which ends those calls.
    private readonly ConditionalWeakTable<ServerCollection, object> _waiting = [];

    /// <summary>Closes a collection. While connected, it first waits briefly for the server to save. A name that is not open is ignored.</summary>
    /// <exception cref="HhsException">The collection is kept, is opened again meanwhile, or has writes or files that exist only on this device.</exception>
    public async Task CloseAsync(string name, CancellationToken cancel = default)
    {
        cancel.ThrowIfCancellationRequested();
        bool isTimeUp = false;
        object? token = null;
        using var timeout = objects.Loop.Schedule(SaveTimeout, () =>
        {
            isTimeUp = true;
            states.Signals.Signal(name);
        });
        string refusal = await states.Signals.WaitUntilAsync(name, Attempt, cancel).ConfigureAwait(false);
        if (refusal.Length > 0) throw new HhsException(new(RejectCode.Declined, $"'{name}' cannot be closed: {refusal}"));

        // Returns an empty text on success, and null to try again after the next change.
        string? Attempt()
        {
            if (isKept(name)) return "the server keeps it on your devices";
            if (collections.Find(name) is not { } collection) return "";
            object current = _waiting.GetValue(collection, _ => new());
            token ??= current;
            if (token != current) return "it was opened again";
            if (TryClose(collection) is not { } reason) return "";
            bool mayPass = reason == NotSaved && (link.IsConnected || states.IsRefreshing(collection));
            return mayPass && !isTimeUp ? null : reason;
        }
    }

    /// <summary>Ends the calls that wait to close a collection, because the app uses it again.</summary>
    public void OnOpening(ServerCollection collection)
    {
        if (_waiting.Remove(collection)) states.Signals.Signal(collection.Name);
    }

    /// <summary>Closes a collection now. Returns null on success, and otherwise the reason. Call it from a work item of its own.</summary>
    public string? TryClose(ServerCollection collection, Action? onStoreError = null)
    {
        if (objects.Commit() is { } commitError) return ReasonOf(commitError);
        if (FindLoss(collection) is { } loss) return loss;
        if (copies.Remove(collection) is { } removeError) return ReasonOf(removeError);
        link.Send(new LoginMessage.Close(collection.Name));
        return null;

        string ReasonOf(Reject error)
        {
            onStoreError?.Invoke();
            return error.Detail;
        }
    }

    private string? FindLoss(ServerCollection collection)
    {
        if (collection.Phase == CopyPhase.Requested) return null;
        if (collection.IsMoving) return NotSaved;
        var state = states.ComputeState(collection);
        if (state is { HasRejected: true } || collection.Refused.All.Count > 0) return HasRejected;
        if (!states.IsDownloaded(collection)) return null;
        if (collection.MayBeOnlyCopy) return ServerCollection.OnlyCopy;
        if (link.Failure?.Status == SyncStatus.OtherServer) return NotSaved;
        if (collection.MissingFiles.Count > 0) return NotSaved;
        if (!collection.MayHaveWritten) return null;
        if (state is not { IsAllSaved: true } || IsAwaitingServer(collection)) return NotSaved;
        if (!states.HasFiles(collection)) return null;
        // Only the published state counts the files that the server lacks.
        return states.IsRefreshing(collection) || collection.Published.Latest is not { IsAllSaved: true } ? NotSaved : null;
    }

    // An earlier connection is no proof, because the server may have been restored from a backup since.
    // The server's own entries are needed too, because a revocation among them can turn a saved write into a rejected one.
    private bool IsAwaitingServer(ServerCollection collection)
    {
        if (!link.IsConnected || collection.Answer.Error is not null) return false;
        if (!states.HasServerAnnounced(collection)) return true;
        return collection.Access != Access.None && states.ProgressOf(collection) is not { Peers: > 0, Behind: 0, Waiting: 0 };
    }

    private const string NotSaved = "the server has not saved all your changes and files yet";
    private const string HasRejected = "it has rejected changes: dismiss them first";
    private static readonly TimeSpan SaveTimeout = TimeSpan.FromSeconds(10);
}
