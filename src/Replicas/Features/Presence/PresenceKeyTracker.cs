using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Types.Sealed;
using Hhs.Protocols.Presence;

namespace Hhs.Actors.Node;

/// <summary>Reads the keys that encrypt the presence of a private object, and passes new keys to the host when the log changes.</summary>
internal sealed class PresenceKeyTracker(ObjectHandle handle)
{
    private bool? _isPrivate;

    // Returns the current keys, or null if the object is not private. It first waits for the object, so nothing is sent unencrypted by mistake.
    public async Task<PresenceKeys?> KeysAsync(CancellationToken cancel)
    {
        if (_isPrivate is null)
        {
            await handle.WhenHereAsync(cancel).ConfigureAwait(false);
            await handle.CheckPrivateAsync(cancel).ConfigureAwait(false);
            _isPrivate = (await handle.StatusAsync(cancel).ConfigureAwait(false)).IsPrivate;
        }
        if (_isPrivate == false) return null;
        return await handle.RootHandle.AskAsync<PresenceKeys>(new PresenceMessages.GetKeys(), null, cancel).ConfigureAwait(false);
    }

    // Refreshes the keys after each entry, because any entry can add a key or remove a member.
    // Only a session that publishes presence distributes keys, so that watching never writes.
    public async Task TrackKeysAsync(bool isPublisher, Action<Exception> onError, CancellationToken cancel)
    {
        var (anyChange, root) = (new ObjectMessages.Something(), handle.RootHandle);
        var handOut = isPublisher ? new KeyHandOut(root, cancel) : null;
        try
        {
            while (!cancel.IsCancellationRequested)
            {
                try
                {
                    var changes = root.SubscribeAsync<object>(anyChange, new ObjectMessages.Since(anyChange, Position.Empty), cancel);
                    await foreach (object _ in changes.ConfigureAwait(false)) await RekeyAsync().ConfigureAwait(false);
                    return;
                }
                catch (HhsException)   // The object is restarting or was dropped. If it was dropped, the next query fails too.
                {
                    await Task.Delay(ResubscribeDelay, cancel).ConfigureAwait(false);
                    await RekeyAsync().ConfigureAwait(false);
                }
            }
        }
        catch (Exception failure)   // No caller awaits this task, so report the error through the callback.
        {
            if (!cancel.IsCancellationRequested) onError(failure);
        }

        async Task RekeyAsync()
        {
            var keys = (await KeysAsync(cancel).ConfigureAwait(false))!;
            handle.Host.Post(new PresenceRequest.Rekey(root.Id, keys));
            if (keys.AreOwed) handOut?.Request();
        }
    }

    private static readonly TimeSpan ResubscribeDelay = TimeSpan.FromMilliseconds(200);
}
