using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Protocols.Presence;

namespace Hhs.Actors.Node;

/// <summary>
/// The presence of an object: the people who have it open now, and the values that they share, such as a name or a cursor. Nothing is stored.
/// </summary>
/// <remarks>In a private object, only members can read presence. Source: docs/presence.md.</remarks>
public sealed class ObjectPresence
{
    private readonly ObjectHandle _object;
    private readonly IPresenceHost _host;
    private readonly PresenceSession _speaker;
    private readonly PresenceKeyTracker _keyTracker;
    private readonly Lock _lock = new();
    private Literal.Map? _value;
    private long _asked, _told;   // The sequence numbers of the latest call and of the latest call that was sent to the host.
    private CancellationTokenSource? _following;

    internal ObjectPresence(ObjectHandle handle, PresenceSession speaker) =>
        (_object, _host, _speaker, _keyTracker) = (handle, handle.Host, speaker, new PresenceKeyTracker(handle));

    /// <summary>Publishes your presence with these fields, merged with the fields that you set before. The first call also adds the node's name.</summary>
    /// <remarks>
    /// You can call it at any rate: the node sends the latest value at most ten times a second. If the object has not arrived yet, the call waits for it.
    /// </remarks>
    /// <param name="fields">The fields to set, or null to leave. Unless you leave, you stay visible until the node stops.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The fields exceed 1,024 bytes of JSON in total, or the node is part of a cluster.</exception>
    public Task SetAsync(Literal.Map? fields, CancellationToken cancel = default) =>
        ChangeAsync(before => fields is null ? null : Merged(before ?? Named, fields), cancel);

    /// <summary>Removes one field from your presence.</summary>
    /// <param name="field">The name of the field.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The node is part of a cluster.</exception>
    public Task RemoveAsync(string field, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(field);
        return ChangeAsync(before => before?.Without(field), cancel);
    }

    /// <summary>Streams the list of present people: once now, and after each change until cancelled. A slow reader gets only the latest list.</summary>
    /// <remarks>Watching does not make you visible to other people. The list is in order of arrival.</remarks>
    /// <param name="cancel">Ends the stream.</param>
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

    /// <summary>Publishes the value that the function computes from the previous value. Null means not present.</summary>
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
        // Read the keys after setting the value, so that a member who was removed before this call cannot decrypt it.
        var keys = await _keyTracker.KeysAsync(cancel).ConfigureAwait(false);
        lock (_lock)
        {
            if (number < _told) return;   // A later call has already been sent.
            _told = number;
            _host.Tell(new PresenceRequest.Say(_object.Root, _speaker, value, keys));
            if (keys is null || _following is not null) return;
            _following = CancellationTokenSource.CreateLinkedTokenSource(_host.PresenceEnds);
            _ = _keyTracker.FollowKeysAsync(isSpeaker: true, _ => Leave(), _following.Token);
        }
    }

    /// <summary>Removes this session from the presence. It never throws.</summary>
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

    // Validates the value with the same limits and parser that the receivers use.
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
