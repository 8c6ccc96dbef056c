using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Types.Sealed;
using Hhs.Protocols.Presence;

namespace Hhs.Actors.Node;

/// <summary>Reads the keys that encrypt the presence of a private object, and passes new keys to the host when the log changes.</summary>
internal sealed class PresenceKeyTracker(ObjectHandle handle)
{
    private bool? _isPrivate;

    // Null for an open object. Nothing is said before it is known which kind it is.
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

    // Any entry can bring a new key, or remove a member. Only a speaker hands out keys: watching writes nothing.
    public async Task FollowKeysAsync(bool isSpeaker, Action<Exception> failed, CancellationToken cancel)
    {
        var (news, root) = (new ObjectMessages.Something(), handle.RootHandle);
        var handOut = isSpeaker ? new KeyHandOut(root, cancel) : null;
        try
        {
            while (!cancel.IsCancellationRequested)
            {
                try
                {
                    var changes = root.SubscribeAsync<object>(news, new ObjectMessages.Since(news, Position.Empty), cancel);
                    await foreach (object _ in changes.ConfigureAwait(false)) await RekeyAsync().ConfigureAwait(false);
                    return;
                }
                catch (HhsException)   // the object starts anew, or was dropped: then the next question fails, too
                {
                    await Task.Delay(SubscribeAgainAfter, cancel).ConfigureAwait(false);
                    await RekeyAsync().ConfigureAwait(false);
                }
            }
        }
        catch (Exception failure)   // nobody awaits this
        {
            if (!cancel.IsCancellationRequested) failed(failure);
        }

        async Task RekeyAsync()
        {
            var keys = (await KeysAsync(cancel).ConfigureAwait(false))!;
            handle.Host.Tell(new PresenceRequest.Rekey(root.Id, keys));
            if (keys.AreOwed) handOut?.Soon();
        }
    }

    private static readonly TimeSpan SubscribeAgainAfter = TimeSpan.FromMilliseconds(200);
}
