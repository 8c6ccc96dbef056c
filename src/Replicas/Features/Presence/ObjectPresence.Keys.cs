using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Types.Sealed;
using Hhs.Protocols.Presence;

namespace Hhs.Actors.Node;

// The keys of a private object: read from its log, kept up to date, and made where nobody writes.
public sealed partial class ObjectPresence
{
    private bool? _isPrivate;

    // Null for an open object. Nothing is said before it is known which kind it is.
    private async Task<PresenceKeys?> KeysAsync(CancellationToken cancel)
    {
        if (_isPrivate is null)
        {
            await _object.WhenHereAsync(cancel).ConfigureAwait(false);
            await _object.CheckPrivateAsync(cancel).ConfigureAwait(false);
            _isPrivate = (await _object.StatusAsync(cancel).ConfigureAwait(false)).IsPrivate;
        }
        if (_isPrivate == false) return null;
        return await _object.RootHandle.AskAsync<PresenceKeys>(new PresenceMessages.GetKeys(), null, cancel).ConfigureAwait(false);
    }

    // Any entry can bring a new key, or remove a member. Only a speaker hands out keys: watching writes nothing.
    private async Task FollowKeysAsync(bool isSpeaker, Action<Exception> failed, CancellationToken cancel)
    {
        var (news, root) = (new ObjectMessages.Something(), _object.RootHandle);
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
            _host.Tell(new PresenceRequest.Rekey(root.Id, keys));
            if (keys.AreOwed) handOut?.Soon();
        }
    }

    private static readonly TimeSpan SubscribeAgainAfter = TimeSpan.FromMilliseconds(200);
}
