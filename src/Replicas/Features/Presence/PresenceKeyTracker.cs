using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Reads the keys that encrypt the presence of a private object, and passes new keys to the host when the log changes.</summary>
internal sealed class PresenceKeyTracker(ObjectHandle handle)
{
    private bool? _isPrivate;

    // Returns the current encryption keys, or null if the object is not private.
    // It first waits until the object has arrived, because only then is it known whether presence must be encrypted.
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

    // Reads the encryption keys again after each new entry, because any entry can add a key or remove a member.
    // If `isPublisher` is true, it also distributes any keys that are due.
    // That writes to the log, so a session that only watches does not do it.
    public async Task TrackKeysAsync(bool isPublisher, Action<Exception> onError, CancellationToken cancel)
    {
        var (anyChange, root) = (new ObjectMessages.Something(), handle.RootHandle);
        var handOut = isPublisher ? new PresenceKeyHandOut(root, cancel) : null;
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
                // The object is restarting or was deleted. Subscribe again after a delay.
                // If the object was deleted, the key query below throws and ends the loop.
                catch (HhsException)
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
