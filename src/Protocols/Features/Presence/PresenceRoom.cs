namespace Hhs.Protocols;

/// <summary>
/// The presence data of one object: the state of each session, the connections that sync the object, and the local publishers and subscribers.
/// </summary>
internal sealed class PresenceRoom
{
    private readonly LinkedList<KnownState> _byChange = new();
    private long _changes;

    /// <summary>Creates the presence data of an object, without any sessions.</summary>
    /// <param name="id">The object's id.</param>
    /// <param name="departed">The placeholder that stands for all closed connections.</param>
    /// <param name="now">The current time.</param>
    public PresenceRoom(ContentHash id, PresenceLink departed, TimeSpan now) => (Id, Departed, OpenedAt) = (id, new(this, departed), now);

    public ContentHash Id { get; }

    public TimeSpan OpenedAt { get; }

    /// <summary>The latest state of each session, in the order in which the sessions arrived.</summary>
    public OrderedDictionary<PresenceSession, KnownState> States { get; } = [];

    public Dictionary<object, RoomMembership> Memberships { get; } = [];

    /// <summary>A placeholder connection. It owns the presence states whose real connection has closed, or whose local publisher has left.</summary>
    public RoomMembership Departed { get; }

    public Dictionary<PresenceSession, Speaker> Speakers { get; } = [];

    public List<IPresenceWatcher> Watchers { get; } = [];

    /// <summary>
    /// The keys that encrypt the object's presence values. Null for an unencrypted object, or if the object has no local publisher or subscriber.
    /// </summary>
    public PresenceKeys? Keys { get; set; }

    /// <summary>The list of present sessions that was last computed for the watchers.</summary>
    public IReadOnlyList<PresentSession> PresentSessions { get; private set; } = [];

    public bool HasLocalUsers => Speakers.Count + Watchers.Count > 0;

    /// <summary>Whether a presence state has changed, and sending the change to the object's connections has not been scheduled yet.</summary>
    public bool HasChanges { get; set; }

    /// <summary>Marks a presence state for sending over all connections except <paramref name="sender"/>, which delivered it.</summary>
    public void Forward(KnownState state, RoomMembership? sender)
    {
        Withhold(state);
        _byChange.AddLast(state.ChangeNode);
        (state.ChangeNumber, state.LastSender, HasChanges) = (++_changes, sender, true);
    }

    /// <summary>Removes a presence state from the list of states to send, so that no peer receives it.</summary>
    public void Withhold(KnownState state)
    {
        if (state.ChangeNode.List is not null) _byChange.Remove(state.ChangeNode);
    }

    /// <summary>Returns the presence states that have not been sent over a connection yet, oldest change first, up to the given limits.</summary>
    public List<PresenceState> TakeChanges(RoomMembership membership, int bytesMax, int statesMax, TimeSpan now, out bool hasMore)
    {
        LinkedListNode<KnownState>? next = null;
        for (var node = _byChange.Last; node is not null && node.Value.ChangeNumber > membership.SentChange; node = node.Previous) next = node;
        List<PresenceState> changes = [];
        for (; next is not null; next = next.Next)
        {
            var state = next.Value;
            if (state.LastSender != membership && !state.HasExpired(now))
            {
                var sent = state.ToSend(now);
                if (sent.Length > bytesMax || changes.Count == statesMax) break;
                bytesMax -= sent.Length;
                changes.Add(sent);
            }
            membership.SentChange = state.ChangeNumber;
        }
        hasMore = next is not null;
        return changes;
    }

    /// <summary>Recomputes <see cref="PresentSessions"/>. Returns false if the list is unchanged.</summary>
    public bool Refresh(TimeSpan now)
    {
        List<PresentSession> people = [];
        foreach (var state in States.Values) if (state.ToPresent(Id, Keys, now) is { } one) people.Add(one);
        if (people.SequenceEqual(PresentSessions, ReferenceEqualityComparer.Instance)) return false;
        PresentSessions = people;
        return true;
    }
}
