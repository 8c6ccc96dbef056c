using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Protocols.Presence;

namespace Hhs.Actors.Node;

/// <summary>Presence of an object: who has it open now, and what they say, such as a name or a cursor. Nothing of it is stored.</summary>
/// <remarks>In a private object only members read it. Source: docs/presence.md.</remarks>
public sealed class ObjectPresence
{
    private readonly ObjectHandle _object;
    private readonly IPresenceHost _host;
    private readonly PresenceSession _speaker;
    private readonly PresenceKeyTracker _keyTracker;
    private readonly Lock _lock = new();
    private Literal.Map? _value;
    private long _asked, _told;   // calls that set a value, by number
    private CancellationTokenSource? _following;

    internal ObjectPresence(ObjectHandle handle, PresenceSession speaker) =>
        (_object, _host, _speaker, _keyTracker) = (handle, handle.Host, speaker, new PresenceKeyTracker(handle));

    /// <summary>Shows you to the others with these fields, and those that you have set before. The first call adds the node's name.</summary>
    /// <remarks>Call it as often as you like: the node sends the latest value, ten times a second at most. A followed object has to come first.</remarks>
    /// <param name="fields">The fields; null takes you away. Without that, you are shown until the node stops.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">All fields together have more than 1,024 bytes of JSON, or the node is part of a cluster.</exception>
    public Task SetAsync(Literal.Map? fields, CancellationToken cancel = default) =>
        ChangeAsync(before => fields is null ? null : Merged(before ?? Named, fields), cancel);

    /// <summary>Takes one field out of what you show.</summary>
    /// <param name="field">Its name.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The node is part of a cluster.</exception>
    public Task RemoveAsync(string field, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(field);
        return ChangeAsync(before => before?.Without(field), cancel);
    }

    /// <summary>The people who are there now, and again after each change, until cancelled. A reader that lags gets the latest list.</summary>
    /// <remarks>Watching does not show you. The people are in the order of their coming.</remarks>
    /// <param name="cancel">Ends it.</param>
    /// <exception cref="HhsException">The node is part of a cluster.</exception>
    public async IAsyncEnumerable<IReadOnlyList<PresentPerson>> ChangesAsync([EnumeratorCancellation] CancellationToken cancel = default)
    {
        await foreach (var people in WatchAsync(cancel).ConfigureAwait(false)) yield return [.. people.Select(PersonOf)];
    }

    internal PresentPerson PersonOf(Present one) => new(one.Session.ToString(), one.Speaker == _speaker, one.Value);

    internal async IAsyncEnumerable<IReadOnlyList<Present>> WatchAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        _host.RequirePresence();
        var keys = await _keyTracker.KeysAsync(cancel).ConfigureAwait(false);
        var watcher = new Watcher();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(_host.PresenceEnds);
        using var ended = end.Token.Register(() => watcher.Latest.Writer.TryComplete());
        _host.Tell(new PresenceRequest.Watch(_object.Root, watcher, keys));
        if (keys is not null) _ = _keyTracker.FollowKeysAsync(isSpeaker: false, why => watcher.Latest.Writer.TryComplete(why), end.Token);
        try
        {
            await foreach (var people in watcher.Latest.Reader.ReadAllAsync(cancel).ConfigureAwait(false)) yield return people;
            _host.RequirePresence();
        }
        finally
        {
            _host.Tell(new PresenceRequest.Unwatch(_object.Root, watcher));
            end.Cancel();
        }
    }

    /// <summary>Shows the value that follows from the one before; null for none.</summary>
    internal async Task ChangeAsync(Func<Literal.Map?, Literal.Map?> change, CancellationToken cancel)
    {
        _host.RequirePresence();
        cancel.ThrowIfCancellationRequested();
        Literal.Map? value;
        long number;
        lock (_lock)
        {
            value = change(_value);
            if (value is null)
            {
                Leave();
                return;
            }
            (_value, number) = (Checked(value), ++_asked);
        }
        // Asked for after the value was set: whoever was removed before this call does not get it.
        var keys = await _keyTracker.KeysAsync(cancel).ConfigureAwait(false);
        lock (_lock)
        {
            if (number < _told) return;   // a later call has overtaken this one
            _told = number;
            _host.Tell(new PresenceRequest.Say(_object.Root, _speaker, value, keys));
            if (keys is null || _following is not null) return;
            _following = CancellationTokenSource.CreateLinkedTokenSource(_host.PresenceEnds);
            _ = _keyTracker.FollowKeysAsync(isSpeaker: true, _ => Leave(), _following.Token);
        }
    }

    /// <summary>Takes the session away. Never throws.</summary>
    internal void Leave()
    {
        lock (_lock)
        {
            (_value, _told) = (null, ++_asked);
            _host.Tell(new PresenceRequest.Leave(_object.Root, _speaker));
            using var following = _following;
            _following = null;
            following?.Cancel();
        }
    }

    private Literal.Map Named => Stamp.Clean(_host.OwnName) is { Length: > 0 } name ? Literal.Map.Of(("name", name)) : Literal.Map.Empty;

    private static Literal.Map Merged(Literal.Map value, Literal.Map fields)
    {
        foreach (var (name, field) in fields.Entries) value = value.With(name, field);
        return value;
    }

    // As the others will read it.
    private static Literal.Map Checked(Literal.Map value)
    {
        byte[] json = JsonText.Write(value);
        if (json.Length > PresenceLimits.JsonBytesMax)
            throw new HhsException(new(RejectCode.OverLimit, $"presence has at most 1,024 bytes of JSON, not {json.Length}: put large values into the object"));
        return LiteralReader.TryRead(json, out _, out var why) ? value : throw new HhsException(why);
    }

    private sealed class Watcher : IPresenceWatcher
    {
        public Channel<IReadOnlyList<Present>> Latest { get; } =
            Channel.CreateBounded<IReadOnlyList<Present>>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });

        public void Show(IReadOnlyList<Present> people) => Latest.Writer.TryWrite(people);
    }
}
