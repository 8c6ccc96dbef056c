using Hhs.Model.Hashing;
using Hhs.Model.Types.Sealed;

namespace Hhs.Protocols.Presence;

/// <summary>The presence of one object: its session states, its links, and its local speakers and watchers.</summary>
internal sealed class Room
{
    private readonly LinkedList<KnownState> _byChange = new();
    private long _changes;

    /// <summary>Creates an empty room.</summary>
    /// <param name="id">The object's id.</param>
    /// <param name="departed">The placeholder link that represents all closed links.</param>
    /// <param name="now">The current time.</param>
    public Room(ContentHash id, PresenceLink departed, TimeSpan now) => (Id, Departed, OpenedAt) = (id, new(this, departed), now);

    public ContentHash Id { get; }

    public TimeSpan OpenedAt { get; }

    /// <summary>The latest state of each session, in the order in which the sessions arrived.</summary>
    public OrderedDictionary<PresenceSession, KnownState> States { get; } = [];

    public Dictionary<object, Seat> Seats { get; } = [];

    /// <summary>The placeholder that owns the states whose link or speaker has left.</summary>
    public Seat Departed { get; }

    public Dictionary<PresenceSession, Speaker> Speakers { get; } = [];

    public List<IPresenceWatcher> Watchers { get; } = [];

    /// <summary>The encryption keys of a private object. Null for an unencrypted object, or if the room has no local speaker or watcher.</summary>
    public PresenceKeys? Keys { get; set; }

    /// <summary>The list of present sessions that was last computed for the watchers.</summary>
    public IReadOnlyList<Present> Shown { get; private set; } = [];

    public bool IsUsedHere => Speakers.Count + Watchers.Count > 0;

    /// <summary>Whether the room has a change for which its links have not been queued yet.</summary>
    public bool HasNews { get; set; }

    /// <summary>Marks a state for sending to all links except the link that delivered it.</summary>
    public void PassOn(KnownState state, Seat? teller)
    {
        Withhold(state);
        _byChange.AddLast(state.InRoom);
        (state.Change, state.Teller, HasNews) = (++_changes, teller, true);
    }

    /// <summary>Removes a state from the change list, so that it is not sent to any link.</summary>
    public void Withhold(KnownState state)
    {
        if (state.InRoom.List is not null) _byChange.Remove(state.InRoom);
    }

    /// <summary>Returns the states that a link has not been sent yet, oldest change first, up to the given limits.</summary>
    public List<PresenceState> TakeNews(Seat seat, int bytesMax, int statesMax, TimeSpan now, out bool hasMore)
    {
        LinkedListNode<KnownState>? next = null;
        for (var node = _byChange.Last; node is not null && node.Value.Change > seat.Sent; node = node.Previous) next = node;
        List<PresenceState> news = [];
        for (; next is not null; next = next.Next)
        {
            var state = next.Value;
            if (state.Teller != seat && !state.HasEnded(now))
            {
                var sent = state.ToSend(now);
                if (sent.Length > bytesMax || news.Count == statesMax) break;
                bytesMax -= sent.Length;
                news.Add(sent);
            }
            seat.Sent = state.Change;
        }
        hasMore = next is not null;
        return news;
    }

    /// <summary>Recomputes <see cref="Shown"/>. Returns false if the list is unchanged.</summary>
    public bool Look(TimeSpan now)
    {
        List<Present> people = [];
        foreach (var state in States.Values) if (state.Shown(Id, Keys, now) is { } one) people.Add(one);
        if (people.SequenceEqual(Shown, ReferenceEqualityComparer.Instance)) return false;
        Shown = people;
        return true;
    }
}
