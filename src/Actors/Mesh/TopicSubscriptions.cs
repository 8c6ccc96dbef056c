using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>The topics that a logged-in device may sync: those on its allow list, and attachments. Only the device's session uses this class.</summary>
/// <remarks>The subscription to an attachment begins at its first use, and ends with the session.</remarks>
internal sealed class TopicSubscriptions(LoginTopics topics, IActorRef session)
{
    private readonly Dictionary<string, LoginTopics.Changed> _states = new(StringComparer.Ordinal);
    private ImmutableHashSet<string> _allowed = [], _uploadOnly = [], _permissions = [];

    /// <inheritdoc cref="AllowList.UploadOnly"/>
    public bool IsUploadOnly(string topic) => _uploadOnly.Contains(topic);

    /// <summary>Returns false for a sync message that would give the device data of a topic that it may only upload.</summary>
    public bool MaySend(string topic, ReadOnlySpan<byte> message) => !IsUploadOnly(topic) || IsRequest(message);

    /// <summary>Returns true for a message that pushes new permissions. A change of their collection follows it: a first write, or a revocation.</summary>
    public bool PushesPermissions(string topic, ReadOnlyMemory<byte> message) =>
        EntriesMessage.IsAnnouncement(message.Span) && _permissions.Contains(topic) && EntriesMessage.HasEntries(message);

    /// <summary>Returns true for a sync message that only asks for data, or cancels such a request.</summary>
    public static bool IsRequest(ReadOnlySpan<byte> message)
    {
        if (EntriesMessage.IsEntriesMessage(message) || !SyncMessage.TryDecode(message, out var decoded, out _)) return false;
        return decoded is SyncMessage.HeaderRequest or SyncMessage.PayloadRequest or SyncMessage.CancelRequest;
    }

    public bool TryFind(string topic, [NotNullWhen(true)] out CarriedTopic? carried)
    {
        if (!_states.TryGetValue(topic, out var state) && topics.IsAttachment(topic)) state = Subscribe(topic);
        carried = state?.Carried;
        return carried is not null && (carried is { IsQuiet: true, Policy.Keys: null } || _allowed.Contains(topic));
    }

    public void SetAllowList(AllowList list)
    {
        (_allowed, _uploadOnly, _permissions) = (list.Topics, list.UploadOnly, list.Permissions);
        foreach (string topic in list.Changed)
        {
            if (_allowed.Contains(topic)) Subscribe(topic);
            else if (_states.Remove(topic)) topics.Unsubscribe(topic, session);
        }
    }

    /// <summary>Subscribes to a topic, which need not be open yet. That gives the device no access.</summary>
    public LoginTopics.Changed Subscribe(string topic) => _states.GetValueOrDefault(topic) ?? (_states[topic] = topics.Subscribe(topic, session));

    /// <summary>Applies a change. Returns false if it was sent to an earlier subscription.</summary>
    public bool TryApply(LoginTopics.Changed change)
    {
        if (!_states.TryGetValue(change.Topic, out var state) || state.Version >= change.Version) return false;
        _states[change.Topic] = change;
        return true;
    }

    public void UnsubscribeAll()
    {
        foreach (string topic in _states.Keys) topics.Unsubscribe(topic, session);
    }
}
